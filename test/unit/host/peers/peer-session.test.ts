// Goal: the main and bulk connections together deliver every item once and every flow in order,
// whatever happens to a bulk connection, and small items do not wait for large ones. Only AppendEntries
// may be lost with a connection, because Raft resends them.
// Method: broker 1 sends real frames to broker 2 on a simulated network, with a small window.
import { describe, expect, test } from 'vitest';
import { encodeHello, type Hello } from '../../../../src/host/peers/handshake-frame-codec.ts';
import { askAt } from '../../../../src/host/peers/identity-check.ts';
import type { PeerLink } from '../../../../src/host/peers/peer-link.ts';
import type { FrameSequence } from '../../../../src/host/wire/frame-sequence.ts';
import { decodePeerFrame, encodePeerFrame } from '../../../../src/host/wire/peer-codec.ts';
import { raftItem, type PeerItem } from '../../../../src/host/wire/peer-item.ts';
import { term } from '../../../../src/model/ids.ts';
import type { LogEntry } from '../../../../src/model/log-entry.ts';
import { ORIGIN, type Position } from '../../../../src/model/log-position.ts';
import type { SimConnection } from '../../../../src/sim/sim-connection.ts';
import { configurationOf, EntryMaker, GROUP, SILENT } from '../../../support/log-entries.ts';
import { helloOf, hostOf, idOf, PEER_PORT, PeerSide } from '../../../support/peer-rig.ts';
import { simulatedWorld, sleep, type SimulatedWorld } from '../../../support/worlds.ts';

const WINDOW_BYTES = 16_000;
const LARGE = 10_000;
const BEAT_MS = 100;
const SILENT_BEATS = 24;
const NO_BYTES = new Uint8Array();

interface Pair extends SimulatedWorld {
  readonly link: PeerLink;
  readonly receiver: PeerSide;
  /** The ids of the items that broker 2 has received. */
  readonly received: number[];
  /** The sequence of each frame that broker 1 has encoded, by the ids of its items. */
  readonly sequences: Map<number, FrameSequence | undefined>;
  /** The log events of both links, and their closes. */
  readonly events: string[];
  /** Broker 1's ends of the main connection, and of the bulk connection that it has dialed. */
  readonly main: () => SimConnection;
  readonly bulk: () => SimConnection | undefined;
}

interface Setup {
  readonly seed?: number;
  /** The broker that runs a release without bulk connections. */
  readonly older?: number;
  readonly bufferedBytesMax?: number;
  /** The port at which broker 1 tries to dial once the main connection is open. */
  readonly laterPort?: () => number;
}

async function play(setup: Setup, script: (pair: Pair) => Promise<void>): Promise<void> {
  const world = simulatedWorld(setup.seed);
  const { simulation, clock } = world;
  const [received, events]: [number[], string[]] = [[], []];
  const sequences = new Map<number, FrameSequence | undefined>();
  const note = (event: string): void => void events.push(event);
  const start = async (id: number): Promise<[PeerSide, PeerLink]> => {
    const side = await PeerSide.start(simulation, helloOf(id));
    side.hasBulk = id !== setup.older;
    const port = (): number => (id === 1 && link.isOpen && setup.laterPort?.()) || PEER_PORT;
    const receive = (frame: Uint8Array): void => {
      for (const item of decodePeerFrame(frame)) {
        const whole = item.kind === 'piece' ? link.pieces.add(item) : undefined;
        if (whole !== undefined) receive(whole);
        else if (item.kind !== 'piece') received.push(idIn(item));
      }
    };
    const link: PeerLink = side.linkTo(
      3 - id,
      {
        address: () => ({ host: hostOf(3 - id), port: port() }),
        frameBytesMax: WINDOW_BYTES,
        bufferedBytesMax: setup.bufferedBytesMax ?? 1 << 26,
      },
      {
        logger: { ...SILENT, info: note, warn: note, error: note },
        encode: (items, sequence) => {
          for (const item of items) sequences.set(idIn(item), sequence);
          return encodePeerFrame(items, sequence);
        },
        received: (_from, frame) => receive(frame),
        closed: (_peer, reason) => note(`closed ${id}: ${reason}`),
      },
    );
    await side.listen();
    const beat = (): void => {
      link.beat(SILENT_BEATS);
      clock.setTimer(BEAT_MS, beat);
    };
    beat();
    return [side, link];
  };
  const ends = (): SimConnection[] => simulation.network.endsOf(hostOf(1), hostOf(2));
  const work = async (): Promise<void> => {
    const [[, link], [receiver]] = [await start(1), await start(2)];
    link.start();
    await sleep(clock, 500);
    events.length = 0;
    const main = (): SimConnection => ends()[0]!;
    const bulk = () => ends().findLast((end, at) => at > 0 && end.remote.port === PEER_PORT);
    await script({ ...world, link, receiver, received, sequences, events, main, bulk });
  };
  await simulation.run(work(), 600_000);
}

