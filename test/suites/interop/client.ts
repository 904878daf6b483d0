/**
 * The interface through which the interop tests drive every Kafka client library. Each client has a
 * name, declares the features that it supports, and implements a shared set of operations.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SaslMechanism } from '../../../src/model/sasl-mechanism.ts';
import { ROOT } from '../../support/built-command.ts';
import type { InteropRecord, Shown } from './records.ts';

export const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
export type Codec = (typeof CODECS)[number];

export interface PartitionShown {
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/**
 * The consumer group protocol to use. Tests pass it only to clients that support both protocols.
 */
type GroupProtocol = 'classic' | 'consumer';

/**
 * Maps each operation to its `[arguments, result]`. An operation that names no partition uses
 * partition 0.
 */
export interface Operations {
  /**
   * Produces all records in the file at `path` with acks=all. Each record goes to partition 0, or
   * to the partition that its key maps to.
   */
  produce: [
    {
      topic: string;
      codec: Codec;
      path: string;
      /**
       * Raises the client's request size limit to this value. Set it if the records are too large
       * for the default.
       */
      maxBytes?: number;
      idempotent?: boolean;
      /**
       * Only for kafka-python: its `api_version` option, which sets the broker version that the
       * client assumes.
       */
      apiVersion?: readonly number[];
    },
    unknown,
  ];
  /** One idempotent producer, which stays open between calls, writes these values to partition 0, one by one. */
  keepProducing: [{ topic: string; values: readonly string[] }, unknown];
  /**
   * Reads partition 0 of each topic from the beginning. `topics` maps each topic name to the number
   * of records to read.
   */
  read: [
    { topics: Record<string, number>; maxBytes?: number; apiVersion?: readonly number[] },
    Record<string, Shown[]>,
  ];
  createTopic: [
    { topic: string; partitions: number; replicas: number; configs: Record<string, string> },
    unknown,
  ];
  listTopics: [Record<string, never>, string[]];
  /** Logs in over TLS with a password or a token, and returns the topics that the user can see. */
  logIn: [
    {
      kafka: string;
      webSocket: string;
      caFile: string;
      mechanism: SaslMechanism;
      user: string;
      secret: string;
    },
    string[],
  ];
  /** Returns the topic's partitions, sorted by partition number. */
  describeTopic: [{ topic: string }, PartitionShown[]];
  describeConfigs: [{ topic: string }, Record<string, string | null>];
  alterConfig: [{ topic: string; name: string; value: string }, unknown];
  createPartitions: [{ topic: string; count: number }, unknown];
  deleteTopic: [{ topic: string }, unknown];
  /**
   * Joins the group, then consumes and commits `count` records. It starts at the group's committed
   * offsets, or at the beginning if there are none.
   */
  consumeGroup: [
    { topic: string; group: string; count: number; protocol?: GroupProtocol },
    string[],
  ];
  /**
   * Joins `group`, subscribes to all topics that match `pattern`, and reads `count` records from
   * the beginning.
   */
  consumePattern: [
    { pattern: string; group: string; count: number; protocol?: GroupProtocol },
    string[],
  ];
  /**
   * Consumes `count` deliveries as a member of a share group, and returns the value and delivery
   * count of each. It releases the record whose value is `released`, rejects the one whose value is
   * `rejected`, and accepts all others.
   */
  consumeShared: [
    { topic: string; group: string; count: number; released: string; rejected: string },
    string[],
  ];
  /** Returns the group's committed offset for each partition, or -1 if the partition has none. */
  committed: [{ topic: string; group: string; partitions: number }, number[]];
  listGroups: [Record<string, never>, string[]];
  /** Returns the state of the group. */
  describeGroup: [{ group: string }, string];
  deleteGroup: [{ group: string }, unknown];
  offsets: [{ topic: string }, { low: number; high: number }];
  /** Returns the offset of the first record at or after `timestamp`, or -1 if there is none. */
  offsetForTime: [{ topic: string; timestamp: number }, number];
  /**
   * Starts a consumer and returns the value of the record at `offset`. Some clients start directly
   * at that offset. Others first read a different record and then seek.
   */
  readFrom: [{ topic: string; offset: number }, string];
  /**
   * Reads from the beginning until the client's position reaches the log end offset `end`. Returns
   * the offsets of the records.
   *
   * A client that does not report its position reads `count` records instead, plus any that arrive
   * within the next second.
   */
  readToEnd: [{ topic: string; end: number; count: number }, number[]];
  /**
   * Begins a transaction, writes `values[i]` to partition i, and waits for the acknowledgements.
   * The transaction stays open. If `group` is set, the transaction also includes that group's
   * `offset` for partition 0 of `input`.
   *
   * `producer` is a name that later calls use to refer to the same producer.
   */
  beginTransaction: [
    {
      producer: string;
      transactionalId: string;
      topic: string;
      values: readonly string[];
      group?: string;
      input?: string;
      offset?: number;
    },
    unknown,
  ];
  endTransaction: [{ producer: string; commit: boolean }, unknown];
  closeProducer: [{ producer: string }, unknown];
  /**
   * Reads the topic from the beginning with read_committed, and returns the record values. The
   * client stops when its position reaches offset `end`. A client that does not expose its position
   * stops after `count` records, but also returns any extra records that it has already fetched.
   */
  readCommitted: [{ topic: string; end: number; count: number }, string[]];
  /**
   * Returns the Kafka version that the client has inferred for the broker. Only kafka-python
   * implements this operation.
   */
  inferredVersion: [Record<string, never>, string];
}

