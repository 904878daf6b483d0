/** The client libraries that the rows run with. All have their default settings. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import kafkajs from 'kafkajs';
import type * as Flotilla from '../../../src/client/index.ts';
import { CliError } from '../../../src/cli/cli-error.ts';

export const RECORD_BYTES = 1000;
export const VALUE = 'x'.repeat(RECORD_BYTES);
/** The client's burst is in calls of a megabyte, and stays within its default buffer. */
const BURST = { callRecords: 1000, calls: 20 };

export interface Writer {
  write(topic: string, partition: number): Promise<unknown>;
  close(): Promise<unknown>;
}

export interface Clients {
  readonly name: string;
  /** Has a connection of its own. */
  writer(): Promise<Writer>;
  /** Sends keyed records as fast as possible, and resolves when all are acknowledged. */
  burst(topic: string, records: number): Promise<unknown>;
  readonly flotilla?: () => Flotilla.Kafka;
}

/** `flotilla/client` of the build whose command is `main`. */
export function nodeClients(name: string, main: string, urls: string[]): Clients {
  const load = createRequire(join(resolve(main), '../../../package.json'));
  const { Kafka, logLevel } = load('flotilla/client') as typeof Flotilla;
  const flotilla = (): Flotilla.Kafka => new Kafka({ brokers: urls, logLevel: logLevel.WARN });
  return {
    name,
    flotilla,
    writer: () => writerOf(flotilla().producer()),
    async burst(topic, records) {
      const producer = flotilla().producer();
      await producer.connect();
      let sent = 0;
      const sendAll = async (): Promise<void> => {
        for (;;) {
          const length = Math.min(BURST.callRecords, records - sent);
          if (length === 0) return;
          const messages = Array.from({ length }, () => ({ key: `${sent++}`, value: VALUE }));
          await producer.send({ topic, messages });
        }
      };
      try {
        await Promise.all(Array.from({ length: BURST.calls }, sendAll));
      } finally {
        await producer.disconnect();
      }
    },
  };
}

/** kcat sends the burst, and kafkajs the single records. */
export function kafkaClients(name: string, servers: string): Clients {
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;
  return {
    name,
    writer: () => writerOf(kafkaOf(servers).producer({ createPartitioner })),
    async burst(topic, records) {
      const kcat = spawn('kcat', ['-P', '-K:', '-b', servers, '-t', topic], {
        stdio: ['pipe', 'ignore', 'inherit'],
      });
      const exited = once(kcat, 'exit');
      const lines = Array.from({ length: records }, (_, key) => `${key}:${VALUE}\n`);
      await pipeline(Readable.from(lines), kcat.stdin);
      if ((await exited)[0] !== 0) throw new CliError('kcat did not deliver every record.');
    },
  };
}

export function kafkaOf(servers: string): kafkajs.Kafka {
  const { Kafka, logLevel } = kafkajs;
  return new Kafka({ brokers: servers.split(','), logLevel: logLevel.NOTHING });
}

interface Producer {
  connect(): Promise<void>;
  send(call: { topic: string; messages: { partition: number; value: string }[] }): Promise<unknown>;
  disconnect(): Promise<void>;
}

async function writerOf(producer: Producer): Promise<Writer> {
  await producer.connect();
  return {
    write: (topic, partition) => producer.send({ topic, messages: [{ partition, value: VALUE }] }),
    close: () => producer.disconnect(),
  };
}
