// Goal: no message of a durable stream is lost, duplicated or reordered. Brokers that have applied
// the log up to the same offset agree on the state of every stream.
// Method: many writers and readers use simulated brokers under random faults. Set
// STREAM_SEEDS=1..1000 to run a range of seeds.
import { expect, test } from 'vitest';
import {
  StreamError,
  type StreamService,
} from '../../../src/features/streams/durable-streams-interface.ts';
import { StreamTable } from '../../../src/features/streams/stream-table.ts';
import { STREAM_TABLE_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { seeded } from '../../support/seeded.ts';
import {
  appendText,
  readText,
  TEXT,
  textOf,
  withStreams,
  type StreamWorld,
} from '../../support/stream-world.ts';

const [FIRST_SEED = 1, LAST_SEED = 4] = process.env['STREAM_SEEDS']?.split('..').map(Number) ?? [];
const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);
const PARTITIONS = 2;
const NAMES = Array.from({ length: 4 }, (_, at) => `chat/${at}`);
const FAULTS = 3;
const CLIENT_TIMEOUT_MS = 3000;
const OPTIONS = {
  brokers: 3,
  settings: { 'streams.num.partitions': PARTITIONS, 'log.cleaner.backoff.ms': 300 },
  // Use small limits, so that even a short run splits each stream into many offset ranges (spans).
  // They also make checkpoint writes frequent, so that faults are likely to interrupt some of them.
  limits: {
    swapIntervalMs: 100,
    streams: {
      spanGapBytes: 250,
      spansPerSkip: 3,
      checkpointIntervalMs: 700,
      checkpointBatchBytes: 500,
      checkpointFromRecords: 1,
    },
  },
};

/** With an even seed, the records of ended streams are removed during the run. */
const COMPACTED_AT_ONCE = {
  'min.compaction.lag.ms': '0',
  'min.cleanable.dirty.ratio': '0',
  'max.compaction.lag.ms': '500',
};

/**
 * The result of one call. `unknown` means that the call might or might not have taken effect. A
 * call that times out, for example because its broker was killed, counts as `unknown`.
 */
type Attempt<T> = { readonly value: T } | 'unavailable' | 'unknown';

class Scenario {
  /** The acknowledged messages of each stream, with the positions that were returned for them. */
  readonly acknowledged = new Map(NAMES.map((name) => [name, new Map<string, string>()]));
  readonly uncertain = new Set<string>();
  /**
   * Samples of the brokers' in-memory stream state, taken during the run and keyed by partition and
   * log offset. `checkTables` replays the log up to each offset and checks that the result matches
   * the samples.
   */
  readonly tables = new Map<string, Set<string>>();
  isOver = false;
  private readonly world: StreamWorld;

  constructor(world: StreamWorld) {
    this.world = world;
  }

  random(low: number, high: number): number {
    return this.world.simulation.random('scenario').integer(low, high);
  }

  /** Calls a random broker. */
  async attempt<T>(call: (streams: StreamService) => Promise<T>): Promise<Attempt<T>> {
    const { cluster, on, sleep } = this.world;
    let id = this.random(1, 3);
    for (; !cluster.isRunning(id); id = this.random(1, 3)) await sleep(50);
    const result = call(on(id)).then(
      (value): Attempt<T> => ({ value }),
      (error: unknown): Attempt<T> => {
        const reason = error instanceof StreamError ? error.failure.reason : undefined;
        if (reason === 'unavailable') return 'unavailable';
        if (reason === 'outcome-unknown') return 'unknown';
        throw error;
      },
    );
    return Promise.race([result, sleep(CLIENT_TIMEOUT_MS).then(() => 'unknown' as const)]);
  }

  async retried<T>(call: (streams: StreamService) => Promise<T>): Promise<T> {
    for (;;) {
      const result = await this.attempt(call);
      if (typeof result === 'object') return result.value;
      await this.world.sleep(50);
    }
  }

  /**
   * Sleeps until a multiple of 250 ms, so that several writers wake up together. Their writes then
   * share a batch, and faults hit those writes while they are in flight.
   */
  nextRound(): Promise<void> {
    return this.world.sleep(250 * this.random(1, 3) - (this.world.simulation.now % 250));
  }

