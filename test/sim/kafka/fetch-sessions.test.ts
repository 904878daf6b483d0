// Goal: a consumer with a fetch session sees the same as one that lists all its partitions in every
// Fetch.
// Method: brokers in virtual time, with random writes, deletions, leader changes and lost
// responses. The two consumers are compared after each step.
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import type { RequestDraft, ResponseBody } from '../../../src/protocol/kafka/api-registry.ts';
import { baseOffsetAt, batchSizeAt, lastOffsetDeltaAt } from '../../../src/record/batch-header.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const SEEDS = Array.from({ length: Number(process.env['FETCH_SEEDS'] ?? 4) }, (_, at) => at + 1);
const STEPS = 50;
const TOPICS = ['a', 'b', 'c'];
const PARTITIONS = 3;
/** Long enough for elections, and for deletions to reach all brokers. */
const SETTLE_MS = 1000;

type Topic = RequestDraft<'Fetch'>['topics'][number];
type Answer = ResponseBody<'Fetch'>;

/** The consumer's position in a partition. */
interface Place extends Required<Pick<Topic, 'topic' | 'topicId'>> {
  readonly partition: number;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
}

/** The consumer's view of a partition's log. */
interface View {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
}

class Consumer {
  readonly places = new Map<string, Place>();
  private readonly world: World;
  private readonly version: number;
  private client: RawKafkaClient;
  private session = { id: 0, epoch: 0 };
  /** The positions that the broker's fetch session holds. */
  private told = new Map<string, Place>();
  private views = new Map<string, View>();

  private constructor(world: World, version: number, client: RawKafkaClient) {
    this.world = world;
    this.version = version;
    this.client = client;
  }

  static async start(world: World, version: number): Promise<Consumer> {
    return new Consumer(world, version, await connect(world));
  }

  keyOf({ topic, topicId, partition }: Omit<Place, 'fetchOffset' | 'currentLeaderEpoch'>): string {
    return `${this.version >= 13 ? topicId : topic}/${partition}`;
  }

  /** Returns the records received. */
  async poll(maxWaitMs: number): Promise<ReadonlyMap<string, string>> {
    const { id, epoch } = this.session;
    const answer = await this.fetch(this.request(maxWaitMs));
    if (answer.errorCode !== 0) {
      expect(epoch).toBeGreaterThan(0);
      this.session = { id, epoch: 0 };
      return this.poll(maxWaitMs);
    }
    const isFull = epoch === 0;
    if (isFull) this.views = new Map();
    const records = new Map<string, string>();
    for (const [key, view, bytes] of this.read(answer)) {
      expect(this.places.has(key)).toBe(true);
      this.views.set(key, view);
      records.set(key, bytes);
    }
    if (isFull)
      expect([...this.views.keys()].toSorted()).toEqual([...this.places.keys()].toSorted());
    this.session = { id: answer.sessionId, epoch: answer.sessionId === 0 ? 0 : epoch + 1 };
    return records;
  }

  /**
   * Checks that a full Fetch without a session returns the same records and partition state as the
   * fetch session did.
   */
  async compare(records: ReadonlyMap<string, string>): Promise<void> {
    const request = { ...limits(0), sessionId: 0, sessionEpoch: -1 };
    const answer = await this.fetch({ ...request, topics: topicsOf([...this.places.values()]) });
    const seen = [...this.places.keys()].map((key) => [
      key,
      this.views.get(key),
      records.get(key) ?? '',
    ]);
    expect(new Set(seen)).toEqual(new Set(this.read(answer)));
  }

  /**
   * Simulates a lost Fetch response by reconnecting while the request is in flight. The consumer
   * then either starts a new fetch session, or increments its session epoch as if the response had
   * arrived, as some real clients do.
   */
  async loseAnswer(startsNewSession: boolean): Promise<void> {
    void this.client.ask('Fetch', this.version, this.request(0)).catch(() => undefined);
    await pause(this.world.simulation, 1);
    this.client.close();
    this.client = await connect(this.world);
    if (startsNewSession) this.session.epoch = 0;
    else this.skipEpoch();
  }

  /**
   * Increments the fetch session epoch without having received a response. Some clients do this
   * when a response is lost.
   */
  skipEpoch(): void {
    if (this.session.epoch > 0) this.session.epoch += 1;
  }

  private fetch(request: RequestDraft<'Fetch'>): Promise<Answer> {
    return this.client.ask('Fetch', this.version, request);
  }

  private request(maxWaitMs: number): RequestDraft<'Fetch'> {
    const { id: sessionId, epoch: sessionEpoch } = this.session;
    const isFull = sessionEpoch === 0;
    const changed = [...this.places].filter(
      ([key, place]) => isFull || this.told.get(key) !== place,
    );
    const gone = [...this.told].filter(([key]) => !isFull && !this.places.has(key));
    this.told = new Map(this.places);
    return {
      ...limits(maxWaitMs),
      sessionId,
      sessionEpoch,
      topics: topicsOf(changed.map(([, place]) => place)),
      forgottenTopicsData: gone.map(([, { topic, topicId, partition }]) => ({
        topic,
        topicId,
        partitions: [partition],
      })),
    };
  }

