// Goal: two brokers process no messages until their handshake has succeeded. A broker that is
// rejected receives the reason.
// Method: two brokers on a simulated network. Invalid input is sent over a raw connection.
import { describe, expect, test } from 'vitest';
import { encodeRequest } from '../../../../src/broker/cluster-formation/messages.ts';
import {
  decodeHello,
  encodeHello,
  type Hello,
} from '../../../../src/host/peers/handshake-frame-codec.ts';
import { askAt } from '../../../../src/host/peers/identity-check.ts';
import { StartHistory } from '../../../../src/host/files/start-history.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import type { Connection } from '../../../../src/platform/network.ts';
import type { Simulation } from '../../../../src/sim/simulation.ts';
import {
  CLUSTER_ID,
  helloOf,
  hostOf,
  idOf,
  PEER_PORT,
  PeerSide,
  requestItem,
} from '../../../support/peer-rig.ts';
import { simulatedWorld, sleep, until } from '../../../support/worlds.ts';

interface Sides {
  readonly simulation: Simulation;
  readonly clock: Clock;
  readonly dialer: PeerSide;
  readonly listener: PeerSide;
}

interface Changes {
  readonly dialer?: Partial<Hello>;
  readonly listener?: Partial<Hello>;
}

/**
 * Runs the script in virtual time with two brokers that know each other as cluster members. Broker
 * 1 is the dialer, and broker 2 is the listener.
 */
async function play(changes: Changes, script: (sides: Sides) => Promise<void>): Promise<void> {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const dialer = await PeerSide.start(simulation, helloOf(1, changes.dialer));
    const listener = await PeerSide.start(simulation, helloOf(2, changes.listener));
    dialer.linkTo(2);
    listener.linkTo(1);
    await listener.listen();
    await script({ simulation, clock, dialer, listener });
  };
  await simulation.run(work());
}

async function outcomeOf(work: Promise<void>): Promise<string> {
  return work.then(
    () => 'open',
    (error: Error) => error.message,
  );
}

test.each([
  ['still runs a release before 0.13.0', { isUpTo013: true }, true, 'stop it, upgrade it'],
  ['was upgraded from such a release', {}, true, 'open'],
  ['runs 0.13.0', { isUpTo013: true }, false, 'open'],
] as const)('the handshake with a broker that %s', (_, hello, wasOld, outcome) =>
  play({ dialer: hello }, async ({ dialer, listener }) => {
    listener.arePeersOld = wasOld;
    expect(await outcomeOf(dialer.dial(2))).toContain(outcome);
  }),
);

describe('two brokers that know each other', () => {
  test('complete the handshake, and each reports the new connection exactly once', async () => {
    await play({}, async ({ dialer, listener, clock }) => {
      expect(await outcomeOf(dialer.dial(2))).toBe('open');
      await sleep(clock, 10);
      expect(dialer.events).toEqual(['opened 2']);
      expect(listener.events).toEqual(['opened 1']);
      expect(listener.refusals).toEqual([]);
    });
  });

  test("lose no message that is sent right after the handshake, even if storing the peer's identity on disk is slow", async () => {
    await play({}, async ({ simulation, dialer, listener, clock }) => {
      simulation.disk(hostOf(1)).stall(300);
      const dialed = dialer.dial(2);
      await until(clock, () => dialer.events.length + listener.events.length > 0);
      expect(await outcomeOf(dialed)).toBe('open');
      dialer.links.get(listener.self.nodeId)!.send(requestItem(5));
      await sleep(clock, 10);
      expect(listener.frames).toEqual([[5]]);
    });
  });
});

describe('two brokers that are suspended and resumed at the same time', () => {
  test('complete their handshake even if the suspension lasts longer than the handshake timeout', async () => {
    await play({}, async ({ simulation, dialer, listener, clock }) => {
      const dialed = outcomeOf(dialer.dial(2));
      await sleep(clock, 1);
      for (const id of [1, 2]) simulation.suspendNode(hostOf(id));
      await sleep(clock, 8000);
      for (const id of [1, 2]) simulation.resumeNode(hostOf(id));
      expect(await dialed).toBe('open');
      expect(listener.refusals).toEqual([]);
    });
  });
});

