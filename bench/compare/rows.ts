/**
 * Defines the rows of the benchmark's results table. Each row shows one metric of one workload.
 * Several rows can use the same workload, for example to show its p50 and p99 latency.
 */
import { CliError } from '../../src/cli/cli-error.ts';

export type Figure = 'recordsPerSecond' | 'megabytesPerSecond' | 'p50Ms' | 'p99Ms';
export type Figures = Readonly<Partial<Record<Figure, number>>>;

/** Keys that contain a dot are Kafka client configs. */
export type ClientOptions = Readonly<Record<string, string | number>>;

export interface Load {
  readonly name: string;
  /**
   * The subcommand of the Java benchmark client (bench/peers/kafka/BenchClient.java) that generates
   * this load.
   */
  readonly command: 'produce' | 'consume' | 'latency' | 'subscribers';
  readonly options: ClientOptions;
  /**
   * True if this benchmark simulates a cloud environment, by adding the network delay and the disk
   * sync delay that `CLOUD` specifies.
   */
  readonly isCloud?: true;
}

export interface Row {
  readonly name: string;
  readonly group: string;
  readonly title: string;
  readonly figure: Figure;
  readonly load: Load;
}

export const CLOUD = { roundTripMs: 1, syncMs: 3 } as const;

const THROUGHPUT = 'Throughput';
const LATENCY = 'Latency';
const IN_CLOUD = `With ${CLOUD.roundTripMs} ms of network round trip and ${CLOUD.syncMs} ms per sync`;

function produce(name: string, title: string, options: ClientOptions): Row {
  const load: Load = {
    name,
    command: 'produce',
    options: { partitions: 1, producers: 1, recordBytes: 1024, ...options },
  };
  return { name, group: THROUGHPUT, title, figure: 'recordsPerSecond', load };
}

function latency(percentile: 'p50' | 'p99', lingerMs: number): Row {
  const options = { partitions: 1, recordBytes: 1024, rate: 1000, 'linger.ms': lingerMs };
  return {
    name: `latency-${percentile}`,
    group: LATENCY,
    title: `1,000 records/s, linger.ms=${lingerMs}, ${percentile}`,
    figure: `${percentile}Ms`,
    load: { name: 'latency', command: 'latency', options },
  };
}

function subscribers(name: string, title: string, extra: ClientOptions): Row {
  const options = { partitions: 1, recordBytes: 1024, subscribers: 1000, rate: 5, 'linger.ms': 0 };
  const load: Load = { name, command: 'subscribers', options: { ...options, ...extra } };
  return { name, group: LATENCY, title, figure: 'p50Ms', load };
}

function inCloud(row: Row): Row {
  const load: Load = { ...row.load, name: `cloud-${row.load.name}`, isCloud: true };
  return { ...row, name: `cloud-${row.name}`, group: IN_CLOUD, load };
}

const ONE = produce('produce-1', '1 KiB records, 1 partition', {});
const HUNDRED = produce('produce-100', '1 KiB records, 100 partitions', { partitions: 100 });

export const ROWS: readonly Row[] = [
  ONE,
  produce('produce-12', '1 KiB records, 12 partitions', { partitions: 12 }),
  HUNDRED,
  produce('produce-tail', '12 partitions, 2 consumers at the tail', {
    partitions: 12,
    consumers: 2,
  }),
  produce('produce-small', '100 B records, 1 partition', { recordBytes: 100 }),
  produce('produce-single', 'One record per request', { 'batch.size': 0, 'linger.ms': 0 }),
  {
    ...produce('produce-large', '256 KiB batches, 4 producers', {
      partitions: 12,
      producers: 4,
      'batch.size': 262_144,
    }),
    figure: 'megabytesPerSecond',
  },
  {
    name: 'read-12',
    group: THROUGHPUT,
    title: 'Read from the start, 12 partitions',
    figure: 'megabytesPerSecond',
    load: {
      name: 'read-12',
      command: 'consume',
      // The consumer reads the topic repeatedly, and seeks back to offset 0 after each pass. With
      // the default `fetch.max.wait.ms`, the fetch that is still waiting at the end of the log
      // would delay the next pass by 500 ms.
      options: { partitions: 12, recordBytes: 1024, records: 300_000, 'fetch.max.wait.ms': 5 },
    },
  },
  latency('p50', 0),
  latency('p99', 0),
  subscribers('subscribers', 'Delivery to 1,000 fetchers, p50', {}),
  subscribers('subscribers-sessions', 'Delivery to 1,000 fetch sessions, p50', { sessions: 1 }),
  // These rows add the network and disk latency of a cloud. Their latency tests keep Kafka's
  // default linger of 5 ms. Kafka handles one request per connection at a time, so with no linger
  // the requests would queue up at this send rate.
  ...[ONE, HUNDRED, latency('p50', 5), latency('p99', 5)].map(inCloud),
];

/** Returns all rows if there are no names. A name that ends with `*` is a prefix. */
export function selectRows(names: readonly string[] | undefined): readonly Row[] {
  if (names === undefined) return ROWS;
  const unknown = names.find((name) => !ROWS.some((row) => matches(row, name)));
  if (unknown !== undefined) {
    throw new CliError(
      `There is no row "${unknown}".`,
      'list the rows with: npm run bench -- --list',
    );
  }
  return ROWS.filter((row) => names.some((name) => matches(row, name)));
}

export function matches(row: Pick<Row, 'name'>, name: string): boolean {
  return name.endsWith('*') ? row.name.startsWith(name.slice(0, -1)) : row.name === name;
}

export function loadsOf(rows: readonly Row[]): Load[] {
  return [...new Map(rows.map(({ load }) => [load.name, load])).values()];
}
