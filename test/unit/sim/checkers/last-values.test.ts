// Goal: the checker of compacted topics detects lost, changed and diverging records, and accepts
// valid logs. Method: handwritten batches, with lists standing in for disks.
import { describe, expect, test } from 'vitest';
import { position } from '../../../../src/model/log-position.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../../src/record/batch-header.ts';
import { Tally } from '../../../../src/sim/checkers/checker-base-class.ts';
import { LastValues, type KeyedRecord } from '../../../../src/sim/checkers/last-values.ts';
import type { SyncedDisks, WatchedPartition } from '../../../../src/sim/checkers/synced-disks.ts';

const PARTITION = { key: 'table' } as WatchedPartition;
const A0 = { offset: 0, key: 'a', value: 'a0' };
const B1 = { offset: 1, key: 'b', value: 'b1' };
const A1 = { offset: 1, key: 'a', value: null };
const A2 = { offset: 2, key: 'a', value: 'a2' };

function checkerOn(...disks: readonly (readonly KeyedRecord[])[]): LastValues {
  const encoder = new TextEncoder();
  const logs = disks.map((records) =>
    records.map(({ offset, key, value }) => {
      const builder = new BatchBuilder();
      builder.append({
        key: encoder.encode(key),
        value: value === null ? null : encoder.encode(value),
        timestampMs: 1,
      });
      const batch = builder.finish();
      stampBatch(batch, offset, 1);
      return { batch, end: position(offset + 1, 0) };
    }),
  );
  const synced = {
    isCorrupted: () => false,
    logOf: (id: number) => ({ entries: () => logs[id - 1] }),
  };
  const checker = new LastValues(new Tally('it'), synced as unknown as SyncedDisks);
  for (const { key, value } of [A0, B1, A2]) checker.sending(key, value);
  return checker;
}

describe('the checker for the last value of each key in a compacted topic', () => {
  test('fails if an acknowledged record is missing from most replicas, unless a newer value has replaced it', () => {
    const checker = checkerOn([A0, B1, A2], [B1, A2], []);
    checker.told(PARTITION, [1, 2, 3], A0);
    checker.told(PARTITION, [1, 2, 3], A2);
    const fewer = checkerOn([A0, B1, A2], [A0, B1], []);
    expect(() => fewer.told(PARTITION, [1, 2, 3], A2)).toThrow(/only \[1\] have/);
  });

  test('detects a replica on which a key is missing, or has an older or different value', () => {
    const checker = checkerOn([A0, B1, A2], [A0, B1, A2]);
    for (const record of [A0, B1, A2]) checker.told(PARTITION, [1, 2], record);
    const whole = [A0, B1, A2];
    checker.compare(
      new Map([
        [1, whole],
        [2, [B1, A2]],
      ]),
    );
    expect(() =>
      checker.compare(
        new Map([
          [1, whole],
          [2, [A0, B1]],
        ]),
      ),
    ).toThrow(/2 has lost a at 2/);
    expect(() => checker.compare(new Map([[1, [A2]]]))).toThrow(/lost b/);
    expect(() => checker.compare(new Map([[1, [{ ...A0, value: 'b1' }]]]))).toThrow(/two values/);
    expect(() => checker.compare(new Map([[1, [A2, B1]]]))).toThrow(/comes after/);
    const unknown = { offset: 3, key: 'a', value: 'x' };
    expect(() => checker.compare(new Map([[1, [...whole, unknown]]]))).toThrow(/no producer sent/);
  });

  test('accepts a missing tombstone only if the older values of its key are gone too', () => {
    const after = (...replicas: readonly (readonly KeyedRecord[])[]): void => {
      const checker = checkerOn([A0, A1], [A0, A1]);
      checker.sending('a', null);
      checker.told(PARTITION, [1, 2], A0);
      checker.told(PARTITION, [1, 2], A1);
      checker.compare(new Map(replicas.map((records, i) => [i + 1, records])));
    };
    after([A0, A1], [A1], []);
    expect(() => after([A0], [A0])).toThrow(/1 has lost a at 1/);
    const isBack = checkerOn([A0], [A0, A1]);
    expect(() => isBack.told(PARTITION, [1, 2], A1)).toThrow(/only \[2\] have/);
    checkerOn([{ ...B1, offset: 7 }], [A1]).told(PARTITION, [1, 2], A1);
  });

  test('detects replicas that end with different values, even if nothing was acknowledged', () => {
    const checker = checkerOn();
    expect(() =>
      checker.compare(
        new Map([
          [1, [A0, A2]],
          [2, [A0]],
        ]),
      ),
    ).toThrow(/a is last at 2/);
  });
});
