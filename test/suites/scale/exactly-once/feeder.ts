/** Writes a steady trickle of records to every partition of a topic, until it is stopped. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '../../../../src/client/index.ts';
import type { ClusterProcesses } from '../../../support/cluster-processes.ts';

export const PARTITIONS = 3;
const PAUSE_MS = 50;

export class Feeder implements AsyncDisposable {
  private readonly feeding: Promise<void>;
  private isStopped = false;

  /** `valueOf(n)` returns the value of the n-th record, counting from 0. */
  constructor(cluster: ClusterProcesses, topic: string, valueOf: (n: number) => string) {
    this.feeding = this.feed(cluster.urls, topic, valueOf);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.feeding;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  private async feed(brokers: string[], topic: string, valueOf: (n: number) => string) {
    const producer = new Kafka({ brokers, logLevel: 0 }).producer();
    await producer.connect();
    for (let n = 0; !this.isStopped; n += PARTITIONS) {
      const messages = Array.from({ length: PARTITIONS }, (_, partition) => {
        return { partition, value: valueOf(n + partition) };
      });
      // Ignore a failed send. The checks compare the output with what is actually in the input
      // topic.
      await producer.send({ topic, messages }).catch(() => undefined);
      await sleep(PAUSE_MS);
    }
    await producer.disconnect();
  }
}
