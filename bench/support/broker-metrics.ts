/** Reads the Prometheus metrics of the brokers under test. */
import type { ClusterProcesses } from '../../test/support/cluster-processes.ts';

/** Scrapes the broker once, and returns a function that looks up the first sample of a metric. */
export async function metricsOf(
  cluster: ClusterProcesses,
  nodeId: number,
): Promise<(name: string, ifAbsent?: number) => number> {
  const { httpPort } = cluster.place(nodeId);
  const text = await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text();
  return (name, ifAbsent) => {
    const value = new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'm').exec(text)?.[1] ?? ifAbsent;
    if (value === undefined) throw new Error(`Broker ${nodeId} does not report ${name}.`);
    return Number(value);
  };
}

/** The sum of a metric over all brokers. */
export async function totalOf(cluster: ClusterProcesses, name: string): Promise<number> {
  const metrics = await Promise.all(cluster.nodeIds.map((id) => metricsOf(cluster, id)));
  return metrics.reduce((sum, metric) => sum + metric(name), 0);
}

export function cpuSecondsOf(cluster: ClusterProcesses): Promise<number> {
  return totalOf(cluster, 'process_cpu_seconds_total');
}
