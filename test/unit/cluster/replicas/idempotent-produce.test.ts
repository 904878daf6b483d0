// Goal: an idempotent producer's retry gets the same response as the first attempt, and writes
// nothing.
// Method: a partition with a single replica, whose disk syncs the test controls.
import { describe, expect, test } from 'vitest';
import type { ProduceReceipt, ProduceRequest } from '../../../../src/api/broker-api.ts';
import {
  PartitionService,
  type WriteRules,
} from '../../../../src/cluster/replicas/partition-service.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import {
  singleReplica,
  PRODUCER_EXPIRATION_MS,
  type SingleReplica,
} from '../../../support/single-replica.ts';
import { producedBatch, type ProducedShape } from '../../../support/producer-batches.ts';

const RULES: WriteRules = {
  batchBytesMax: 1 << 20,
  minInSyncReplicas: 1,
  isLogAppendTime: false,
  timestampBeforeMaxMs: undefined,
  timestampAfterMaxMs: undefined,
};

interface Rig extends SingleReplica {
  /** Resolves with the receipt, or with the error name. */
  readonly send: (
    shape: ProducedShape,
    options?: { acks?: ProduceRequest['acks']; rules?: Partial<WriteRules> },
  ) => Promise<ProduceReceipt | string>;
}

async function makeRig(): Promise<Rig> {
  const lone = await singleReplica();
  const limits = { fetchBytesMax: 1 << 20, waitMsMax: 1000, timeoutMsMax: 60_000 };
  const service = new PartitionService(lone.clock, limits, { fetched: () => undefined }, () =>
    expect.unreachable(),
  );
  const send: Rig['send'] = (shape, { acks = -1, rules = {} } = {}) =>
    service
      .produce(
        lone.replica,
        { ...RULES, ...rules },
        {
          topic: 'orders',
          partition: 0,
          acks,
          records: producedBatch(shape),
          timeoutMs: 5000,
        },
      )
      .catch((error: BrokerError) => error.errorName ?? String(error));
  return { ...lone, send };
}

describe("an idempotent producer's retry", () => {
  test('of an uncommitted batch waits for the commit, and both attempts get the same response', async () => {
    const rig = await makeRig();
    const first = rig.send({ sequence: 0, count: 3 });
    const again = rig.send({ sequence: 0, count: 3 });
    let isAnswered = false;
    void again.then(() => (isAnswered = true));
    await rig.simulation.runFor(10);
    expect(isAnswered).toBe(false);
    expect(rig.replica.logEndOffset).toBe(3);
    await rig.sync();
    expect(await first).toMatchObject({
      baseOffset: 0,
      lastOffset: 2,
      waitedFor: 'synced-on-majority',
    });
    expect(await again).toEqual(await first);
  });

  test('of a committed batch immediately gets the original response, and is not written again', async () => {
    const rig = await makeRig();
    const first = rig.send({ sequence: 0, count: 2 });
    await rig.sync();
    const again = rig.send({ sequence: 0, count: 2 });
    await rig.simulation.runFor(0);
    expect(await again).toEqual(await first);
    expect(rig.replica.logEndOffset).toBe(2);
  });

  test('with acks=1 on a single-replica partition is not acknowledged until the batch is synced to disk', async () => {
    const rig = await makeRig();
    const sent = [1, 2].map(() => rig.send({ sequence: 0 }, { acks: 1 }));
    let isAnswered = false;
    void Promise.race(sent).then(() => (isAnswered = true));
    await rig.simulation.runFor(10);
    expect(isAnswered).toBe(false);
    await rig.sync();
    expect(await sent[0]).toMatchObject({ baseOffset: 0, waitedFor: 'synced-on-majority' });
    expect(await sent[1]).toEqual(await sent[0]);
    expect([rig.replica.highWatermark, rig.replica.logEndOffset]).toEqual([1, 1]);
  });

  test('reports the append time of the first attempt if the topic uses LogAppendTime', async () => {
    const rig = await makeRig();
    const rules = { isLogAppendTime: true };
    const first = rig.send({ sequence: 0 }, { rules });
    const nowMs = rig.clock.now();
    await rig.sync();
    await rig.simulation.runFor(1234);
    expect(await first).toMatchObject({ logAppendTimeMs: nowMs });
    expect(await rig.send({ sequence: 0 }, { rules })).toEqual(await first);
  });

  test('gets the same response as the original request, even while the partition rejects new writes', async () => {
    const rig = await makeRig();
    const first = rig.send({ sequence: 0 });
    let refused: unknown;
    while (refused === undefined) {
      try {
        void rig.append(100);
      } catch (error) {
        refused = error;
      }
    }
    const again = rig.send({ sequence: 0 });
    await rig.sync();
    expect(await again).toEqual(await first);
  });

  test('fails with REQUEST_TIMED_OUT if the leader replica fails before the original batch is committed', async () => {
    const rig = await makeRig();
    const first = rig.send({ sequence: 0 });
    const again = rig.send({ sequence: 0 });
    await rig.simulation.runFor(0);
    rig.replica.fail('a test');
    expect([await first, await again]).toEqual(['REQUEST_TIMED_OUT', 'REQUEST_TIMED_OUT']);
  });

  test('is rejected with NOT_ENOUGH_REPLICAS while too few replicas are in sync, even if the original batch was written', async () => {
    const rig = await makeRig();
    const first = rig.send({ sequence: 0 });
    await rig.sync();
    await first;
    expect(await rig.send({ sequence: 0 }, { rules: { minInSyncReplicas: 2 } })).toBe(
      'NOT_ENOUGH_REPLICAS',
    );
  });
});