function idIn(item: PeerItem): number {
  if (item.kind === 'request' || item.kind === 'response') return item.id;
  if (item.kind !== 'raft') return 0;
  if (item.message.kind === 'install-snapshot') return item.message.logStartOffset;
  return item.message.kind === 'append-entries' ? item.message.readContext : 0;
}

function write(id: number, partition: number, bytes: number): PeerItem {
  const [payloads, writesTo] = [[new Uint8Array(bytes)], { topic: 't', partition }];
  return { kind: 'request', id, body: NO_BYTES, payloads, writesTo };
}

function connectionClosed(id: number): PeerItem {
  return { kind: 'request', id, body: NO_BYTES, payloads: [], followsWrites: true };
}

function read(id: number, bytes: number): PeerItem {
  return { kind: 'response', id, body: NO_BYTES, payloads: [new Uint8Array(bytes)] };
}

function append(id: number, partition: number, prev: Position, entries: LogEntry[] = []): PeerItem {
  const [prevLogIndex, prevLogTerm, leaderCommit] = [prev, term(1), ORIGIN];
  const message = { term: term(1), prevLogIndex, prevLogTerm, leaderCommit, entries };
  return raftItem(
    { ...GROUP, partition },
    { kind: 'append-entries', readContext: id, ...message },
    0,
  );
}

function snapshot(id: number, bytes: number): PeerItem {
  const base = { position: ORIGIN, term: term(1), configuration: configurationOf(1, 2) };
  const message = { term: term(1), base, logStartOffset: id, state: new Uint8Array(bytes) };
  return raftItem({ ...GROUP, partition: 99 }, { kind: 'install-snapshot', ...message }, 0);
}

