/** A Kafka producer that writes numbered records and remembers which ones were acknowledged. */
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type KafkaConfig } from 'kafkajs';

const { Kafka, logLevel, Partitioners } = kafkajs;
const PAUSE_MS = 100;
const RECORDS_PER_REQUEST = 6;

/** Shared by all loads, so that a later one cannot hide the loss of an earlier record. */
let next = 0;

export class Load {
  readonly acknowledged: string[];
  private isStopped = false;
  private readonly done: Promise<void>;

  constructor(topic: string, config: KafkaConfig, acknowledged: string[] = []) {
    this.acknowledged = acknowledged;
    const timeouts = { connectionTimeout: 3000, requestTimeout: 10_000, retry: { retries: 2 } };
    this.done = this.produce(topic, { ...config, ...timeouts, logLevel: logLevel.NOTHING });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.done;
  }

  private async produce(topic: string, config: KafkaConfig): Promise<void> {
    while (!this.isStopped) {
      const createPartitioner = Partitioners.DefaultPartitioner;
      const producer = new Kafka(config).producer({ createPartitioner });
      try {
        await producer.connect();
        while (!this.isStopped) {
          const values = Array.from({ length: RECORDS_PER_REQUEST }, () => `record-${next++}`);
          await producer.send({ topic, acks: -1, messages: values.map((value) => ({ value })) });
          this.acknowledged.push(...values);
          await sleep(PAUSE_MS);
        }
      } catch {
        // These records may or may not have been written, so nothing is expected of them.
        await sleep(1000);
      }
      await producer.disconnect().catch(() => undefined);
    }
  }
}
