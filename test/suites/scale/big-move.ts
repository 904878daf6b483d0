/**
 * Reassigns a replica of a large partition twice while a producer writes to it at a steady rate.
 * The first move is unthrottled. The second is throttled to a quarter of the first move's speed.
 *
 * Each new replica is then made the leader, so the final read checks data that has been copied
 * twice. MOVE_MIB sets the size of the partition.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { Kafka, type FlotillaConnection } from '../../../src/client/index.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { percentile, showCount, showMegabytes, showSeconds } from './figures.ts';

const MIB = Number(process.env['MOVE_MIB'] ?? 2048);
const TOPIC = 'big';
const BATCH = { records: 1000, valueBytes: 1000 };
const BATCHES = Math.ceil((MIB * 2 ** 20) / (BATCH.records * BATCH.valueBytes));
const AT_ONCE = 4;
const SEND_EVERY_MS = 10;
const RECORDS_A_SEND = 10;
const BEFORE_MS = 10_000;
const WAIT_MS_MAX = 1_800_000;

/**
 * Produces records at a steady rate and measures their latency. Latency is measured from the time
 * at which a send was scheduled, so a stall shows up in the latency of every send that it delays.
 */
class SteadyProducer {
  readonly acknowledged = new Set<string>();
  private readonly producer;
  private readonly errors: string[] = [];
  private timesMs: number[] = [];
  private isStopping = false;
  private running: Promise<void> | undefined;

  constructor(brokers: string[]) {
    this.producer = new Kafka({ brokers }).producer({ idempotent: true });
  }

  async start(): Promise<void> {
    await this.producer.connect();
    this.running = this.run();
  }

  private async run(): Promise<void> {
    const inFlight = new Set<Promise<void>>();
    const startedMs = performance.now();
    for (let n = 0; !this.isStopping; n += 1) {
      const dueMs = startedMs + n * SEND_EVERY_MS;
      if (dueMs > performance.now()) await sleep(dueMs - performance.now());
      const sending = this.send(n, dueMs);
      inFlight.add(sending);
      void sending.finally(() => inFlight.delete(sending));
    }
    await Promise.all(inFlight);
    await this.producer.disconnect();
  }

  private async send(n: number, dueMs: number): Promise<void> {
    const values = Array.from({ length: RECORDS_A_SEND }, (_, at) => `${n}/${at}`);
    try {
      await this.producer.send({ topic: TOPIC, messages: values.map((value) => ({ value })) });
      this.timesMs.push(performance.now() - dueMs);
      for (const value of values) this.acknowledged.add(value);
    } catch (error) {
      this.errors.push(String(error));
    }
  }

  /** Returns the p99 send latency since the previous call. */
  takeP99(): string {
    const times = this.timesMs;
    this.timesMs = [];
    return times.length === 0 ? 'none' : `${percentile(times, 0.99).toFixed(1)} ms`;
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
    const { errors } = this;
    if (errors.length > 0)
      throw new Error(`${errors.length} sends failed; the first error was: ${errors[0]}`);
  }
}

async function fill(client: FlotillaConnection): Promise<void> {
  const builder = new BatchBuilder();
  const value = new Uint8Array(BATCH.valueBytes).fill(7);
  for (let n = 0; n < BATCH.records; n += 1) {
    builder.append({ key: null, value, timestampMs: Date.now() });
  }
  const records = builder.finish();
  const request = { topic: TOPIC, partition: 0, acks: -1, records, timeoutMs: 30_000 } as const;
  let left = BATCHES;
  const work = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await client.produce(request);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
}

async function replicasOf(client: FlotillaConnection): Promise<readonly number[]> {
  const [topic] = await client.describeTopics([TOPIC]);
  return topic!.partitions[0]!.replicas;
}

/**
 * Moves the partition to `replicas`, which must include exactly one broker that has no copy of it
 * yet. Returns the duration of the move in milliseconds.
 */
async function copyTo(
  cluster: ClusterProcesses,
  replicas: readonly number[],
  rate: number,
): Promise<number> {
  const before = await cluster.ask(replicasOf);
  const added = replicas.filter((id) => !before.includes(id));
  if (added.length !== 1)
    throw new Error(
      `The replicas ${before.join(', ')} are not the expected ones at the start of the reassignment.`,
    );
  return move(cluster, replicas, rate);
}

