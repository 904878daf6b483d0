// Goal: compaction keeps the last committed value of each key, and eventually removes aborted
// records and transaction markers.
// Method: simulated brokers compact small segments in the background, with a dedupe buffer that
// holds ten keys.
import { expect, test } from 'vitest';
import { keysIn } from '../../../src/partition/compaction/offset-map.ts';
import { A, onStage, type Stage, type StageOptions } from '../../support/transaction-stage.ts';

const MAP_BYTES = 280;
const COMPACTED = {
  settings: {
    'journal.bytes': 0,
    // Expire producer ids quickly, because compaction keeps a producer's last transaction marker
    // until the producer's id expires.
    'producer.id.expiration.ms': 1000,
    'log.cleaner.backoff.ms': 100,
    'log.cleaner.dedupe.buffer.size': MAP_BYTES,
  },
  limits: { host: { cleanEndsMs: 200 }, swapIntervalMs: 10 },
  configs: {
    'cleanup.policy': 'compact',
    'segment.bytes': '1024',
    'min.cleanable.dirty.ratio': '0',
    'max.compaction.lag.ms': '500',
    'delete.retention.ms': '0',
  },
} satisfies StageOptions;
const UNCOMMITTED = { readUncommitted: true };
const KEYS = Array.from({ length: 25 }, (_, n) => `k${n}`);

/**
 * Waits until compaction has left only `values` in the log, apart from the 'tick' records that this
 * function writes.
 *
 * The ticks are needed because compaction runs only when there are new records, and it takes an
 * extra pass to remove transaction markers.
 */
function untilOnly(stage: Stage, values: readonly string[]): Promise<void> {
  return stage.until(async () => {
    await stage.plain(A, 'tick=');
    const all = await stage.values(A, { ...UNCOMMITTED, takesMarkers: true });
    return all.filter((value) => value !== 'tick=');
  }, [...values]);
}

test.each([10_000, 1])(
  'compaction keeps the committed value of a key when later aborted records for that key span three segments (abortedTransactionsMax %i)',
  (abortedTransactionsMax) => {
    const limits = {
      ...COMPACTED.limits,
      host: { ...COMPACTED.limits.host, abortedTransactionsMax },
    };
    return onStage({ ...COMPACTED, brokers: 1, limits }, async (stage) => {
      expect(keysIn(MAP_BYTES)).toBe(10);
      const producer = await stage.producer();
      const write = async (text: string, outcome: 'commit' | 'abort'): Promise<string[]> => {
        const values = KEYS.map((key) => `${key}=${text}`.padEnd(60, '.'));
        for (const value of values) await producer.send(A, value);
        await producer.end(outcome);
        return values;
      };
      await write('old', 'commit');
      const last = await write('last', 'commit');
      for (const text of ['aborted', 'aborted too']) await write(text, 'abort');
      await untilOnly(stage, last);
      await stage.blackout();
      expect(await stage.values(A)).toEqual(expect.arrayContaining(last));
    });
  },
);

test('compaction does not let a record of an open transaction replace the committed value of its key', () =>
  onStage({ ...COMPACTED, brokers: 1 }, async (stage) => {
    const producer = await stage.producer();
    await stage.plain(A, 'k=committed');
    await producer.send(A, 'k=open');
    for (let n = 0; n < 10; n += 1) await stage.plain(A, `tick=`);
    await stage.pause(3000);
    expect(await stage.values(A)).toEqual(['k=committed']);
    await producer.end('abort');
    await untilOnly(stage, ['k=committed']);
  }));

test("a user's key that looks like the key of a transaction marker is treated like any other key", () =>
  onStage({ ...COMPACTED, brokers: 1 }, async (stage) => {
    const values = ['\0\0\0\u0001=like a commit', '\0\0\0\0=like an abort'];
    const producer = await stage.producer();
    await producer.send(A, ...values);
    await producer.end('commit');
    await producer.send(A, 'k=aborted');
    await producer.end('abort');
    await untilOnly(stage, values);
  }));

test('compaction keeps transaction markers while a replica is down, and removes them after the replica returns', () =>
  onStage(COMPACTED, async (stage) => {
    const [kept, lost] = [await stage.producer('kept'), await stage.producer('lost')];
    await kept.send(A, 'k=committed');
    await lost.send(A, 'k=aborted');
    await stage.until<number>(async () => (await stage.replica(A, 3)).highWatermark, 2);
    await stage.cluster.stopBroker(3);
    await Promise.all([kept.end('commit'), lost.end('abort')]);
    for (let n = 0; n < 4; n += 1) {
      await stage.plain(A, 'tick=');
      await stage.pause(700);
    }
    expect(await stage.values(A, UNCOMMITTED)).toEqual(['k=committed', 'tick=']);
    await stage.cluster.startBroker(3);
    await stage.lead(A, 3);
    expect(await stage.values(A)).toEqual(['k=committed', 'tick=']);
    await untilOnly(stage, ['k=committed']);
  }));
