/** Runs the kcat command-line tool. Each operation starts a new kcat process. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import {
  type Arguments,
  type Codec,
  type Handlers,
  type InteropClient,
  localClient,
  Unsupported,
} from './client.ts';
import { type Bytes, type InteropRecord, readCorpus, type Shown, shown } from './records.ts';

const RUN_MS_MAX = 40_000;
/**
 * The timeout for kcat's metadata requests. Its default of 5 seconds is too short on a busy
 * machine.
 */
const METADATA_SECONDS_MAX = 30;
/**
 * The delimiters that kcat uses after each record and after each key. They are chosen so that they
 * will not appear in the test data.
 */
const RECORD_END = '<|record|>';
const KEY_END = '<|key|>';
const PRINTED_NULL = Buffer.from('NULL').toString('base64');

interface Ran {
  readonly stdout: Buffer;
  readonly stderr: string;
  readonly code: number | null;
}

interface Started {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<Ran>;
}

export class Kcat {
  readonly brokers: string;

  constructor(brokers: readonly string[]) {
    this.brokers = brokers.join(',');
  }

  /** Runs kcat and resolves with its output and exit code, even if the exit code is not 0. */
  attempt(args: readonly string[], input?: Uint8Array): Promise<Ran> {
    const { child, ended } = this.start(args);
    child.stdin.end(input);
    return ended;
  }

  /** Starts kcat and leaves its standard input open, so that the caller can write to it. */
  start(args: readonly string[]): Started {
    const common = ['-b', this.brokers, '-m', String(METADATA_SECONDS_MAX)];
    const child = spawn('kcat', [...common, ...args], { timeout: RUN_MS_MAX });
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    child.stdout.on('data', (bytes: Buffer) => out.push(bytes));
    child.stderr.on('data', (bytes: Buffer) => err.push(bytes));
    child.stdin.on('error', () => undefined);
    const ended = new Promise<Ran>((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => {
        resolve({ stdout: Buffer.concat(out), stderr: String(Buffer.concat(err)), code });
      });
    });
    return { child, ended };
  }

  async run(args: readonly string[], input?: Uint8Array): Promise<Buffer> {
    const { stdout, stderr, code } = await this.attempt(args, input);
    if (code !== 0)
      throw new Error(`kcat ${args.join(' ')} exited with code ${code}: ${stderr.trim()}`);
    return stdout;
  }

  async json<T>(args: readonly string[]): Promise<T> {
    return JSON.parse(String(await this.run(args))) as T;
  }
}

export interface KcatMetadata {
  readonly brokers: readonly { id: number; name: string }[];
  readonly controllerid: number;
  readonly topics: readonly {
    topic: string;
    error?: string;
    partitions: readonly {
      partition: number;
      leader: number;
      error?: string;
      replicas: readonly { id: number }[];
      isrs: readonly { id: number }[];
    }[];
  }[];
}

/**
 * Groups consecutive records that a single kcat invocation can produce. Headers and null handling
 * are command-line options, so they must be the same for all records in a group.
 */
function runs(records: readonly InteropRecord[]): InteropRecord[][] {
  const found: InteropRecord[][] = [];
  let before = '';
  for (const record of records) {
    const { key, value, headers } = record;
    const shape = JSON.stringify([headers, key === null, value === null, key?.length === 0]);
    if (shape !== before) found.push([]);
    found.at(-1)!.push(record);
    before = shape;
  }
  return found;
}

function inputOf(records: readonly InteropRecord[]): Buffer {
  const end = Buffer.from(RECORD_END);
  const keyEnd = Buffer.from(KEY_END);
  const none = Buffer.alloc(0);
  const parts = records.flatMap(({ key, value }) => [
    ...(key === null ? [] : [key, keyEnd]),
    value ?? none,
    end,
  ]);
  return Buffer.concat(parts);
}

function produceArguments({ key, value, headers }: InteropRecord): string[] {
  return [
    ...['-D', RECORD_END],
    ...(key === null ? [] : ['-K', KEY_END]),
    // With -Z, kcat sends an empty key or value as null.
    ...(value === null || key === null ? ['-Z'] : []),
    ...headers.flatMap(([name, header]) => [
      '-H',
      header === null ? name : `${name}=${header.toString()}`,
    ]),
  ];
}

const FORMAT = '%o %T %K %S\n%k%s\n%h\n';

/**
 * Parses the output of `kcat -f FORMAT`. Keys and values are read by their printed lengths, so they
 * can contain any bytes.
 */
export function parseFormat(out: Buffer): Shown[] {
  const found: Shown[] = [];
  let at = 0;
  const line = (): Buffer => {
    const end = out.indexOf(0x0a, at);
    const bytes = out.subarray(at, end);
    at = end + 1;
    return bytes;
  };
  const take = (length: number): Bytes => {
    if (length < 0) return null;
    at += length;
    return out.subarray(at - length, at);
  };
  while (at < out.length) {
    const [offset, timestampMs, keyLength, valueLength] = String(line()).split(' ').map(Number);
    const [key, value] = [take(keyLength!), take(valueLength!)];
    at += 1;
    const headers = String(line())
      .split(',')
      .filter((text) => text !== '')
      .map((text): [string, Buffer] => {
        const equals = text.indexOf('=');
        return [text.slice(0, equals), Buffer.from(text.slice(equals + 1))];
      });
    found.push(shown(offset!, { key, value, headers, timestampMs: timestampMs! }));
  }
  return found;
}

