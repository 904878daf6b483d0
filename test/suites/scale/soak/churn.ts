/** The soak test's short-lived clients, groups and topics, and its bursts of load. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from '../../../../src/client/index.ts';
import type { ClusterProcesses } from '../../../support/cluster-processes.ts';

export const CHURN_TOPIC = 'churn';
export const BURST_TOPIC = 'burst';
const PRODUCER_PAUSE_MS = 500;
const TOPIC_PAUSE_MS = 2000;
/** Longer than any fault, and shorter than the retention. */
const DELIVERY_MS_MAX = 60_000;
const BURST = { producers: 8, messages: 16, value: Buffer.alloc(16 * 1024, 'x') };

export class Churn {
  readonly counts = { producers: 0, topics: 0, errors: 0 };
  readonly violations: string[] = [];
  private readonly cluster: ClusterProcesses;
  private readonly brokers: string[];
  private readonly loops: Promise<void>[];
  private isStopped = false;

  constructor(cluster: ClusterProcesses, tell: (line: string) => void) {
    this.cluster = cluster;
    this.brokers = cluster.urls;
    const repeat = async (pauseMs: number, step: (round: number) => Promise<void>) => {
      for (let round = 0; !this.isStopped; round += 1) {
        // A call may fail during a fault. That is no violation, because nothing was acknowledged.
        await step(round).catch((error: unknown) => {
          this.counts.errors += 1;
          tell(`a short-lived client failed: ${String(error).split('\n', 1)[0]}`);
        });
        await sleep(pauseMs);
      }
    };
    this.loops = [
      repeat(PRODUCER_PAUSE_MS, () => this.produceOnce(CHURN_TOPIC)),
      repeat(TOPIC_PAUSE_MS, (round) => this.useTopicOnce(`short-${round}`)),
    ];
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.loops);
  }

  /** Writes as fast as the brokers allow until `end` resolves. */
  async burst(end: Promise<void>): Promise<void> {
    const over = new AbortController();
    const messages = Array.from({ length: BURST.messages }, () => ({ value: BURST.value }));
    const write = async (): Promise<void> => {
      const producer = this.newClient().producer();
      try {
        await producer.connect();
        while (!over.signal.aborted) await producer.send({ topic: BURST_TOPIC, messages });
      } finally {
        await producer.disconnect();
      }
    };
    const writers = Array.from({ length: BURST.producers }, write);
    await Promise.all([end.finally(() => over.abort()), ...writers]);
  }

  private newClient(): Kafka {
    return new Kafka({ brokers: this.brokers, logLevel: logLevel.NOTHING });
  }

  private async produceOnce(topic: string): Promise<void> {
    const producer = this.newClient().producer();
    try {
      await producer.connect();
      await producer.send({ topic, messages: [{ value: topic }] });
      this.counts.producers += 1;
    } finally {
      await producer.disconnect();
    }
  }

  /** Creates a topic, writes a record, reads it with a new group, and deletes the topic. */
  private async useTopicOnce(topic: string): Promise<void> {
    const admin = this.newClient().admin();
    const consumer = this.newClient().consumer({ groupId: topic });
    try {
      await admin.connect();
      await admin.createTopics({ topics: [{ topic, numPartitions: 2, replicationFactor: 3 }] });
      await this.produceOnce(topic);
      const delivery = { isDone: false };
      await consumer.connect();
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      await consumer.run({ eachMessage: async () => void (delivery.isDone = true) });
      const deadlineMs = performance.now() + DELIVERY_MS_MAX;
      while (!delivery.isDone && performance.now() < deadlineMs) await sleep(100);
      if (delivery.isDone) this.counts.topics += 1;
      else this.violations.push(`the acknowledged record of ${topic} was not delivered`);
    } finally {
      await consumer.disconnect();
      // A topic that stayed would look like a leak.
      await this.cluster.until(`${topic} is deleted`, async () => {
        if (!(await admin.listTopics()).includes(topic)) return true;
        await admin.deleteTopics({ topics: [topic] });
        return true;
      });
      await admin.disconnect();
    }
  }
}