async function move(
  cluster: ClusterProcesses,
  replicas: readonly number[],
  rate: number,
): Promise<number> {
  const client = await cluster.client();
  const admin = client;
  const startedMs = performance.now();
  const moves = [{ topic: TOPIC, partition: 0, replicas }];
  await admin.ask(movePartitions, { moves, reason: 'shown', rate });
  await cluster.until('the partition has moved', async () => {
    await sleep(50);
    return (await admin.ask(listMoves, {})).length === 0;
  });
  const tookMs = performance.now() - startedMs;
  await client.close();
  return tookMs;
}

/**
 * Makes broker `id` the partition's leader, so that the next move or read uses that broker's
 * replica as its source.
 */
async function lead(cluster: ClusterProcesses, id: number): Promise<void> {
  const partition = { topic: TOPIC, partition: 0 };
  await cluster.until(`broker ${id} is the leader`, async () => {
    if ((await cluster.leaderOf(partition)) === id) return true;
    await cluster.ask((client) => client.transferLeadership(partition, nodeId(id)));
    return false;
  });
}

/**
 * Throws if a record is missing or duplicated. Assumes that every record that was sent has been
 * acknowledged.
 */
async function checkAll(
  client: FlotillaConnection,
  acknowledged: ReadonlySet<string>,
): Promise<void> {
  const filled = BATCHES * BATCH.records;
  const missing = new Set(acknowledged);
  const decoder = new TextDecoder();
  let next = 0;
  for (let end = Infinity; next < end;) {
    const request = { topic: TOPIC, partition: 0, offset: next, bytesMax: 4 << 20 };
    const answer = await client.fetch({ ...request, bytesMin: 1, waitMsMax: 1000 });
    end = answer.highWatermark;
    for (const record of answer.batches.flatMap((bytes) => [...iterateRecords(bytes)])) {
      if (record.offset < next) continue;
      if (record.offset !== next) throw new Error(`Offset ${next} is missing.`);
      next += 1;
      if (next > filled) {
        const value = decoder.decode(record.value ?? undefined);
        if (!missing.delete(value)) throw new Error(`${value} is duplicated.`);
      } else if (record.value?.length !== BATCH.valueBytes)
        throw new Error(`${next - 1} is damaged.`);
    }
  }
  if (missing.size > 0) throw new Error(`${missing.size} acknowledged records are lost.`);
}

export async function showBigMove(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ brokers: 4, waitMsMax: WAIT_MS_MAX });
  const client = await cluster.client();
  await client.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
  await cluster.waitLed(TOPIC);
  await move(cluster, [1, 2, 3], 0);
  await lead(cluster, 1);
  const bytes = BATCHES * BATCH.records * BATCH.valueBytes;
  tell(`writes ${showMegabytes(bytes)}`);
  await fill(client);
  const producer = new SteadyProducer(cluster.urls);
  await producer.start();
  await sleep(BEFORE_MS / 2);
  producer.takeP99();
  await sleep(BEFORE_MS);
  const p99 = [producer.takeP99()];
  const freeMs = await copyTo(cluster, [1, 2, 4], 0);
  p99.push(producer.takeP99());
  const rateOf = (ms: number): number => Math.round((1000 * bytes) / ms);
  tell(`moved in ${showSeconds(freeMs)}`);
  await lead(cluster, 4);
  await sleep(BEFORE_MS / 2);
  producer.takeP99();
  const limit = Math.ceil(rateOf(freeMs) / 4);
  const limitedMs = await copyTo(cluster, [4, 2, 3], limit);
  p99.push(producer.takeP99());
  await producer.stop();
  tell(`moved with a throttle in ${showSeconds(limitedMs)}; now reading all records`);
  await lead(cluster, 3);
  await checkAll(client, producer.acknowledged);
  const shown = (ms: number): string => `${showSeconds(ms)} (${showMegabytes(rateOf(ms))}/s)`;
  return (
    `${showMegabytes(bytes)} moved in ${shown(freeMs)}, and in ${shown(limitedMs)} with a throttle of ${showMegabytes(limit)}/s; ` +
    `p99 of a producer with ${showCount((1000 * RECORDS_A_SEND) / SEND_EVERY_MS)} records/s: ${p99[0]} before, ${p99[1]} during the move, ` +
    `${p99[2]} during the throttled move; ${showCount(producer.acknowledged.size)} records acknowledged, 0 lost, 0 duplicated`
  );
}