  private read({ responses }: Answer): [string, View, string][] {
    return responses.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((answer): [string, View, string] => {
        const { partitionIndex: partition, errorCode, highWatermark, logStartOffset } = answer;
        const key = this.keyOf({ topic, topicId, partition });
        const records = Buffer.from(answer.records ?? []).toString('hex');
        return [key, { errorCode, highWatermark, logStartOffset }, records];
      }),
    );
  }
}

async function connect({ simulation }: World): Promise<RawKafkaClient> {
  const network = simulation.network.node('client');
  return new RawKafkaClient(await network.connect({ host: 'broker-1', port: KAFKA_PORT }));
}

function limits(maxWaitMs: number) {
  return { maxWaitMs, minBytes: 1, maxBytes: 1e7, isolationLevel: 0 };
}

function topicsOf(places: readonly Place[]): Topic[] {
  return places.map(({ topic, topicId, ...partition }) => ({
    topic,
    topicId,
    partitions: [{ ...partition, partitionMaxBytes: 1e6 }],
  }));
}

/** Returns the offset after the last of these batches. */
function endOf(records: Uint8Array): number {
  let [at, end] = [0, 0];
  while (at < records.length) {
    end = baseOffsetAt(records, at) + lastOffsetDeltaAt(records, at) + 1;
    at += batchSizeAt(records, at);
  }
  return end;
}

async function live(seed: number): Promise<void> {
  const random = new SimRandom(seed, 'consumer');
  const pick = <T>(some: readonly T[]): T => some[random.integer(0, some.length - 1)]!;
  await inWorld({ brokers: 3, hasGateways: true, seed, virtualMsMax: 1e7 }, async (world) => {
    const { simulation, cluster } = world;
    const broker = cluster.broker(1);
    const settle = (): Promise<void> => pause(simulation, SETTLE_MS);
    const create = (name: string) =>
      broker.createTopic({ name, partitionCount: PARTITIONS, replicationFactor: 3 });
    for (const name of TOPICS) await create(name);
    await settle();
    const consumer = await Consumer.start(world, pick([12, 13, 17]));
    const steps: Record<string, () => Promise<unknown>> = {
      write: async () => {
        const tp = { topic: pick(TOPICS), partition: random.integer(0, PARTITIONS - 1) };
        const records = batchOf(`${simulation.now}`);
        await broker.produce({ ...tp, acks: -1, records, timeoutMs: 5000 });
      },
      follow: async () => {
        const [topic] = await broker.describeTopics([pick(TOPICS)]);
        const { partition, leaderEpoch } = pick(topic!.partitions);
        const place: Place = {
          topic: topic!.name,
          topicId: topic!.topicId!,
          partition,
          fetchOffset: random.integer(0, 2),
          currentLeaderEpoch: random.chance(0.5) ? leaderEpoch : -1,
        };
        consumer.places.set(consumer.keyOf(place), place);
      },
      forget: async () => consumer.places.delete(pick(['', ...consumer.places.keys()])),
      remake: async () => {
        const name = pick(TOPICS);
        await broker.deleteTopic(name);
        if (random.chance(0.5)) await consumer.poll(0);
        await create(name);
        await settle();
      },
      cut: async () => {
        const tp = { topic: pick(TOPICS), partition: random.integer(0, PARTITIONS - 1) };
        await broker.deleteRecords({ ...tp, beforeOffset: undefined });
        await settle();
      },
      move: async () => {
        const tp = { topic: pick(TOPICS), partition: random.integer(0, PARTITIONS - 1) };
        await broker.transferLeadership(tp, nodeId(random.integer(1, 3))).catch(() => undefined);
        await settle();
      },
      lose: () => consumer.loseAnswer(random.chance(0.5)),
      skip: async () => consumer.skipEpoch(),
    };
    const often = ['write', 'write', 'write', 'follow', 'follow', 'follow'];
    const names = [...Object.keys(steps), ...often];
    for (let step = 0; step < STEPS; step += 1) {
      const name = pick(names);
      await steps[name]!();
      const records = await consumer.poll(pick([0, 20]));
      await consumer.compare(records);
      for (const [key, bytes] of records) {
        // The consumer sometimes discards the records, and then fetches them again.
        const place = consumer.places.get(key);
        if (bytes === '' || place === undefined || random.chance(0.2)) continue;
        consumer.places.set(key, { ...place, fetchOffset: endOf(Buffer.from(bytes, 'hex')) });
      }
    }
  });
}

test.each(SEEDS)(
  'seed %i: a consumer gets the same results with and without a fetch session',
  live,
);