function handlersOf(kcat: Kcat): Handlers {
  // This reads only committed records, because librdkafka defaults to `read_committed`.
  const linesToEnd = async (topic: string, format: string): Promise<string[]> => {
    const args = ['-C', '-q', '-e', '-t', topic, '-p', '0', '-o', 'beginning', '-f', `${format}\n`];
    return String(await kcat.run(args))
      .split('\n')
      .slice(0, -1);
  };
  return {
    produce: async ({ topic, codec, path, maxBytes, idempotent }) => {
      if (idempotent) throw new Unsupported('covered by the kcat-specific cases');
      const more = maxBytes === undefined ? [] : ['-X', `message.max.bytes=${maxBytes}`];
      for (const records of runs(readCorpus(path))) {
        const args = ['-P', '-t', topic, '-z', codec, ...more, ...produceArguments(records[0]!)];
        await kcat.run(args, inputOf(records));
      }
    },
    read: async ({ topics }) => {
      const found: Record<string, Shown[]> = {};
      for (const [topic, count] of Object.entries(topics)) {
        const args = ['-C', '-q', '-t', topic, '-p', '0', '-o', 'beginning', '-c', String(count)];
        found[topic] = parseFormat(await kcat.run([...args, '-f', FORMAT]));
      }
      return found;
    },
    offsets: async ({ topic }) => {
      const at = async (time: number) => offsetAt(kcat, topic, time);
      return { low: await at(-2), high: await at(-1) };
    },
    offsetForTime: ({ topic, timestamp }) => offsetAt(kcat, topic, timestamp),
    readFrom: async ({ topic, offset }) =>
      String(
        await kcat.run(['-C', '-q', '-t', topic, '-o', String(offset), '-c', '1', '-f', '%s']),
      ),
    readToEnd: async ({ topic }) => (await linesToEnd(topic, '%o')).map(Number),
    readCommitted: ({ topic }) => linesToEnd(topic, '%s'),
    beginTransaction: () => Promise.reject(new Unsupported('covered by the kcat-specific cases')),
    listTopics: async () =>
      (await kcat.json<KcatMetadata>(['-L', '-J'])).topics.map(({ topic }) => topic),
    describeTopic: async ({ topic }) => {
      const { topics } = await kcat.json<KcatMetadata>(['-L', '-J', '-t', topic]);
      return topics[0]!.partitions.map(({ leader, replicas, isrs }) => ({
        leader,
        replicas: replicas.map(({ id }) => id),
        isr: isrs.map(({ id }) => id),
      }));
    },
  };
}

/**
 * Returns the offset of the first record at or after `time`, or -1 if there is none. It is parsed
 * from kcat's output, which looks like `topic [0] offset 12`.
 */
export async function offsetAt(kcat: Kcat, topic: string, time: number): Promise<number> {
  const answer = String(await kcat.run(['-Q', '-t', `${topic}:0:${time}`]));
  const offset = /offset (-?\d+)/.exec(answer)?.[1];
  if (offset === undefined) throw new Error(`kcat -Q says ${answer.trim()}`);
  return Number(offset);
}

async function logIn({
  kafka,
  caFile,
  mechanism,
  user,
  secret,
}: Arguments<'logIn'>): Promise<string[]> {
  if (mechanism === 'OAUTHBEARER') throw new Unsupported('it cannot be given a token');
  const settings = {
    'security.protocol': 'SASL_SSL',
    'ssl.ca.location': caFile,
    'sasl.mechanism': mechanism,
    'sasl.username': user,
    'sasl.password': secret,
  };
  const options = Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
  const metadata = ['-L', '-J', '-m', '5', ...options];
  const { code, stdout, stderr } = await new Kcat([kafka]).attempt(metadata);
  if (code !== 0) throw new Error(stderr.trim());
  const { topics } = JSON.parse(String(stdout)) as KcatMetadata;
  return topics.map(({ topic }) => topic);
}

/** Creates the kcat client. Throws if kcat is not installed. */
export async function kcatClient(brokers: readonly string[]): Promise<InteropClient> {
  const kcat = new Kcat(brokers);
  const { stderr, stdout } = await kcat.attempt(['-V']);
  const text = `${String(stdout)}${stderr}`;
  const version = `${/Version ([\d.]+)/.exec(text)?.[1]}, librdkafka ${/librdkafka ([\d.]+)/.exec(text)?.[1]}`;
  const codecs: Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
  return localClient(
    {
      name: 'kcat',
      version,
      writes: codecs,
      reads: codecs,
      setsTimestamps: false,
      exceptions: [
        'records get the time at which they are sent',
        'a null header value is printed as NULL',
      ],
      visible: (record) => ({
        ...record,
        h: record.h.map(([name, header]) => [name, header ?? PRINTED_NULL]),
      }),
    },
    { ...handlersOf(kcat), logIn },
  );
}
