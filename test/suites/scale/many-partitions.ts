import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { showCount, showMegabytes, showSeconds } from './figures.ts';
import { cpuMs, residentBytes } from './memory.ts';

const TOPICS = 5;
const PARTITIONS_EACH = 1000;
const WAIT_MS_MAX = 600_000;
const SETTLE_MS = 30_000;
const IDLE_MS = 10_000;

/**
 * Measures a three-broker cluster with thousands of partitions. It reports the time to create them,
 * the idle CPU and memory use, and the recovery time after one broker is killed and after all
 * brokers are restarted.
 */
export async function showManyPartitions(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({
    settings: { 'broker.partitions.max': 2 * TOPICS * PARTITIONS_EACH },
    waitMsMax: WAIT_MS_MAX,
  });
  const time = async (what: string, work: () => Promise<unknown>): Promise<string> => {
    const startedAtMs = performance.now();
    await work();
    const took = showSeconds(performance.now() - startedAtMs);
    tell(`${what}: ${took}`);
    return took;
  };
  const made = await time('made', async () => {
    for (let i = 0; i < TOPICS; i += 1) await cluster.createTopic(`many-${i}`, PARTITIONS_EACH);
  });
  await cluster.waitHealthy();
  await sleep(SETTLE_MS);
  const idle = await idleOf(cluster);
  tell(idle);
  await cluster.kill9(2);
  const led = await time('failover to other brokers', () => cluster.waitLed());
  cluster.startBroker(2);
  const whole = await time('whole again', () => cluster.waitHealthy());
  for (const nodeId of cluster.nodeIds) await cluster.stopBroker(nodeId);
  cluster.startAll();
  const started = await time('restart of all brokers', async () => {
    await cluster.waitReady();
    await cluster.waitLed();
  });
  return [
    `${showCount(TOPICS * PARTITIONS_EACH)} partitions with three replicas on three brokers: created in ${made}; ${idle};`,
    `after a broker was killed, all partitions had leaders within ${led}, and the cluster was healthy ${whole} after that broker restarted;`,
    `after all brokers were stopped, all partitions had leaders ${started} after the restart`,
  ].join(' ');
}

/** Measures the CPU and memory use of each broker while the cluster is idle. */
async function idleOf(cluster: ClusterProcesses): Promise<string> {
  const pids = cluster.nodeIds.map((nodeId) => cluster.pidOf(nodeId)!);
  const before = pids.map(cpuMs);
  await sleep(IDLE_MS);
  const shares = pids.map((pid, i) => (((cpuMs(pid) - before[i]!) * 100) / IDLE_MS).toFixed(1));
  const memory = pids.map((pid) => showMegabytes(residentBytes(pid)));
  return `when idle, the brokers use ${shares.join(', ')} % of a core and ${memory.join(', ')}`;
}
