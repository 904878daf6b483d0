/**
 * An unmodified kafkajs producer for tests in which partition leaders change or are killed. Every
 * `send` spans several partitions. The results are checked against the log: a record is allowed to
 * be missing only if its `send` was rejected.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';
import { readWhole } from '../cluster/history.ts';

/** The settings of one kafkajs producer in the test. */
export interface WriterOptions {
  readonly name: string;
  readonly isIdempotent: boolean;
  /** Records per `send`. */
  readonly records: number;
  /**
   * If true, every record specifies its partition. If false, kafkajs chooses the partitions, and
   * chooses them again on each retry.
   */
  readonly hasPartitions: boolean;
  /** The number of concurrent `send` calls. */
  readonly atOnce: number;
}

export interface WriterFigures {
  /** Records whose `send` resolved. */
  readonly sent: number;
  /** Sent records that are missing from the log. */
  readonly lost: number;
  /** Records that are in the log more than once, regardless of the result of their `send`. */
  readonly doubled: number;
  /** Records whose `send` was rejected. They may or may not be in the log. */
  readonly unknown: number;
  readonly errors: readonly string[];
}

const PACE_MS = 2;
const PROGRESS_MS_MAX = 60_000;

export class KafkajsWriter {
  readonly options: WriterOptions;
  private readonly topic: string;
  private readonly partitions: number;
  private readonly producer;
  private readonly sent = new Set<string>();
  private readonly unknown = new Set<string>();
  private readonly errors = new Set<string>();
  private running: Promise<unknown> | undefined;
  private isStopping = false;
  private sends = 0;

  constructor(
    addresses: readonly string[],
    { topic, partitions }: { readonly topic: string; readonly partitions: number },
    options: WriterOptions,
  ) {
    this.topic = topic;
    this.partitions = partitions;
    this.options = options;
    const kafka = new Kafka({
      clientId: options.name,
      brokers: [...addresses],
      logLevel: logLevel.NOTHING,
    });
    this.producer = kafka.producer({ idempotent: options.isIdempotent });
  }

  get sentCount(): number {
    return this.sent.size;
  }

  async start(): Promise<void> {
    await this.producer.connect();
    const loops = Array.from({ length: this.options.atOnce }, () => this.write());
    this.running = Promise.all(loops);
  }

  /** Waits until `sends` more calls have resolved. */
  async progress(sends: number): Promise<void> {
    const wanted = this.sent.size + sends * this.options.records;
    const deadlineMs = performance.now() + PROGRESS_MS_MAX;
    while (this.sent.size < wanted) {
      if (performance.now() > deadlineMs) {
        throw new Error(`${this.options.name} stands still: ${[...this.errors].join('; ')}`);
      }
      await sleep(PACE_MS);
    }
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
    await this.producer.disconnect();
  }

  /**
   * Compares the sent records with the topic's contents. `log` maps each record value to the number
   * of times that it appears in the topic.
   */
  figures(log: ReadonlyMap<string, number>): WriterFigures {
    const all = [...this.sent, ...this.unknown];
    return {
      sent: this.sent.size,
      lost: [...this.sent].filter((value) => !log.has(value)).length,
      doubled: all.filter((value) => (log.get(value) ?? 0) > 1).length,
      unknown: this.unknown.size,
      errors: [...this.errors],
    };
  }

  private async write(): Promise<void> {
    const { name, records, hasPartitions } = this.options;
    while (!this.isStopping) {
      const send = this.sends;
      this.sends += 1;
      const messages = Array.from({ length: records }, (_, at) => ({
        value: `${name} ${send}/${at}`,
        ...(hasPartitions ? { partition: at % this.partitions } : {}),
      }));
      let outcomeSet = this.sent;
      try {
        await this.producer.send({ topic: this.topic, messages });
      } catch (error) {
        outcomeSet = this.unknown;
        this.errors.add(String(error));
      }
      for (const { value } of messages) outcomeSet.add(value);
      await sleep(PACE_MS);
    }
  }
}

/** Counts how many times each record value occurs in the topic. */
export async function countValues(
  cluster: ClusterProcesses,
  { topic, partitions }: { readonly topic: string; readonly partitions: number },
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  for (let partition = 0; partition < partitions; partition += 1) {
    for (const value of await readWhole(cluster, { topic, partition })) {
      counts.set(value, (counts.get(value) ?? 0) + 1);
    }
  }
  return counts;
}
