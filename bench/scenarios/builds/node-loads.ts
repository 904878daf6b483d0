/** Runs the loads of the Node comparison on one cluster, with the client of that cluster's build. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import type { Job } from '../../compare/node/driver.ts';
import { LoadProcess } from '../../compare/node/load-process.ts';
import type { NodeFigures } from '../../compare/node/plan.ts';
import { CpuSnapshot } from '../../compare/processes.ts';
import { totalOf } from '../../support/broker-metrics.ts';

export interface NodeJob extends Pick<Job, 'command' | 'value'> {
  /** Each round gets a topic of its own, so it includes what a young log costs. */
  readonly isTopicNew?: true;
}

export class NodeLoads implements Disposable {
  private readonly cluster: ClusterProcesses;
  private readonly from: string;
  private readonly client = new LoadProcess([]);
  private readonly topics = new Set<string>();

  constructor(cluster: ClusterProcesses, main: string) {
    this.cluster = cluster;
    this.from = join(resolve(main), '../../../package.json');
  }

  async measure(
    job: NodeJob,
    partitions: number,
    seconds: number,
  ): Promise<Record<string, number>> {
    const { cluster } = this;
    const topic = await this.topicFor(job, partitions);
    const pids = cluster.nodeIds.map((id) => cluster.pidOf(id)!);
    const batchesSoFar = (): Promise<number> =>
      totalOf(cluster, 'flotilla_log_appended_batches_total');
    const batchesBefore = await batchesSoFar();
    const callsBefore = systemCalls(pids);
    const beforeMs = new CpuSnapshot().of(pids);
    const figures = await this.run(job, topic, seconds);
    const brokersMs = new CpuSnapshot().of(pids) - beforeMs;
    const calls = systemCalls(pids) - callsBefore;
    const batches = (await batchesSoFar()) - batchesBefore;
    if (job.isTopicNew) await cluster.ask((client) => client.deleteTopic(topic));
    const { records = 0, recordsPerSecond, p50Ms = 0, p99Ms = 0, clientMicros = 0 } = figures;
    if (recordsPerSecond === undefined) return { 'p50 us': p50Ms * 1000, 'p99 us': p99Ms * 1000 };
    const brokersBytes = await totalOf(cluster, 'process_resident_memory_bytes');
    return {
      'records/s': recordsPerSecond,
      ...(job.command === 'single' && { 'records per batch': records / batches }),
      'client CPU us per record': clientMicros,
      'broker CPU us per record': (brokersMs * 1000) / records,
      'broker reads and writes per 1,000 records': (1000 * calls) / records,
      'client resident MB': figures.clientBytes! / 1e6,
      'resident MB per broker': brokersBytes / pids.length / 1e6,
    };
  }

  [Symbol.dispose](): void {
    this.client[Symbol.dispose]();
  }

  /** Most loads keep their topic, so that no round measures the start of new partitions. */
  private async topicFor({ command, isTopicNew }: NodeJob, partitions: number): Promise<string> {
    const topic = `${command}-${partitions}${isTopicNew ? `-${this.topics.size}` : ''}`;
    if (this.topics.has(topic)) return topic;
    this.topics.add(topic);
    await this.cluster.createTopic(topic, partitions);
    if (command === 'consume') await this.run({ command: 'fill' }, topic, 0);
    return topic;
  }

  private run(job: NodeJob, topic: string, seconds: number): Promise<NodeFigures> {
    const { from, cluster } = this;
    const measureMs = Math.round(seconds * 1000);
    return this.client.run({
      ...job,
      library: 'flotilla',
      from,
      servers: cluster.urls,
      topic,
      measureMs,
    });
  }
}

/** The read and write system calls so far. They vary less than CPU time on a shared machine. */
function systemCalls(pids: readonly number[]): number {
  return pids
    .flatMap((pid) => [...readFileSync(`/proc/${pid}/io`, 'utf8').matchAll(/^sysc[rw]: (\d+)/gm)])
    .reduce((sum, [, count]) => sum + Number(count), 0);
}