export type Operation = keyof Operations;
export type Arguments<Op extends Operation> = Operations[Op][0];
export type Result<Op extends Operation> = Operations[Op][1];

export type Handlers = {
  readonly [Op in Operation]?: (args: Arguments<Op>) => Promise<Result<Op>>;
};

type SnappyForm = 'bare' | 'framed';

export interface InteropClient {
  readonly name: string;
  readonly version: string;
  readonly writes: readonly Codec[];
  readonly reads: readonly Codec[];
  /** The known limitations of this client. The report lists each one as a skipped check. */
  readonly exceptions: readonly string[];
  /** True if this client can produce records with timestamps that the test specifies. */
  readonly setsTimestamps: boolean;
  /**
   * The Snappy formats that this client writes and reads. `bare` is a single raw block, and
   * `framed` is the framing that snappy-java uses.
   */
  readonly snappy: { readonly writes: SnappyForm; readonly reads: readonly SnappyForm[] };
  /**
   * Adapts a record to what this client can produce, for example by removing headers with null
   * values.
   */
  writable(record: InteropRecord): InteropRecord;
  /**
   * Returns the record as this client is expected to report it. For example, some clients report an
   * empty value as null.
   */
  visible(record: Shown): Shown;
  call<Op extends Operation>(op: Op, args: Arguments<Op>): Promise<Result<Op>>;
  close(): Promise<void>;
}

/**
 * Thrown when a client library does not support the requested operation. The test case is then
 * reported as skipped, and does not fail.
 */
export class Unsupported extends Error {}

export type ClientTraits = Pick<InteropClient, 'name' | 'version'> &
  Partial<Omit<InteropClient, 'call'>>;

export function traitsOf(traits: ClientTraits): Omit<InteropClient, 'call'> {
  return {
    writes: CODECS,
    reads: CODECS,
    exceptions: [],
    setsTimestamps: true,
    snappy: { writes: 'bare', reads: ['bare', 'framed'] },
    writable: (record) => record,
    visible: (record) => record,
    close: async () => undefined,
    ...traits,
  };
}

/** A client that runs in this process. */
export function localClient(traits: ClientTraits, handlers: Handlers): InteropClient {
  return {
    ...traitsOf(traits),
    async call(op, args) {
      const handler = handlers[op];
      if (handler === undefined) throw new Unsupported(`${traits.name} does not support ${op}`);
      return await handler(args);
    },
  };
}

/** Returns the installed version of an npm package. */
export function versionOf(name: string): string {
  const text = readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}

/**
 * Removes the headers whose value is null. This is for clients that cannot represent such headers.
 */
export function withoutNullHeaders(record: InteropRecord): InteropRecord {
  return { ...record, headers: record.headers.filter(([, value]) => value !== null) };
}
