/**
 * Helpers for tests on simulated brokers: starting a cluster, building batches, and reading a
 * partition to its end.
 */
import type { BrokerApi } from '../../src/api/broker-api.ts';
import type { NodeId } from '../../src/model/ids.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../src/record/batch-header.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import { SimCluster, type SimClusterOptions } from '../../src/sim/sim-cluster.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { settle } from './settle.ts';
import type { BrokerNode } from '../../src/broker/broker-node.ts';

export interface World {
  readonly simulation: Simulation;
  readonly cluster: SimCluster;
}

export function batchOf(...values: readonly string[]): Uint8Array {
  return keyedBatchOf(...values.map((value): [null, string] => [null, value]));
}

export function keyedBatchOf(...records: readonly [string | null, string | null][]): Uint8Array {
  const builder = new BatchBuilder();
  const encoder = new TextEncoder();
  for (const [key, value] of records) {
    const keyBytes = key === null ? null : encoder.encode(key);
    const valueBytes = value === null ? null : encoder.encode(value);
    builder.append({ key: keyBytes, value: valueBytes, timestampMs: 1000 });
  }
  return builder.finish();
}

export function pause(simulation: Simulation, ms: number): Promise<void> {
  return new Promise((resolve) => simulation.after(ms, resolve));
}

/**
 * With `shared`, the controller places the topics. With `separate`, the internal topics get three
 * more brokers to themselves, so that no coordinator has a replica of what its clients read.
 */
export const LAYOUTS = ['shared', 'separate'] as const;
export type Layout = (typeof LAYOUTS)[number];

interface WorldOptions extends SimClusterOptions {
  readonly seed?: number;
  readonly virtualMsMax?: number;
  readonly layout?: Layout;
}

/** Chooses the brokers of each topic that is created through this broker, until it restarts. */
export function placeTopics(
  node: BrokerNode,
  brokersOf: (partition: number, isInternal: boolean) => number[],
): void {
  const admin = node['admin'];
  const create = admin['create'].bind(admin);
  admin['create'] = ({ partitionCount = 1, replicationFactor = 3, ...request }, isInternal) => {
    const placed = Array.from({ length: partitionCount }, (_, partition) =>
      brokersOf(partition, isInternal).slice(0, replicationFactor),
    );
    return create({ placed, ...request }, isInternal);
  };
}

function separateInternalTopics({ ids, nodes }: SimCluster): void {
  for (const node of nodes) {
    placeTopics(node, (partition, isInternal) => {
      const brokers = isInternal ? ids.slice(-3) : ids.slice(0, -3);
      return brokers.map((_, at) => brokers[(partition + at) % brokers.length]!);
    });
  }
}

/** Runs the script in a new simulation, once the brokers have started and registered. */
export async function inWorld<T>(
  options: WorldOptions,
  script: (world: World) => Promise<T>,
): Promise<T> {
  const simulation = new Simulation({ seed: options.seed ?? 1, settle });
  const isSeparate = options.layout === 'separate';
  const brokers = options.brokers + (isSeparate ? 3 : 0);
  const cluster = new SimCluster(simulation, { ...options, brokers });
  const run = async (): Promise<T> => {
    await cluster.start();
    while (cluster.nodes.some((node) => node.readiness().length > 0)) await pause(simulation, 20);
    if (isSeparate) separateInternalTopics(cluster);
    return script({ simulation, cluster });
  };
  return simulation.run(run(), options.virtualMsMax ?? 120_000);
}

export async function readAll(
  broker: BrokerApi,
  topic: string,
  partition = 0,
  from = 0,
): Promise<string[]> {
  const values: string[] = [];
  let next = from;
  for (;;) {
    const { batches, highWatermark } = await broker.fetch({
      topic,
      partition,
      offset: next,
      bytesMin: 1,
      bytesMax: 1 << 20,
      waitMsMax: 0,
    });
    for (const bytes of batches) {
      for (const record of iterateRecords(bytes)) {
        if (record.offset < next) continue;
        values.push(new TextDecoder().decode(record.value ?? undefined));
      }
      // A transaction marker arrives as an empty batch.
      next = baseOffsetAt(bytes) + lastOffsetDeltaAt(bytes) + 1;
    }
    if (next >= highWatermark) return values;
  }
}

export async function leaderOf(
  broker: BrokerApi,
  topic: string,
  partition = 0,
): Promise<NodeId | undefined> {
  const [described] = await broker.describeTopics([topic]);
  return described?.partitions[partition]?.leader;
}