test('under stalls and resets of single connections, items arrive once and in their order', async () => {
  const seen = { bulk: 0, returned: 0, resent: 0 };
  for (let seed = 1; seed <= 25; seed += 1) {
    await play({ seed }, async ({ simulation, clock, link, received, main, ...pair }) => {
      const random = simulation.random('items');
      const path = simulation.network.link(hostOf(1), hostOf(2));
      path.latencyUs = [100, random.integer(200, 80_000)];
      if (random.chance(0.5)) path.bytesPerSecondMax = random.integer(200_000, 2_000_000);
      const logs = [0, 1, 2].map(() => new EntryMaker());
      const sentIn = new Map<string, number[]>();
      /** The items that must arrive before each item that was sent. */
      const before = new Map<number, number[]>();
      const appends = new Set<number>();
      const send = (item: PeerItem, follows: string[], flow?: string): void => {
        if (item.kind === 'raft' && item.message.kind === 'append-entries') appends.add(idIn(item));
        if (!link.send(item)) return expect(item).toMatchObject({ id: { partition: 99 } });
        before.set(
          idIn(item),
          follows.flatMap((key) => sentIn.get(key) ?? []),
        );
        if (flow !== undefined) sentIn.set(flow, [...(sentIn.get(flow) ?? []), idIn(item)]);
      };
      let mainStalledAtMs = -Infinity;
      for (let id = 1; id <= 300; id += 1) {
        const partition = random.integer(0, 2);
        const bytes = random.integer(1, random.chance(0.25) ? 3 * LARGE : 600);
        const [log, entries, writes] = [logs[partition]!, `log ${partition}`, `to ${partition}`];
        const kind = random.integer(1, 20);
        if (kind <= 7) {
          const entry = log.batch({ valueBytes: bytes });
          send(append(id, partition, entry.prev, [entry]), [entries], entries);
        } else if (kind <= 14) send(write(id, partition, bytes), [writes], writes);
        else if (kind <= 16) send(append(id, partition, log.position), [entries]);
        else if (kind === 17) send(connectionClosed(id), ['to 0', 'to 1', 'to 2']);
        else if (kind === 18) send(snapshot(id, 4 * WINDOW_BYTES), []);
        else send(read(id, bytes), []);
        if (random.chance(0.5)) await sleep(clock, random.integer(0, 80));
        const fault = random.integer(1, 100);
        if (fault === 1) pair.bulk()?.reset();
        if (fault === 2)
          simulation.network
            .endsOf(hostOf(2), hostOf(1))
            .slice(1)
            .at(id % 2)
            ?.reset();
        if (fault === 3) pair.bulk()?.stall(random.integer(100, 5000));
        if (fault === 4 && simulation.now > mainStalledAtMs + 2500) {
          mainStalledAtMs = simulation.now;
          main().stall(random.integer(100, 1500));
        }
      }
      await sleep(clock, 20_000);
      const byId = (a: number, b: number): number => a - b;
      const hasFailed = pair.events.includes('peer-bulk-failed');
      const isLost = (id: number): boolean =>
        hasFailed && appends.has(id) && !received.includes(id);
      const expected = [...before.keys()].filter((id) => !isLost(id));
      expect(received.toSorted(byId), `seed ${seed}`).toEqual(expected);
      const early = received.filter((id, at) =>
        before.get(id)!.some((earlier) => received.indexOf(earlier) > at),
      );
      expect(early, `seed ${seed}`).toEqual([]);
      expect(pair.events.filter((event) => !event.startsWith('peer-bulk'))).toEqual([]);
      for (const sequence of pair.sequences.values()) {
        if (sequence?.isBulk) seen.bulk += 1;
        else if (sequence?.after) seen.returned += 1;
      }
      if (hasFailed) seen.resent += 1;
    });
  }
  for (const count of Object.values(seen)) expect(count).toBeGreaterThan(10);
});

describe('while a large item waits in the bulk connection', () => {
  test('other flows and a heartbeat pass it, but its own flow and a check for loss do not', async () => {
    await play({}, async ({ clock, link, received, bulk }) => {
      const log = new EntryMaker();
      bulk()!.stall(1000);
      link.send(append(1, 0, ORIGIN, [log.batch({ valueBytes: LARGE })]));
      link.send(write(2, 0, LARGE));
      await sleep(clock, 10);
      link.send(append(3, 0, log.position));
      link.send(write(4, 0, 10));
      link.send(connectionClosed(5));
      link.send(append(6, 0, ORIGIN));
      link.send(write(7, 1, 10));
      await sleep(clock, 10);
      expect(received).toEqual([6, 7]);
      await sleep(clock, 1500);
      expect(received).toEqual([6, 7, 1, 3, 2, 4, 5]);
    });
  });

  test('the small items of its flow return to the main connection, and do not wait for a later burst', async () => {
    await play({}, async ({ simulation, clock, link, received }) => {
      const path = simulation.network.link(hostOf(1), hostOf(2));
      path.latencyUs = [40_000, 40_000];
      path.bytesPerSecondMax = 200_000;
      link.send(write(1, 0, LARGE));
      // The flow always has something unconfirmed.
      for (let id = 2; id <= 60; id += 1) {
        await sleep(clock, 30);
        link.send(write(id, 0, 10));
        if (id === 20) for (let n = 0; n < 100; n += 1) link.send(write(1000 + n, 1, LARGE));
      }
      await sleep(clock, 100);
      expect(received).toContain(60);
      expect(received).not.toContain(1050);
    });
  });

  test('a stop delivers it on the main connection', async () => {
    await play({}, async ({ clock, link, received, bulk }) => {
      bulk()!.stall(1000);
      for (let id = 1; id <= 10; id += 1) link.send(write(id, 0, LARGE));
      await sleep(clock, 10);
      link.stop();
      await sleep(clock, 100);
      expect(received).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    });
  });
});

