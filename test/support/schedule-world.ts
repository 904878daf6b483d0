/** Simulated brokers with a topic `mails`, for the tests of scheduled records. */
import type { BrokerApi } from '../../src/api/broker-api.ts';
import { listScheduled, scheduleRecords } from '../../src/broker/admin-operation-registry.ts';
import type { ScheduledMessage, ScheduleRequest } from '../../src/features/scheduling/requests.ts';
import { iterateRecords, type RecordView } from '../../src/record/iterate-records.ts';
import type { SimClusterOptions } from '../../src/sim/sim-cluster.ts';
import { inWorld, pause, type World } from './sim-broker.ts';

export const TOPIC = 'mails';

export interface ScheduleWorld extends World {
  /** The API of broker 1. It is not updated when that broker restarts. */
  readonly broker: BrokerApi;
  readonly logLines: readonly string[];
  readonly sleep: (ms: number) => Promise<void>;
  readonly now: () => number;
}

interface Options extends Partial<SimClusterOptions> {
  readonly seed?: number;
  readonly virtualMsMax?: number;
  readonly partitionCount?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

export function withMails(options: Options, script: (world: ScheduleWorld) => Promise<void>) {
  const { brokers = 1, partitionCount = 1, configs = {} } = options;
  const logLines: string[] = [];
  const onLogLine = (line: string): void => void logLines.push(line);
  return inWorld({ ...options, brokers, onLogLine }, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.createTopic({ name: TOPIC, partitionCount, replicationFactor: brokers, configs });
    const clock = world.simulation.clock('test');
    const sleep = (ms: number) => pause(world.simulation, ms);
    await script({ ...world, broker, logLines, sleep, now: () => clock.now() });
  });
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export function textOf(bytes: Uint8Array | null): string | null {
  return bytes && new TextDecoder().decode(bytes);
}

/** A message whose value is its id. */
export function message(id: string, fields: Partial<ScheduledMessage> = {}): ScheduledMessage {
  return { id, partition: 0, key: null, value: bytesOf(id), headers: [], ...fields };
}

/** Messages whose ids have consecutive hashes, so they fill the internal partitions evenly. */
export function evenlySpread(count: number): ScheduledMessage[] {
  return Array.from({ length: count }, (_, at) => message(String.fromCharCode(48 + at)));
}

export function schedule(
  broker: BrokerApi,
  delayMs: number,
  messages: readonly ScheduledMessage[],
  fields: Partial<ScheduleRequest> = {},
): Promise<void> {
  const request = { topic: TOPIC, requestId: '', time: { delayMs }, messages, ...fields };
  return broker.ask(scheduleRecords, request);
}

export async function pendingIds(broker: BrokerApi): Promise<string[]> {
  const { records } = await broker.ask(listScheduled, { topic: TOPIC, limit: 1000 });
  return records.map(({ id }) => id);
}

/**
 * Returns the partition's records. It uses the read_uncommitted isolation level, which is the Java
 * consumer's default.
 */
export async function recordsIn(broker: BrokerApi, partition = 0): Promise<RecordView[]> {
  const place = { topic: TOPIC, partition };
  const { offset = 0 } = await broker.listOffsets({ ...place, at: { kind: 'earliest' } });
  const limits = { bytesMin: 1, bytesMax: 1 << 24, waitMsMax: 0 };
  const { batches } = await broker.fetch({ ...place, ...limits, offset, readUncommitted: true });
  return batches.flatMap((batch) => [...iterateRecords(batch)]);
}

export async function valuesIn(broker: BrokerApi, partition = 0): Promise<(string | null)[]> {
  return (await recordsIn(broker, partition)).map(({ value }) => textOf(value));
}