describe('the handshake between brokers', () => {
  test.each<[string, Changes, RegExp]>([
    [
      'from another cluster',
      { dialer: { clusterId: uuid('XXXXXXXXXXXXXXXXXXXXXA') } },
      new RegExp(`broker 1 belongs to cluster XXXXXXXXXXXXXXXXXXXXXA, not to ${CLUSTER_ID}`),
    ],
    [
      'whose data directory is not the one that the cluster was formed with',
      { dialer: { directoryId: idOf('D', 9) } },
      /broker 1 has data directory D0+9A, but .* was wiped or replaced/,
    ],
  ])(
    'rejects a broker whose identity is wrong (here, a broker %s), and both sides report the reason',
    async (_, changes, reason) => {
      await play(changes, async ({ dialer, listener }) => {
        expect(await outcomeOf(dialer.dial(2))).toMatch(reason);
        expect(listener.refusals).toEqual([expect.stringMatching(reason)]);
        expect([...dialer.events, ...listener.events]).toEqual([]);
      });
    },
  );

  test('rejects a broker that is not in the cluster metadata', async () => {
    await play({}, async ({ simulation, listener }) => {
      const unknownPeer = await PeerSide.start(simulation, helloOf(7));
      unknownPeer.linkTo(2);
      expect(await outcomeOf(unknownPeer.dial(2))).toMatch(
        /rejected by the other broker: broker 7 is not a member of this cluster/,
      );
      expect(listener.events).toEqual([]);
    });
  });

  test('rejects a broker whose certificate names no host of the cluster', async () => {
    await play({}, async ({ simulation, dialer }) => {
      for (const [id, host] of [
        [3, hostOf(1)],
        [4, 'mailserver'],
      ] as const) {
        const called = await PeerSide.start(simulation, helloOf(id));
        called.linkTo(1);
        await called.listen((name) => name === host);
        dialer.linkTo(id);
        const isBroker = host !== 'mailserver';
        expect(await outcomeOf(dialer.dial(id))).toMatch(
          isBroker ? /^open$/ : /the certificate of broker 1 names no host .* peer\.ssl\.names/,
        );
        expect(called.refusals).toHaveLength(isBroker ? 0 : 1);
      }
    });
  });

  test('fails if the broker at the dialed address is not the expected one', async () => {
    await play({}, async ({ dialer, listener, clock }) => {
      dialer.linkTo(3);
      expect(await outcomeOf(dialer.dial(3, 2))).toBe(
        'broker 2 answered at the address of broker 3; check the addresses',
      );
      await sleep(clock, 10);
      expect(dialer.events).toEqual([]);
      expect(listener.events).toEqual([]);
    });
  });

  test('accepts a broker even if an earlier query-only connection claimed its node id with a different data directory', async () => {
    await play({}, async ({ clock, dialer, listener }) => {
      const wrong = helloOf(1, { formatId: idOf('F', 99) });
      const answer = await askAt({ host: hostOf(2), port: PEER_PORT }, wrong, {
        clock,
        network: dialer.network,
      });
      expect(answer?.opening).toMatchObject({ kind: 'hello', hello: { nodeId: 2 } });
      answer!.connection.close('the connection was only for a single query');
      expect(await outcomeOf(dialer.dial(2))).toBe('open');
      expect(listener.refusals).toEqual([]);
    });
  });

  test('rejects a broker that was formatted with the id of a running broker, so that the running broker is not replaced', async () => {
    await play({ dialer: { directoryId: idOf('D', 9) } }, async ({ dialer, listener }) => {
      listener.atWork = { reason: 'broker 1 is already running', cause: 'runs-already' };
      expect(await outcomeOf(dialer.dial(2))).toMatch(/broker 1 is already running$/);
    });
  });

  test('rejects a known broker that returns with the same node id after its disk was reformatted', async () => {
    await play({}, async ({ simulation, dialer, listener, clock }) => {
      expect(await outcomeOf(dialer.dial(2))).toBe('open');
      await sleep(clock, 10);
      simulation.killNode(hostOf(1), 'power');
      const wiped = await PeerSide.start(simulation, helloOf(1, { formatId: idOf('F', 8) }));
      wiped.linkTo(2);
      await sleep(clock, 10);
      expect(await outcomeOf(wiped.dial(2))).toMatch(/wiped or replaced.*may not vote/);
      expect(listener.events.filter((event) => event.startsWith('opened'))).toHaveLength(1);
    });
  });
});