describe('a bulk connection', () => {
  test('that stalls is replaced, and the main connection stays open', async () => {
    await play({}, async ({ clock, link, received, sequences, events, bulk }) => {
      bulk()!.stall(60_000);
      link.send(write(1, 0, LARGE));
      await sleep(clock, (SILENT_BEATS + 3) * BEAT_MS);
      expect(received).toEqual([1]);
      await sleep(clock, 2000);
      link.send(write(2, 0, LARGE));
      await sleep(clock, 10);
      expect(received).toEqual([1, 2]);
      expect(sequences.get(2)?.isBulk).toBe(true);
      expect(events).toEqual(['peer-bulk-failed', 'peer-bulk-connected']);
    });
  });

  test('that is slow is kept, although one frame takes longer than a stall may', async () => {
    await play({}, async ({ simulation, clock, link, received, events }) => {
      simulation.network.link(hostOf(1), hostOf(2)).bytesPerSecondMax = 10_000;
      link.send(write(1, 0, 100_000));
      await sleep(clock, 12_000);
      expect([received, events]).toEqual([[1], []]);
    });
  });

  test('that cannot be dialed delays nothing, and is dialed again later', async () => {
    let port = 1;
    await play({ laterPort: () => port }, async ({ clock, link, received, sequences }) => {
      link.send(write(1, 0, LARGE));
      await sleep(clock, 10);
      expect([received, sequences.get(1)?.isBulk]).toEqual([[1], false]);
      port = PEER_PORT;
      await sleep(clock, 2000);
      link.send(write(2, 0, LARGE));
      await sleep(clock, 10);
      expect([received, sequences.get(2)?.isBulk]).toEqual([[1, 2], true]);
    });
  });

  test('is never idle for long enough that a proxy would drop it', async () => {
    await play({}, async ({ simulation, clock, events, bulk }) => {
      for (let seconds = 0; seconds < 60; seconds += 1) {
        await sleep(clock, 1000);
        expect(simulation.now - bulk()!.activeAtUs / 1000).toBeLessThan(6000);
      }
      expect(events).toEqual([]);
    });
  });

  test('that stays missing is reported once each time', async () => {
    let port = PEER_PORT;
    await play({ laterPort: () => port }, async ({ clock, events, bulk }) => {
      const warnings = (): number => events.filter((event) => event === 'peer-bulk-missing').length;
      for (const before of [0, 1]) {
        port = 1;
        bulk()!.reset();
        await sleep(clock, 29_000);
        expect(warnings()).toBe(before);
        await sleep(clock, 90_000);
        expect(warnings()).toBe(before + 1);
        port = PEER_PORT;
        await sleep(clock, 70_000);
      }
    });
  });

  test.each([1, 2])('is not dialed if broker %i is an older release', async (older) => {
    await play({ older }, async ({ simulation, clock, link, received, sequences }) => {
      link.send(write(1, 0, LARGE));
      await sleep(clock, 10);
      expect([received, sequences.get(1)]).toEqual([[1], undefined]);
      expect(simulation.network.endsOf(hostOf(1), hostOf(2))).toHaveLength(1);
    });
  });

  test('closes with the main connection', async () => {
    await play({}, async ({ simulation, clock, link, receiver }) => {
      expect(simulation.network.endsOf(hostOf(1), hostOf(2))).toHaveLength(3);
      link.stop();
      await sleep(clock, 10);
      expect([...receiver.links.values()].some((back) => back.isOpen)).toBe(false);
      expect(simulation.network.endsOf(hostOf(1), hostOf(2))).toEqual([]);
      expect(simulation.network.endsOf(hostOf(2), hostOf(1))).toEqual([]);
    });
  });

  test('holds a bounded amount while the main connection is stalled', async () => {
    const bufferedBytesMax = 200_000;
    await play({ bufferedBytesMax }, async ({ clock, link, received, main }) => {
      main().stall(2000);
      link.send(write(1, 1, 10));
      let accepted = 1;
      for (; accepted < 100 && link.send(write(accepted + 1, 0, LARGE)); accepted += 1) {
        await sleep(clock, 5);
      }
      expect(received).toEqual([]);
      expect(accepted * LARGE).toBeLessThan(2 * bufferedBytesMax);
      await sleep(clock, 5000);
      expect(received).toHaveLength(accepted);
    });
  });

  test("is refused without the nonce of the current main connection, or with another broker's", async () => {
    await play({}, async ({ simulation, clock, link, receiver, events }) => {
      const network = simulation.network.node('other');
      const answerTo = async (hello: Hello): Promise<unknown> => {
        const connection = await network.connect({ host: hostOf(2), port: PEER_PORT });
        let answer = '';
        const frame = (bytes: Uint8Array): void => void (answer = new TextDecoder().decode(bytes));
        connection.handle({ frame, closed: () => undefined });
        connection.send([encodeHello({ kind: 'hello', hello })]);
        await sleep(clock, 100);
        return answer;
      };
      const bulkFor = link.openTo!.nonce!;
      const refusal = 'belongs to no open connection';
      expect(await answerTo(helloOf(1, { bulkFor: idOf('D', 7) }))).toContain(refusal);
      expect(await answerTo(helloOf(3, { bulkFor }))).toContain('is not a member');
      expect(await answerTo(helloOf(1, { bulkFor }))).not.toContain(refusal);
      expect(events).toEqual([]);
      link.hangUp('a test');
      await sleep(clock, 500);
      expect(await answerTo(helloOf(1, { bulkFor }))).toContain(refusal);
      const query = await askAt({ host: hostOf(2), port: PEER_PORT }, helloOf(1), {
        clock,
        network,
      });
      expect(query?.opening).not.toHaveProperty('hello.nonce');
      expect(receiver.refusals).toHaveLength(3);
    });
  });
});