describe("a batch that reuses the previous batch's sequence number for different records (as kafkajs does)", () => {
  const baseOffsetOf = (outcome: ProduceReceipt | string) =>
    typeof outcome === 'string' ? outcome : outcome.baseOffset;

  test("is appended as a new batch, and so is the producer's next batch", async () => {
    const rig = await makeRig();
    const write = async (shape: ProducedShape): Promise<number | string> => {
      const sent = rig.send(shape);
      await rig.simulation.runFor(0);
      await rig.sync();
      return baseOffsetOf(await sent);
    };
    expect(await write({ sequence: 0, count: 2 })).toBe(0);
    expect(await write({ sequence: 2, count: 3, text: 'a' })).toBe(2);
    expect(await write({ sequence: 2, count: 3, text: 'b' })).toBe(5);
    expect(await write({ sequence: 2, text: 'a' })).toBe(8);
    expect(await write({ sequence: 3 })).toBe(9);
    // A batch that was written earlier is still recognized as a retry.
    expect(await write({ sequence: 2, text: 'a' })).toBe(8);
    expect(await write({ sequence: 0, count: 2 })).toBe(0);
  });

  test('is treated as a retry if it differs from the previous batch only in its timestamps', async () => {
    const rig = await makeRig();
    const first = rig.send({ sequence: 0, count: 2 });
    await rig.sync();
    const again = rig.send({ sequence: 0, count: 2, timestampMs: 5000 });
    await rig.simulation.runFor(0);
    expect(await again).toEqual(await first);
    expect(rig.replica.logEndOffset).toBe(2);
  });
});

describe('an out-of-order batch', () => {
  test('is rejected and not written if it has an unexpected sequence number or an old producer epoch', async () => {
    const rig = await makeRig();
    for (let sequence = 0; sequence < 7; sequence += 1) void rig.send({ sequence, epoch: 1 });
    await rig.sync();
    const end = rig.replica.logEndOffset;
    const outcomes = Promise.all([
      rig.send({ sequence: 9, epoch: 1 }),
      rig.send({ sequence: 7, epoch: 0 }),
      rig.send({ sequence: 0, epoch: 1 }),
      rig.send({ sequence: 4, epoch: 2 }),
      rig.send({ id: 99, sequence: 1 }),
    ]);
    // The leader confirms its leadership before it returns these errors. Run a few Raft ticks to
    // let that check finish.
    for (let n = 0; n < 5; n += 1) {
      rig.replica.tick(true);
      await rig.simulation.runFor(20);
    }
    expect(await outcomes).toEqual([
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      'INVALID_PRODUCER_EPOCH',
      'DUPLICATE_SEQUENCE_NUMBER',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    ]);
    expect(rig.replica.logEndOffset).toBe(end);
  });

  test('does not block writes from non-idempotent producers', async () => {
    const rig = await makeRig();
    void rig.send({ sequence: 5 });
    await rig.append(1);
    expect(rig.replica.logEndOffset).toBe(1);
  });
});