  async writeIdempotently(name: string): Promise<void> {
    for (let seq = 0; !this.isOver; seq += 1) {
      const message = `producer-${seq};`;
      const producer = { id: 'producer', epoch: 0, seq };
      const { position } = await this.retried((on) => appendText(on, name, message, { producer }));
      this.acknowledged.get(name)!.set(message, position);
      await this.nextRound();
    }
  }

  /**
   * Appends messages without a producer id. The broker cannot deduplicate such appends, so an
   * append whose outcome is unknown is never retried.
   */
  async writePlainly(name: string): Promise<void> {
    for (let count = 0; !this.isOver; count += 1) {
      const message = `plain-${count};`;
      const result = await this.attempt((on) => appendText(on, name, message));
      if (result === 'unknown') this.uncertain.add(`${name} ${message}`);
      if (typeof result === 'object') {
        const { position } = result.value;
        this.acknowledged.get(name)!.set(message, position);
        const seen = await this.retried((on) => on.head(name));
        expect(seen.position >= position, 'a read reflects an acknowledged write').toBe(true);
      }
      await this.nextRound();
    }
  }

  /** Follows a stream until it is closed, and resumes on another broker after any failure. */
  async follow(name: string): Promise<string> {
    let [text, from] = ['', '-1'];
    for (;;) {
      const opened = await this.retried((on) => on.openReader({ name, from, bytesMax: 40 }));
      for (;;) {
        const result = await this.attempt(() => opened.next(2000));
        if (typeof result !== 'object') break;
        text += textOf(result.value.body);
        from = result.value.next;
        if (result.value.isClosed) return text;
      }
      opened.close();
    }
  }

  /** Creates and deletes streams, so that checkpoints contain tombstones. */
  async churn(): Promise<void> {
    const ignoreRejection = (error: unknown): void => {
      if (!(error instanceof StreamError)) throw error;
    };
    while (!this.isOver) {
      const name = `short-lived/${this.random(1, 6)}`;
      const ttlSeconds = this.random(1, 20);
      const call = (on: StreamService): Promise<unknown> =>
        this.random(0, 1) === 0 ? on.create({ name, ttlSeconds }) : on.delete(name);
      const attempted = this.attempt(call).catch(ignoreRejection);
      await Promise.race([attempted, this.nextRound()]);
      await this.nextRound();
    }
  }

  sampleTables(): void {
    for (const { streams } of this.world.cluster.nodes) {
      for (const { partition } of streams.host.partitions) {
        if (!partition.isLoaded) continue;
        const key = `${partition.id.partition} ${partition.table.nextOffset}`;
        this.tables.set(key, (this.tables.get(key) ?? new Set()).add(contentOf(partition.table)));
      }
    }
  }

  /**
   * Finds a leader that is probably still waiting to commit a batch. A fault on that leader is
   * likely to leave a client without a response.
   *
   * This waits until any follower receives a new batch, and returns that follower's leader. It
   * returns undefined if no batch arrives within 700 ms.
   */
  async leaderAwaitingCommit(): Promise<number | undefined> {
    const { cluster, sleep } = this.world;
    const topic = this.random(0, 3) === 0 ? STREAM_TABLE_TOPIC : 'streams';
    const replicas = cluster.ids
      .flatMap((id) => cluster.replicas(id))
      .filter(({ options, isLeader }) => options.name.startsWith(topic) && !isLeader);
    const ends = replicas.map(({ logEndOffset }) => logEndOffset);
    for (let ms = 0; ms < 700; ms += 1) {
      const follower = replicas.find(({ logEndOffset }, at) => logEndOffset > ends[at]!);
      if (follower !== undefined) return follower.raft.leader;
      await sleep(1);
    }
    return undefined;
  }

  async injectFault(): Promise<void> {
    const { cluster, simulation, sleep } = this.world;
    const { network } = simulation;
    const victim = (await this.leaderAwaitingCommit()) ?? this.random(1, 3);
    const others = cluster.ids.filter((id) => id !== victim).map(hostOf);
    const kind = this.random(0, 6);
    const victims = kind === 0 ? cluster.ids : [victim];
    if (kind <= 2) for (const id of victims) cluster.kill(id, kind === 2 ? 'process' : 'power');
    else if (kind === 3) await cluster.stopBroker(victim);
    else if (kind === 4) simulation.suspendNode(hostOf(victim));
    else if (kind === 5) for (const other of others) network.partition(hostOf(victim), other);
    else for (const other of others) network.cut(hostOf(victim), other);
    await sleep(kind <= 3 ? this.random(20, 800) : this.random(500, 2200));
    if (kind <= 3) await Promise.all(victims.map((id) => cluster.startBroker(id)));
    else if (kind === 4) simulation.resumeNode(hostOf(victim));
    else network.heal();
  }

