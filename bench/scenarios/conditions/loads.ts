/** What a program does with the topic `main`, with default options. */
import type { Kafka } from '../../../src/client/node/kafka.ts';
import { RdkafkaProducer } from './rdkafka-producer.ts';
import type { Testbed } from './testbed.ts';

export interface Message {
  readonly key?: string;
  /** `n` numbers the messages of a load. Those of one key are sent in that order. */
  readonly value: { readonly n: number; readonly pad: string };
}

export interface Run {
  readonly testbed: Testbed;
  /** The program's client, which the sibling shares. */
  readonly kafka: Kafka;
  /** Makes the calls `gapMs` apart, without waiting for one to end, and resolves when all have. */
  readonly call: (
    calls: readonly Message[][],
    send: (messages: Message[]) => Promise<unknown>,
    gapMs?: number,
  ) => Promise<void>;
  readonly handle: (record: { readonly key: unknown; readonly value: unknown }) => void;
}

export interface Load {
  readonly partitions: number;
  readonly configs?: Readonly<Record<string, string>>;
  /** What the topic holds at the start. The load ends once it has handled all of it. */
  readonly backlog?: () => Message[];
  /** Runs before anything is measured. */
  readonly before?: (testbed: Testbed) => Promise<unknown>;
  readonly run: (run: Run) => Promise<unknown>;
  /** The client may repeat records after an outage. */
  readonly isAtLeastOnce?: true;
  /** The conditions under which it runs, if not all. */
  readonly under?: RegExp;
}

/** With as many keys as messages, no order is expected. */
const messages = (count: number, bytes: number, keys = 48): Message[] =>
  Array.from({ length: count }, (_, n) => ({
    key: `k${n % keys}`,
    value: { n, pad: 'x'.repeat(bytes) },
  }));
const singles = (...size: Parameters<typeof messages>): Message[][] =>
  messages(...size).map((message) => [message]);

const sending =
  (calls: () => Message[][], gapMs?: number): Load['run'] =>
  ({ kafka, call }) => {
    const main = kafka.topic('main');
    return call(calls(), (some) => main.send(some), gapMs);
  };

/** Each key has a producer of its own, which closes once it has nothing to deliver. */
function viaRdkafka(testbed: Testbed): (messages: Message[]) => Promise<void> {
  const producers = new Map<unknown, RdkafkaProducer>();
  return ([message]) => {
    const producer = producers.get(message!.key) ?? new RdkafkaProducer(testbed, 'main');
    producers.set(message!.key, producer);
    return producer.send(message!.key!, JSON.stringify(message!.value));
  };
}

const TEN_TOPICS = Array.from({ length: 10 }, (_, at) => `topic-${at}`);

/** The calls that are timed are the small ones of another client with the same quota. */
const toTenTopics = (count: number, bytes: number, under: RegExp): Load => ({
  partitions: 3,
  under,
  before: (testbed) => Promise.all(TEN_TOPICS.map((name) => testbed.createTopic(name, 3))),
  run: ({ testbed, kafka, call }) => {
    const busy = TEN_TOPICS.map(async (name) => {
      for (const message of messages(count, bytes)) await kafka.topic(name).send(message);
    });
    const main = testbed.kafka('load').topic('main');
    return Promise.all([...busy, call(singles(5, 100), (some) => main.send(some), 3000)]);
  },
});

export const LOADS: Readonly<Record<string, Load>> = {
  'array to 12': { partitions: 12, run: sending(() => [messages(600, 10_000)]) },
  'large to 1': { partitions: 1, run: sending(() => singles(24, 900_000)) },
  steady: { partitions: 3, run: sending(() => singles(300, 200), 20) },
  'occasional medium': {
    partitions: 3,
    under: /healthy|ms a|logins|proxy/,
    run: sending(() => singles(3, 50_000), 10_000),
  },
  'medium to 10 topics': toTenTopics(30, 40_000, /healthy/),
  'large to 10 topics': toTenTopics(1, 900_000, /quota/),
  // Broker 3 returns 60 MB behind, on 100 Mbit/s.
  'catch-up': {
    partitions: 1,
    under: /healthy|reset/,
    before: async (testbed) => {
      await testbed.createTopic('behind', 6);
      for (const partition of [1, 2, 4, 5]) await testbed.transfer('behind', partition, 1);
      await testbed.transfer('quiet', 2, 1);
      await testbed.stop(3);
      const behind = testbed.kafka('other').topic('behind');
      for (const { value } of messages(120, 500_000)) {
        await behind.send({ partition: value.n % 6, value });
      }
      for (const link of testbed.peerLinks) link.bytesPerSecondMax = 12.5e6;
    },
    run: ({ testbed }) => testbed.restart(3).then(() => testbed.untilCaughtUp('behind', 3)),
  },
  keyless: {
    partitions: 3,
    under: /healthy|down|dead|staggered/,
    run: sending(() => messages(100, 200).map(({ value }) => [{ value }]), 50),
  },
  'one bad record': {
    partitions: 1,
    configs: { 'cleanup.policy': 'compact' },
    run: ({ kafka, call }) => {
      const calls = singles(20, 100).with(10, [{ value: { n: 10, pad: '' } }]);
      return call(calls, (some) => kafka.topic('main').send(some));
    },
  },
  'short-lived clients': {
    partitions: 3,
    run: ({ testbed, call }) => {
      const job = async (some: Message[]): Promise<void> => {
        const kafka = testbed.kafka('load');
        try {
          await kafka.topic('main').send(some);
        } finally {
          await kafka.close();
        }
      };
      return call(singles(40, 200_000), job, 50);
    },
  },
  group: {
    partitions: 12,
    backlog: () => messages(600, 10_000),
    isAtLeastOnce: true,
    // `run` resolves only once every partition has a start offset, which takes a leader.
    run: async ({ kafka, handle }) =>
      void kafka.topic('main').consumer({ groupId: 'g', fromBeginning: true }).run(handle),
  },
  'queue worker': {
    partitions: 3,
    backlog: () => messages(600, 2000, 600),
    isAtLeastOnce: true,
    run: ({ testbed, kafka, handle }) =>
      kafka
        .topic('main')
        .worker({ groupId: 'g', concurrency: 10 })
        .run((job) => testbed.sleep(20).then(() => handle(job))),
  },
  'rdkafka steady': {
    partitions: 1,
    isAtLeastOnce: true,
    run: ({ testbed, call }) => call(singles(150, 200, 1), viaRdkafka(testbed), 100),
  },
  // A burst, and then 60 % of the quota.
  'rdkafka jobs': {
    partitions: 1,
    isAtLeastOnce: true,
    under: /healthy|quota|disks|MB|transfer|killed/,
    run: ({ testbed, call }) => {
      const [jobs, send] = [singles(31, 900_000), viaRdkafka(testbed)];
      return Promise.all([call(jobs.slice(0, 25), send), call(jobs.slice(25), send, 7500)]);
    },
  },
  // More than the slow disks take in a request's timeout.
  'rdkafka flood': {
    partitions: 1,
    isAtLeastOnce: true,
    under: /disks/,
    run: ({ testbed, call }) => call(singles(210, 900_000, 14), viaRdkafka(testbed)),
  },
};
