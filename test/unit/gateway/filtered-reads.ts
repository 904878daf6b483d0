/** Filtered reads of an in-memory log. A key that ends with `*` stands for a prefix. */
import type { FetchRequest, FetchResult } from '../../../src/api/broker-api.ts';
import { accessOf, ALLOW_ALL } from '../../../src/broker/access-control/authorizer-types.ts';
import { ConnectionReaders } from '../../../src/gateway/key-filters/connection-readers.ts';
import type { KeyCacheOptions } from '../../../src/gateway/key-filters/key-cache.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { SubscriptionReads } from '../../../src/gateway/reading/subscription-reads.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { term } from '../../../src/model/ids.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { leaderEpochAt } from '../../../src/record/batch-header.ts';
import { DEMO, endOf, LogBroker, offsetsOf } from './log-broker.ts';
import { ManualClock, settle } from './recording-connection.ts';

const PRINCIPAL = anonymous({ host: 'client', door: 'http', listener: 'HTTP' });

export function open(fanOut: FanOut, key: string) {
  const readers = new ConnectionReaders(
    fanOut,
    accessOf(ALLOW_ALL, () => PRINCIPAL),
  );
  const filter = { bytes: Buffer.from(key.replace('*', '')), isExact: !key.endsWith('*') };
  const reads = new SubscriptionReads(fanOut, readers, { tp: DEMO, filter, mayCommit: false });
  const fetch = (request: Partial<FetchRequest>) =>
    new Promise<FetchResult>((fetched, failed) =>
      reads.fetch(
        { ...DEMO, offset: 0, bytesMin: 0, bytesMax: 300, waitMsMax: 0, ...request },
        { fetched, failed },
      ),
    );
  return { fetch, close: () => reads.close() };
}

/** Returns the offsets of the key up to the log end, or the error. */
export async function read(
  fanOut: FanOut,
  log: LogBroker,
  key: string,
  from: Partial<FetchRequest>,
  firstBytesMax?: number,
) {
  const reader = open(fanOut, key);
  const offsets: number[] = [];
  try {
    for (let at = from; ;) {
      const size = at === from && firstBytesMax !== undefined && { bytesMax: firstBytesMax };
      const { batches } = await reader.fetch({ ...at, ...size, topicId: log.topicId });
      const last = batches.at(-1);
      if (last === undefined) return offsets;
      offsets.push(...offsetsOf(batches, at.offset));
      at = { ...at, offset: endOf(last), lastFetchedEpoch: term(leaderEpochAt(last)) };
    }
  } catch (error) {
    const { errorName, logRange } = error as BrokerError;
    return { errorName, logRange, offsets };
  } finally {
    reader.close();
  }
}

export function setUp(keyCache?: KeyCacheOptions) {
  const clock = Object.assign(new ManualClock(), { nextTurn: settle });
  const log = new LogBroker(clock);
  return { clock, log, fanOut: new FanOut(log.api, clock, keyCache) };
}