  checkMessages(name: string, text: string): void {
    const acknowledged = this.acknowledged.get(name)!;
    const stored = text.match(/[^;]+;/g) ?? [];
    expect(stored, 'no message is duplicated').toEqual([...new Set(stored)]);
    const certain = stored.filter((message) => !this.uncertain.has(`${name} ${message}`));
    for (const writer of ['producer', 'plain']) {
      const isOfWriter = (message: string): boolean => message.startsWith(writer);
      expect(certain.filter(isOfWriter)).toEqual([...acknowledged.keys()].filter(isOfWriter));
    }
    // Check the returned positions only for non-idempotent (plain) appends. A retried idempotent
    // append returns the stream's current end rather than the position of its own data.
    const positions = certain.flatMap((one) =>
      one.startsWith('plain') ? acknowledged.get(one)! : [],
    );
    expect(positions).toEqual([...new Set(positions)].toSorted());
  }

  /**
   * Checks the copies of the stream tables that `sampleTables` took during the run. Each copy must
   * equal the table that results from replaying the log from the beginning to the same offset.
   */
  async checkTables(): Promise<void> {
    for (const { partition } of this.world.cluster.node(1).streams.host.partitions) {
      const replayed = new StreamTable();
      for (const batch of (await partition.fetch(0, 1 << 20)).batches) {
        replayed.apply([batch]);
        const samples = this.tables.get(`${partition.id.partition} ${replayed.nextOffset}`) ?? [];
        for (const sample of samples) expect(sample).toBe(contentOf(replayed));
      }
      expect(replayed.nextOffset).toBeGreaterThan(0);
    }
  }
}

function contentOf({ rows }: StreamTable): string {
  return Array.from(rows, (row) => row.join(' '))
    .toSorted()
    .join('\n\n');
}

async function run(world: StreamWorld, isCompacted: boolean): Promise<void> {
  const scenario = new Scenario(world);
  const { sleep } = world;
  await Promise.all(NAMES.map((name) => world.on(1).create({ name, contentType: TEXT })));
  if (isCompacted) await world.cluster.broker(1).alterTopicConfig('streams', COMPACTED_AT_ONCE);
  const injectFaults = async (): Promise<void> => {
    for (let count = 0; count < FAULTS; count += 1) {
      await sleep(scenario.random(500, 1300));
      scenario.sampleTables();
      await scenario.injectFault();
    }
    scenario.isOver = true;
  };
  const writeAndClose = async (name: string): Promise<void> => {
    await Promise.all([scenario.writeIdempotently(name), scenario.writePlainly(name)]);
    await scenario.retried((on) => appendText(on, name, '', { close: true }));
  };
  const [followed] = await Promise.all([
    Promise.all(NAMES.map((name) => scenario.follow(name))),
    ...NAMES.map(writeAndClose),
    scenario.churn(),
    injectFaults(),
  ]);
  for (const [at, name] of NAMES.entries()) {
    const text = await scenario.retried((on) => readText(on, name));
    scenario.checkMessages(name, text);
    expect(followed[at], 'a live reader receives the whole stream').toBe(text);
  }
  await Promise.all(world.cluster.nodes.map(({ streams }) => streams.list({})));
  if (isCompacted) {
    expect(world.logLines.some((line) => /log-compacted.*streams\//.test(line))).toBe(true);
    // A replay lacks the streams that have ended since a sample was taken.
    scenario.tables.clear();
  }
  scenario.sampleTables();
  await scenario.checkTables();
  expect(world.logLines.filter((line) => line.includes('stream-table-failed'))).toEqual([]);
}

test.each(SEEDS)(
  'durable streams survive broker kills, restarts and network partitions (seed %i)',
  (seed) => {
    const isCompacted = seed % 2 === 0;
    // Compaction would have to wait for the records to leave the journal.
    const settings = { ...OPTIONS.settings, ...(isCompacted && { 'journal.bytes': 0 }) };
    return seeded(seed, `STREAM_SEEDS=${seed}..${seed} npm test -- test/sim/streams/failover`, () =>
      withStreams({ ...OPTIONS, settings, seed }, (world) => run(world, isCompacted)),
    );
  },
);
