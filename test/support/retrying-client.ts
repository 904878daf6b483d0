/** Common requests of the archive tests, for simulated brokers and real ones. */
import type { BrokerApi, ShareApi } from '../../src/api/broker-api.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../src/storage/reading/find-timestamp.ts';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';

/** `[offset, key, value]` */
export type Row = readonly [number, string | null, string | null];

type Api = BrokerApi & ShareApi;

export abstract class RetryingClient {
  abstract sleep(ms: number): Promise<void>;
  protected abstract brokerFor(attempt: number): Api | Promise<Api>;

  /** Retries after transient errors. */
  readonly use = async <T>(call: (broker: Api) => Promise<T>): Promise<T> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const broker = this.brokerFor(attempt);
        return await call(broker instanceof Promise ? await broker : broker);
      } catch (error) {
        if (!(error instanceof BrokerError) || !error.retriable || attempt === 100) throw error;
      }
      await this.sleep(100);
    }
  };

  async until(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
    for (let waitedMs = 0; !(await isTrue()); waitedMs += 250) {
      if (waitedMs > 120_000) throw new Error(`Timed out waiting until ${what}.`);
      await this.sleep(250);
    }
  }

  async create(
    name: string,
    configs: Record<string, string> = {},
    partitionCount = 1,
  ): Promise<void> {
    await this.use((broker) => broker.createTopic({ name, partitionCount, configs }));
  }

  async offset(topic: string, kind: 'earliest' | 'latest', partition = 0): Promise<number> {
    return (await this.use((broker) => broker.listOffsets({ topic, partition, at: { kind } })))
      .offset!;
  }

  /** Everything that a read-committed consumer gets from a partition. */
  async read(topic: string, partition = 0): Promise<Row[]> {
    const rows: Row[] = [];
    const end = await this.offset(topic, 'latest', partition);
    for (let next = await this.offset(topic, 'earliest', partition); next < end;) {
      const { batches } = await this.use((broker) => fetchAt(broker, topic, next, partition));
      rows.push(...rowsOf(batches, next));
      next = endOffsetOf(batches.at(-1)!);
    }
    return rows;
  }
}

/** Sends its requests over one WebSocket connection, and opens another when that one ends. */
export class GatewayClient extends RetryingClient {
  readonly sleep: (ms: number) => Promise<void>;
  private readonly connect: () => Promise<FlotillaConnection>;
  private connection: Promise<FlotillaConnection> | undefined;

  constructor(connect: () => Promise<FlotillaConnection>, sleep: (ms: number) => Promise<void>) {
    super();
    this.connect = connect;
    this.sleep = sleep;
  }

  protected brokerFor(): Promise<FlotillaConnection> {
    if (this.connection === undefined) {
      const forget = (): void => void (this.connection = undefined);
      this.connection = this.connect();
      this.connection.then(({ closed }) => closed).then(forget, forget);
    }
    return this.connection;
  }

  async disconnect(): Promise<void> {
    await (await this.connection)?.close();
  }
}

export function fetchAt(broker: BrokerApi, topic: string, offset: number, partition = 0) {
  return broker.fetch({
    topic,
    partition,
    offset,
    bytesMin: 1,
    bytesMax: 1 << 20,
    waitMsMax: 0,
  });
}

export function rowsOf(batches: readonly Uint8Array[], from: number): Row[] {
  const text = (bytes: Uint8Array | null) => bytes && new TextDecoder().decode(bytes);
  return batches
    .flatMap((batch) => [...iterateRecords(batch)])
    .filter(({ offset }) => offset >= from)
    .map(({ offset, key, value }) => [offset, text(key), text(value)]);
}
