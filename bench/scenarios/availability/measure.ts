/** Takes one system through the faults, while a probe writes and reads. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { CliError } from '../../../src/cli/cli-error.ts';
import type { BrokerNetwork } from '../../../test/support/broker-network.ts';
import type { JavaClient } from '../../compare/java-client.ts';
import type { ClientOptions } from '../../compare/rows.ts';
import { NODE_IDS, type Brokers } from './brokers.ts';
import type { Fault } from './faults.ts';
import { keyOf, PROBE, type Gap, type Window } from './history.ts';
import { Probe } from './probe.ts';
import { sustainableRate } from './sustainable-rate.ts';

/** The sustained load and the overload have the same producers, and differ only in their rate. */
const LOAD = { topic: 'load', partitions: 12, recordBytes: 1024, producers: 20, rateEach: 0 };
const OVERLOAD_FACTOR = 5;
/** Small batches warm up the same code, without leaving gigabytes for the kernel to write back. */
const WARM_UP_LOAD = { producers: 4, recordBytes: 100, 'batch.size': 2048 };
const SUSTAINED_SECONDS = 10;
const QUIET_SECONDS = 2;
const START_MS_MAX = 60_000;
const RECOVERY_MS_MAX = 30_000;

export interface MeasureOptions {
  readonly directory: string;
  readonly network: BrokerNetwork;
  readonly faults: readonly Fault[];
  /** Multiplies the duration of the warm-up and of each fault. */
  readonly scale: number;
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
}

export interface FaultResult {
  readonly name: string;
  readonly acknowledgements: Gap;
  readonly deliveries: Gap;
  /** Sends that the client reported as failed. */
  readonly failed: number;
  readonly delayedSyncs: number;
}

export interface SystemResult {
  readonly faults: readonly FaultResult[];
  readonly sustainedPerSecond: number;
  /** The records per second that were acknowledged on the overloaded topic. */
  readonly overloadedPerSecond: number | undefined;
  readonly acknowledged: number;
  /** The probe's acknowledged records that are not in the log at the end. */
  readonly lost: number;
}

export async function measure(
  brokers: Brokers,
  { probeCommand, warmUpSeconds }: { probeCommand: readonly string[]; warmUpSeconds: number },
  java: JavaClient,
  { directory, network, faults, scale, signal, log }: MeasureOptions,
): Promise<SystemResult> {
  const send = (command: string, options: ClientOptions = {}): Promise<Record<string, number>> =>
    java.send(command, { servers: brokers.servers, ...options });
  const wait = (seconds: number): Promise<void> => sleep(seconds * 1000, undefined, { signal });
  const load = async (seconds: number, more: ClientOptions = {}): Promise<number> => {
    const measureMs = Math.ceil(seconds * scale * 1000);
    return (await send('paced', { ...LOAD, measureMs, ...more }))['recordsPerSecond']!;
  };
  const waitInSync = async (): Promise<void> =>
    void (await send('in-sync', { timeoutMs: START_MS_MAX }));
  const delayedSyncs = (): number =>
    NODE_IDS.reduce((sum, nodeId) => sum + brokers.disk(nodeId).delayedSyncs(), 0);

  await send('create', PROBE);
  await send('create', LOAD);
  using probe = new Probe(probeCommand);
  const { history } = probe;
  if (!(await probe.catchUp(START_MS_MAX))) throw new CliError('The probe did not start.');
  await load(warmUpSeconds, WARM_UP_LOAD);
  const sustainedPerSecond = await sustainableRate(async () => {
    const perSecond = await load(SUSTAINED_SECONDS);
    log(`full load: ${Math.round(perSecond)} records/s`);
    // Otherwise the kernel would write Kafka's records back during a later run or a fault.
    await promisify(execFile)('sync', ['--file-system', directory]);
    return perSecond;
  });
  log(`warm; the sustainable load is ${Math.round(sustainedPerSecond)} records/s`);

  let overloadedPerSecond: number | undefined;
  const results: FaultResult[] = [];
  for (const fault of faults) {
    await waitInSync();
    const { controller } = await send('balance', { timeoutMs: START_MS_MAX });
    await probe.catchUp(RECOVERY_MS_MAX);
    await wait(QUIET_SECONDS);
    const { seconds = 0 } = fault;
    const syncsBefore = delayedSyncs();
    const startMs = Date.now();
    await fault.run({
      brokers,
      network,
      victim: NODE_IDS.find((nodeId) => nodeId !== controller)!,
      restarted: NODE_IDS,
      hold: () => wait(seconds * scale),
      overload: async () => {
        const rateEach = Math.ceil((OVERLOAD_FACTOR * sustainedPerSecond) / LOAD.producers);
        overloadedPerSecond = await load(seconds, { rateEach });
      },
      waitInSync,
    });
    await waitInSync();
    await probe.catchUp(RECOVERY_MS_MAX);
    const window: Window = { startMs, endMs: Date.now() };
    // Let the probe's last lines of the window arrive.
    await wait(0.5);
    // This throws if a broker has crashed.
    for (const nodeId of NODE_IDS) brokers.pid(nodeId);
    const result = {
      name: fault.name,
      acknowledgements: history.longestGap('acknowledged', window),
      deliveries: history.longestGap('delivered', window),
      failed: history.within('failed', window).length,
      delayedSyncs: delayedSyncs() - syncsBefore,
    };
    results.push(result);
    log(
      `${fault.name}: longest gap ${result.acknowledgements.ms} ms in acknowledgements, ${result.deliveries.ms} ms in deliveries`,
    );
  }

  const acknowledged = history.within('acknowledged', { startMs: 0, endMs: Infinity });
  const path = join(directory, 'stored.txt');
  await send('dump', { ...PROBE, path: encodeURIComponent(path) });
  const stored = new Set(readFileSync(path, 'utf8').match(/^\d+ \d+/gm));
  return {
    faults: results,
    sustainedPerSecond,
    overloadedPerSecond,
    acknowledged: acknowledged.length,
    lost: acknowledged.filter((event) => !stored.has(keyOf(event))).length,
  };
}