describe('a peer is disconnected for', () => {
  const NONE = { isBulk: false, after: 0, confirmsMain: 0, confirmsBulk: 0, isBulkMoving: false };
  const frame = (fields: Partial<FrameSequence>, items: PeerItem[] = []): readonly Uint8Array[] =>
    encodePeerFrame(items, { ...NONE, number: 1, ...fields });
  /** Flips a bit of the header's checksum, as if any of its fields were damaged. */
  const damaged = ([header]: readonly Uint8Array[]): Uint8Array[] => [
    header!.map((byte, at) => (at === 4 ? byte ^ 1 : byte)),
  ];
  type Frame = (next: number) => readonly Uint8Array[];

  test.each<[string, 'main' | 'bulk', Frame]>([
    ['main frame 1000 follows', 'main', () => frame({ number: 1000 })],
    ['bulk frame 2 follows frame 0', 'bulk', () => frame({ number: 2, isBulk: true })],
    ['has no bulk number', 'bulk', (number) => frame({ number })],
    ['has no bulk number', 'bulk', () => encodePeerFrame([])],
    ['frame 1000 is confirmed', 'main', (number) => frame({ number, confirmsMain: 1000 })],
    ['bulk frame 1 is confirmed', 'main', (number) => frame({ number, confirmsBulk: 1 })],
    ['waits for a later main frame', 'main', () => frame({ isBulk: true, after: 1000 })],
    ['too many main frames', 'main', (number) => frame({ number, after: 1 }, [read(1, 1 << 20)])],
    ['fails its checksum', 'main', (number) => damaged(frame({ number, after: 1000 }))],
    ['fails its checksum', 'bulk', () => damaged(frame({ isBulk: true, after: 1000 }))],
    ['is truncated', 'main', (number) => [frame({ number })[0]!.subarray(0, -1)]],
  ])('a frame that it reports as "%s", on the %s connection', async (reason, on, make) => {
    await play({}, async (pair) => {
      pair.link.send(write(1, 0, 10));
      await sleep(pair.clock, 1);
      pair[on]()!.send(make(pair.sequences.get(1)!.number + 1));
      await sleep(pair.clock, 20);
      expect(pair.events[0]).toBe('peer-frame-malformed');
      expect(pair.events[1]).toContain(reason);
    });
  });
});
