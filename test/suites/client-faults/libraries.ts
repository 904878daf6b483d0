/** The libraries of the matrix, and how to start the probe of each. */
import { join } from 'node:path';
import { builtGoProgram, installed, javaClassPath } from '../interop/clients.ts';
import { PYTHON_PACKAGES } from '../interop/install.ts';

export interface Library {
  readonly name: string;
  readonly usesWebSocket?: true;
  /** By default, its producers ask the broker to create a missing topic. */
  readonly createsTopics?: true;
  /** Its probe names a record by its offset, and not by its value. */
  readonly reportsOffsets?: true;
  readonly lacksTransactions?: true;
  /** Rejects if the library is not installed. */
  readonly command: () => Promise<string[]>;
}

const inFolder = (name: string): string => join(import.meta.dirname, name);
const node = (name: string) => [process.execPath, inFolder(name)];
const python = (name: string) => [
  'env',
  `PYTHONPATH=${installed(PYTHON_PACKAGES)}`,
  'python3',
  '-B',
  inFolder(name),
];
const likeKafkajs = (name: string): Library => ({
  name,
  command: async () => [...node('kafkajs-probe.ts'), name],
});
const platformatic = (name: string, ...flags: string[]): Library => ({
  name,
  command: async () => [...node('platformatic-probe.ts'), ...flags],
});

export const LIBRARIES: readonly Library[] = [
  { ...likeKafkajs('flotilla'), usesWebSocket: true },
  { ...likeKafkajs('kafkajs'), createsTopics: true },
  { ...likeKafkajs('kafkajs-websocket'), usesWebSocket: true },
  {
    name: 'kcat',
    reportsOffsets: true,
    createsTopics: true,
    command: async () => [...node('kcat-probe.ts'), installed('/usr/bin/kcat')],
  },
  {
    name: 'librdkafka',
    createsTopics: true,
    command: async () => python('librdkafka_probe.py'),
  },
  {
    name: 'java',
    createsTopics: true,
    command: async () => [
      ...['java', '-XX:TieredStopAtLevel=1', '-cp', javaClassPath()],
      inFolder('JavaProbe.java'),
    ],
  },
  { name: 'franz-go', command: async () => [await builtGoProgram('franz-probe')] },
  platformatic('platformatic'),
  platformatic('platformatic-tuned', '--tuned'),
  {
    name: 'sarama',
    createsTopics: true,
    command: async () => [await builtGoProgram('sarama-probe')],
  },
  {
    name: 'kafka-go',
    lacksTransactions: true,
    command: async () => [await builtGoProgram('kafka-go-probe')],
  },
  { name: 'aiokafka', createsTopics: true, command: async () => python('aiokafka_probe.py') },
];