describe('the hello message of the broker handshake', () => {
  const START = { start: 9, startId: idOf('F', 9), mark: 0 };

  test('is rejected if it shows that the receiver is running on an old copy of its data directory', async () => {
    await play({}, async ({ simulation, dialer, listener, clock }) => {
      const disk = simulation.disk(hostOf(1));
      const starts = await StartHistory.open(disk, '/data', simulation.random('starts'));
      await starts.remember(nodeId(2), { formatId: idOf('F', 2), ...START });
      const knowing = await PeerSide.start(simulation, helloOf(1));
      knowing.linkTo(2);
      expect(await outcomeOf(knowing.dial(2))).toBe('rejected by the other broker: an older copy');
      await sleep(clock, 10);
      expect(listener.events).toEqual(['outdated for 1']);
      expect([...dialer.events, ...knowing.events]).toEqual([]);
    });
  });

  test("is accepted by a reformatted peer, even if the sender still remembers that peer's old data directory", async () => {
    await play({}, async ({ simulation, listener }) => {
      const disk = simulation.disk(hostOf(1));
      const starts = await StartHistory.open(disk, '/data', simulation.random('starts'));
      await starts.remember(nodeId(2), { formatId: idOf('F', 8), ...START });
      const knowing = await PeerSide.start(simulation, helloOf(1));
      knowing.linkTo(2);
      expect(await outcomeOf(knowing.dial(2))).toBe('open');
      expect(listener.refusals).toEqual([]);
    });
  });

  test('keeps its optional fields, and skips those of a later release', () => {
    const start = { ...START, start: 1 };
    const more = { start, sinceMs: 5, seen: { formatId: idOf('F', 1), ...start } };
    for (const client of [undefined, { host: 'client', port: 5 }]) {
      const hello = helloOf(1, client && { client });
      const known = encodeHello({ kind: 'hello', hello });
      const sent = encodeHello({ kind: 'hello', hello: { ...hello, ...more } });
      expect(decodeHello(known)).toEqual({ kind: 'hello', hello });
      const later = Uint8Array.of(...sent, 200, 0, 2, 7, 7);
      expect(decodeHello(later)).toEqual({ kind: 'hello', hello: { ...hello, ...more } });
    }
  });

  test("carries the user name from a client's certificate when the broker relays that client's connection", () => {
    const hello = helloOf(1, { client: { host: 'client', port: 5, certifiedName: 'CN=Zoë' } });
    expect(decodeHello(encodeHello({ kind: 'hello', hello }))).toEqual({ kind: 'hello', hello });
  });
});

describe('a connection that is not from a broker', () => {
  /**
   * Opens a connection and lets `say` send arbitrary frames on it. Returns the broker's responses,
   * and whether the connection was closed.
   */
  async function raw(
    { simulation, clock }: Sides,
    say: (connection: Connection) => void,
  ): Promise<{ ended: boolean; answers: Uint8Array[] }> {
    const connection = await simulation.network
      .node('x')
      .connect({ host: hostOf(2), port: PEER_PORT });
    const answers: Uint8Array[] = [];
    let ended = false;
    connection.handle({ frame: (frame) => answers.push(frame), closed: () => (ended = true) });
    say(connection);
    await sleep(clock, 3100);
    return { ended, answers };
  }

  test('is closed without a complaint if it comes from a new broker that cannot be admitted yet', () =>
    play({}, async (sides) => {
      const frame = encodeRequest({ kind: 'status', seedHost: hostOf(2) });
      const { ended } = await raw(sides, (connection) => connection.send([frame]));
      expect(ended).toBe(true);
      expect(sides.listener.refusals).toEqual([]);
    }));

  test.each<[string, Uint8Array, RegExp]>([
    ['an empty frame', new Uint8Array(), /cut short|end of|past|bytes/],
    [
      'an HTTP request',
      new TextEncoder().encode('GET / HTTP/1.1\r\n\r\n'),
      /not a Flotilla broker/,
    ],
    ['a TLS ClientHello', Uint8Array.of(0x16, 3, 1, 2, 0, 1), /not a Flotilla broker/],
    [
      'a newer protocol version',
      changed(4, 0xff),
      /peer protocol version 65281 is not supported, only 1/,
    ],
    ['a handshake message of an unknown kind', changed(6, 99), /unknown handshake message kind 99/],
    ['a node id that is out of range', changed(7, 0xff), /node id is out of range/],
    [
      'a truncated hello message',
      encodeHello({ kind: 'hello', hello: helloOf(1) }).slice(0, 20),
      /./,
    ],
    [
      'a welcome message before any hello message',
      encodeHello({ kind: 'welcome' }),
      /unexpected handshake message/,
    ],
  ])(
    'is closed if it sends anything other than a valid handshake message, such as %s',
    async (_, frame, reason) => {
      await play({}, async (sides) => {
        const { ended } = await raw(sides, (connection) => connection.send([frame]));
        expect(ended).toBe(true);
        expect(sides.listener.refusals).toEqual([expect.stringMatching(reason)]);
        expect(sides.listener.events).toEqual([]);
      });
    },
  );

  test('is closed after three seconds if it sends nothing', async () => {
    await play({}, async (sides) => {
      const { ended } = await raw(sides, () => undefined);
      expect(ended).toBe(true);
      expect(sides.listener.refusals).toEqual(['the handshake timed out']);
    });
  });

  test('is closed if it floods the broker with data after its hello message, and none of that data is processed', async () => {
    await play({}, async (sides) => {
      const { ended, answers } = await raw(sides, (connection) => {
        connection.send([encodeHello({ kind: 'hello', hello: helloOf(1) })]);
        for (let n = 0; n < 200; n += 1) connection.send([new Uint8Array(1000)]);
      });
      expect(ended).toBe(true);
      expect(answers).toHaveLength(1);
      expect(sides.listener.frames).toEqual([]);
      expect(sides.listener.events).toEqual([]);
    });
  });
});

function changed(at: number, value: number): Uint8Array {
  const frame = encodeHello({ kind: 'hello', hello: helloOf(1) }).slice();
  frame[at] = value;
  return frame;
}
