/**
 * Checks Flink's exactly-once sink. A job copies numbers while they are being written. A broker is
 * killed, and then the job, which is restored from its last checkpoint. A read_committed consumer
 * must find each number once.
 */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Kafka } from '../../../src/client/index.ts';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { FLINK_CLASS_PATH } from './install.ts';
import { Program } from '../../support/program.ts';
import { javaOptions } from './program.ts';

const JOB = fileURLToPath(new URL('flink/Copy.java', import.meta.url));
const PARTITIONS = [0, 1, 2];
const RECORDS_PER_SEND = 30;

/** `naming` is the sink's TransactionNamingStrategy. */
export async function showFlink(
  cluster: ClusterProcesses,
  naming: 'INCREMENTING' | 'POOLING',
): Promise<string> {
  for (const topic of ['numbers', 'copies']) await cluster.createTopic(topic, PARTITIONS.length);
  const checkpoints = join(cluster.directory, 'checkpoints');
  const start = (...checkpoint: string[]): Program => {
    const args = [JOB, cluster.kafkaAddresses.join(','), checkpoints, naming, ...checkpoint];
    const options = [...javaOptions(FLINK_CLASS_PATH), '-Xmx512m', '-XX:MaxMetaspaceSize=256m'];
    return new Program(['java', ...options, ...args], join(cluster.directory, 'flink.log'));
  };
  const copies = async (): Promise<string[]> => {
    const read = (partition: number) => cluster.ask((client) => committedCopies(client, partition));
    return (await Promise.all(PARTITIONS.map(read))).flat();
  };
  await using numbers = await Numbers.start(cluster);
  const catchUp = async (job: Program): Promise<void> => {
    const wanted = numbers.written + (numbers.isStopped ? 0 : RECORDS_PER_SEND);
    await cluster.until(`${wanted} numbers are copied`, async () => {
      return !job.isRunning || new Set(await copies()).size >= wanted;
    });
    if (!job.isRunning) throw new Error(`the job has exited: ${job.lastWords}`);
  };
  await using first = start();
  await catchUp(first);
  const killed = await cluster.leaderOf({ topic: 'copies', partition: 0 });
  await cluster.kill9(killed);
  await catchUp(first);
  await cluster.restart(killed);
  await catchUp(first);
  await first.kill();
  await using restored = start(lastCheckpoint(checkpoints));
  await catchUp(restored);
  await numbers.stop();
  await catchUp(restored);
  const { length } = await copies();
  if (length !== numbers.written) throw new Error(`${length} copies of ${numbers.written} numbers`);
  return `${length} numbers were copied once each with ${naming} transaction names, across a killed broker and a restored job`;
}

async function committedCopies(client: BrokerApi, partition: number): Promise<string[]> {
  const values: string[] = [];
  const limits = { bytesMin: 0, bytesMax: 1 << 20, waitMsMax: 0 };
  for (let offset = 0; ;) {
    const { batches } = await client.fetch({ topic: 'copies', partition, offset, ...limits });
    if (batches.length === 0) return values;
    for (const batch of batches) {
      for (const { value } of iterateRecords(batch))
        values.push(new TextDecoder().decode(value ?? undefined));
      offset = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
    }
  }
}

/** A checkpoint is complete once its directory, `JOB/chk-N`, has the file `_metadata`. */
function lastCheckpoint(directory: string): string {
  const numberOf = (path: string): number => Number(/chk-(\d+)/.exec(path)![1]);
  const complete = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('/_metadata'))
    .toSorted((a, b) => numberOf(a) - numberOf(b));
  return join(directory, dirname(complete.at(-1)!));
}

/** Keeps writing consecutive numbers, each exactly once. */
class Numbers implements AsyncDisposable {
  written = 0;
  isStopped = false;
  private done = Promise.resolve();

  static async start(cluster: ClusterProcesses): Promise<Numbers> {
    const kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const producer = kafka.producer();
    await producer.connect();
    const numbers = new Numbers();
    const write = async (): Promise<void> => {
      for (; !numbers.isStopped; await sleep(50)) {
        const messages = Array.from({ length: RECORDS_PER_SEND }, (_, at) => ({
          partition: at % PARTITIONS.length,
          value: String(numbers.written + at),
        }));
        await producer.send({ topic: 'numbers', messages });
        numbers.written += RECORDS_PER_SEND;
      }
      await producer.disconnect();
    };
    numbers.done = write();
    // `stop` reports the failure.
    numbers.done.catch(() => undefined);
    return numbers;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.done;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
