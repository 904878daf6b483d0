// Goal: the simulator's checkers for its scenarios fail on a violation, and pass on valid behavior.
// Method: give each checker handwritten records, replica placements, waits or epochs.
import { describe, expect, test } from 'vitest';
import { Tally } from '../../../../src/sim/checkers/checker-base-class.ts';
import { ConfigChangeHolds } from '../../../../src/sim/checkers/config-change-holds.ts';
import { ProgressDuringFault } from '../../../../src/sim/checkers/progress-during-fault.ts';
import { RackSpread } from '../../../../src/sim/checkers/rack-spread.ts';
import { NoEarlyExpiry, ReplicaFitsSizing } from '../../../../src/sim/checkers/retention-holds.ts';
import { SendOrder } from '../../../../src/sim/checkers/send-order.ts';
import { CurrentAnswers } from '../../../../src/sim/checkers/current-answers.ts';

describe('the ConfigChangeHolds checker', () => {
  const recordAt = (offset: number) => ({ offset, key: 'k', value: `v${offset}` });

  function protecting(...offsets: number[]): ConfigChangeHolds {
    const checker = new ConfigChangeHolds(new Tally('ConfigChangeHolds'));
    for (const offset of offsets) checker.mustKeep('events', recordAt(offset));
    return checker;
  }

  test('accepts the deletion of records written before cleanup was disabled, and of records in other topics', () => {
    protecting(5, 6).compare('events', 1, [2, 5, 6].map(recordAt));
    protecting(5, 6).compare('other', 1, []);
  });

  test('fails if a broker has lost a record that was written after retention or compaction was turned off', () => {
    expect(() => protecting(5, 6, 7).compare('events', 3, [recordAt(7)])).toThrow(
      /broker 3 has lost 2 of 3 records written to events .* starting at offset 5/,
    );
  });

  test('fails if a record that a broker must keep is returned with a different value', () => {
    const records = [{ ...recordAt(5), value: 'other' }];
    expect(() => protecting(5).compare('events', 3, records)).toThrow(/lost 1 of 1 records/);
  });
});

describe('the retention checkers', () => {
  const topic = { retentionMs: 60_000, segmentBytesFloor: 100 };

  test('fail if a record is deleted before its retention', () => {
    const checker = new NoEarlyExpiry(new Tally('NoEarlyExpiry'));
    checker.deleted(2, 7, 60_000, topic);
    expect(() => checker.deleted(2, 7, 58_000, topic)).toThrow(/broker 2 has deleted offset 7/);
  });

  test('fail if a replica is larger than the formula allows', () => {
    const checker = new ReplicaFitsSizing(new Tally('ReplicaFitsSizing'));
    checker.measured(3, 1300, 1000, topic);
    expect(() => checker.measured(3, 1301, 1000, topic)).toThrow(/broker 3 holds 1301 of 1300/);
  });
});

describe('the ProgressDuringFault checker', () => {
  const checker = new ProgressDuringFault(new Tally('ProgressDuringFault'));

  test('fails if a client waits longer than the limit', () => {
    const limit = { fault: 'slow disks', ms: 5000 };
    checker.waiting('p1-7 is not acknowledged', 5000, limit);
    expect(() => checker.waiting('p1-7 is not acknowledged', 5001, limit)).toThrow(
      /p1-7 is not acknowledged after 5000 ms, with slow disks/,
    );
  });

  test('fails if a partition held an election', () => {
    const before = new Map([['orders/0', 1]]);
    checker.keptLeaders('a burst', before, new Map([...before, ['burst/0', 1]]));
    expect(() => checker.keptLeaders('a burst', before, new Map([['orders/0', 2]]))).toThrow(
      /orders\/0 went from epoch 1 to 2, with a burst/,
    );
  });
});

test('the SendOrder checker fails if a record is out of order, repeated or missing', () => {
  const checker = new SendOrder(new Tally('SendOrder'));
  const compare =
    (...stored: number[]) =>
    () =>
      checker.compare('c1', 'flood/0', 3, stored);
  compare(0, 1, 2)();
  expect(compare(0, 2, 1)).toThrow(/has record 2 of c1 in place of record 1/);
  expect(compare(0, 1, 1, 2)).toThrow(/has record 1 of c1 in place of record 2/);
  expect(compare(0, 1)).toThrow(/has 2 of the 3 records of c1/);
});

describe('the RackSpread checker', () => {
  const checker = new RackSpread(new Tally('RackSpread'));
  const spread = { partition: 'orders/0', racks: ['a', 'b', 'c'] };
  const crowded = { partition: 'orders/1', racks: ['a', 'b', 'a'] };

  test.each([0, 1])(
    'fails if two replicas of a partition share a rack (racks down: %i of 3)',
    (racksDown) => {
      checker.placed(spread, racksDown);
      expect(() => checker.placed(crowded, racksDown)).toThrow(
        /orders\/1 has its replicas in a, b, a/,
      );
    },
  );

  test('accepts two replicas placed in one rack while the other racks were down, provided that the health check reports this placement', () => {
    checker.placed(crowded, 2);
    checker.reported([spread, crowded], true);
    expect(() => checker.reported([spread, crowded], false)).toThrow(/health does not report it/);
  });

  test('fails if the health check reports a shared rack although all replicas are in different racks', () => {
    checker.reported([spread], false);
    expect(() => checker.reported([spread], true)).toThrow(/but there is none/);
  });
});

test('the CurrentAnswers checker fails on a short read, and on a leader that has stepped down', () => {
  const checker = new CurrentAnswers(new Tally('CurrentAnswers'));
  checker.finishedRead(1, ['a', 'unacknowledged'], ['a']);
  checker.namedLeader(1, 'orders/0', undefined, undefined);
  expect(() => checker.finishedRead(1, ['a'], ['a', 'b'])).toThrow('1 of 2 records');
  expect(() => checker.namedLeader(1, 'orders/0', 4, undefined)).toThrow('but nobody does');
});