describe('a producer whose topic may have been deleted and re-created', () => {
  /** All batches use producer id 7. */
  const makeRounds = async (rules = { producersBefore: 8 }) => {
    const rig = await makeRig();
    /**
     * Sends one batch for each sequence number, all at once, the way a client resends its pending
     * batches. Returns each batch's base offset or error name.
     */
    const send = async (...sequences: number[]): Promise<(number | string)[]> => {
      const sent = sequences.map((sequence) => rig.send({ sequence }, { rules }));
      rig.replica.tick(true);
      await rig.sync();
      const outcomes = await Promise.all(sent);
      return outcomes.map((one) => (typeof one === 'string' ? one : one.baseOffset));
    };
    const sendAs = (id: number) => rig.send({ id, sequence: 0 });
    return { ...rig, send, sendAs };
  };
  const again = 'NOT_ENOUGH_REPLICAS';
  const gap = 'OUT_OF_ORDER_SEQUENCE_NUMBER';

  test('has its first batch rejected if the sequence number is nonzero, and accepted when it resends that batch', async () => {
    const { send } = await makeRounds();
    expect(await send(90, 91)).toEqual([again, again]);
    expect(await send(90, 91)).toEqual([0, 1]);
    expect(await send(91, 92)).toEqual([1, 2]);
  });

  test('gets OUT_OF_ORDER_SEQUENCE_NUMBER once it has evidently given up its first batch', async () => {
    const { send } = await makeRounds();
    expect(await send(90, 91, 92, 93, 94)).toEqual(Array(5).fill(again));
    expect(await send(91)).toEqual([gap]);
  });

  test('gets its batches appended in order, even if its first batch is lost and resent', async () => {
    const { send } = await makeRounds();
    // Simulate the loss of the batch with sequence 90 in a leader change, by sending sequence 91
    // first.
    expect(await send(91)).toEqual([again]);
    expect(await send(90, 91)).toEqual([again, again]);
    expect(await send(90, 91)).toEqual([0, 1]);
  });

  test('gets OUT_OF_ORDER_SEQUENCE_NUMBER for a sequence number below that of its first accepted batch', async () => {
    const { send } = await makeRounds();
    expect(await send(90)).toEqual([again]);
    expect(await send(90, 91, 92, 93, 94, 95)).toEqual([0, 1, 2, 3, 4, 5]);
    expect(await send(89)).toEqual([gap]);
  });

  test('cannot start at a nonzero sequence number if the partition already tracks 1,000 other producers', async () => {
    const rig = await makeRounds();
    const others = Array.from({ length: 1000 }, (_, at) => rig.sendAs(2000 + at));
    await rig.sync();
    await Promise.all(others);
    expect([await rig.send(90), await rig.send(90)]).toEqual([[gap], [gap]]);
    expect(await rig.send(0)).toEqual([1000]);
  });

  test('must start at sequence 0 if it got its producer id after the topic was re-created', async () => {
    const rig = await makeRounds({ producersBefore: 7 });
    expect([await rig.send(90), await rig.send(90)]).toEqual([[gap], [gap]]);
  });
});

test("an idempotent producer can restart at sequence 0 once its state has expired according to the broker's clock", async () => {
  const rig = await makeRig();
  const send = async (sequence: number): Promise<ProduceReceipt | string> => {
    const sent = rig.send({ sequence, timestampMs: 0 });
    await rig.sync();
    return sent;
  };
  expect(await send(0)).toMatchObject({ baseOffset: 0 });
  await rig.simulation.runFor(PRODUCER_EXPIRATION_MS - 1000);
  expect(await send(0)).toMatchObject({ baseOffset: 0 });
  await rig.simulation.runFor(1000);
  expect(await send(0)).toMatchObject({ baseOffset: 1 });
  expect(await send(1)).toMatchObject({ baseOffset: 2 });
});

test("a batch that waits for room does not become part of its producer's next transaction", async () => {
  const { clock, replica, simulation, append, sync } = await singleReplica();
  const limits = { fetchBytesMax: 1 << 20, waitMsMax: 1000, timeoutMsMax: 60_000 };
  const service = new PartitionService(clock, limits, { fetched: () => undefined }, async () => 1);
  while (replica.uncommitted.bottleneck(0) === undefined) void append(500);
  const end = replica.logEndOffset;
  const writer = { transactionalId: 'pay', producerId: 7, producerEpoch: 0 };
  const producer = { id: 7, epoch: 0, baseSequence: 0 };
  const builder = new BatchBuilder({ producer, kind: 'transactional' });
  builder.append({ key: null, value: null, timestampMs: 1000 });
  const refused = service
    .produce(replica, RULES, {
      topic: 'orders',
      partition: 0,
      acks: -1,
      records: builder.finish(),
      timeoutMs: 5000,
      transaction: { transactionalId: 'pay', addsPartition: false },
    })
    .catch((error: BrokerError) => error.written);
  await simulation.runFor(10);
  const { admissions } = replica.producers!;
  expect(admissions.has(writer)).toBe(true);
  admissions.ended(writer.producerId);
  admissions.admit(writer, 2);
  await sync();
  await simulation.runFor(10);
  expect(replica.logEndOffset).toBe(end);
  expect(await refused).toBe('no');
});
