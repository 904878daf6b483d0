// Goal: a leader change causes no client error, no duplicate and no reordering. Method: a fake
// broker and a manual clock.
import { describe, expect, it } from 'vitest';
import type { ProduceReceipt, ProduceRequest } from '../../../../src/api/broker-api.ts';
import { RetriedRequests } from '../../../../src/gateway/kafka/retried-requests.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { readBatchHeader, stampLogAppendTime } from '../../../../src/record/batch-header.ts';
import { producedBatch } from '../../../support/producer-batches.ts';
import { batchOf as plainBatch } from '../../../support/sim-broker.ts';
import { RECEIPT } from '../broker.ts';
import { ManualClock, settle } from '../recording-connection.ts';

class World {
  readonly clock = new ManualClock();
  readonly leaving = new AbortController();
  /** Copies of the records as they reached the broker. */
  readonly seen: Uint8Array[] = [];
  /**
   * Each produce request fails with the next error in this list. Once the list is empty, requests
   * succeed.
   */
  readonly refusals: ErrorName[] = [];
  readonly retried = new RetriedRequests({
    broker: { produce: (request) => this.produce(request) },
    leaderOf: () => nodeId(1),
    clock: this.clock,
    gone: this.leaving.signal,
  });

  private async produce({ records }: ProduceRequest): Promise<ProduceReceipt> {
    this.seen.push(records.slice());
    stampLogAppendTime(records, 5);
    const refusal = this.refusals.shift();
    if (refusal !== undefined) throw new BrokerError(refusal);
    return RECEIPT;
  }

  write(records: Uint8Array, partition = 0, timeoutMs = 30_000): Promise<ProduceReceipt> {
    return this.retried.write({ topic: 't', partition, acks: -1, timeoutMs, records });
  }

  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 20) {
      await settle();
      this.clock.pass(20);
    }
    await settle();
  }
}

describe('a write whose leader has changed', () => {
  it('is retried with its original bytes until a leader accepts it', async () => {
    const world = new World();
    world.refusals.push('NOT_LEADER_OR_FOLLOWER', 'LEADER_NOT_AVAILABLE', 'NOT_LEADER_OR_FOLLOWER');
    const batch = plainBatch('a');
    const receipt = world.write(batch.slice());
    await world.pass(200);
    expect(await receipt).toBe(RECEIPT);
    expect(world.seen).toEqual([batch, batch, batch, batch]);
    expect(world.clock.pendingTimers).toBe(0);
  });

  it('delays later writes to the same partition while it is retried, but not writes to other partitions', async () => {
    const world = new World();
    world.refusals.push('NOT_LEADER_OR_FOLLOWER', 'NOT_LEADER_OR_FOLLOWER');
    const batches = ['a', 'b', 'c'].map((value) => plainBatch(value));
    const first = world.write(batches[0]!.slice());
    await settle();
    const second = world.write(batches[1]!.slice());
    const elsewhere = world.write(batches[2]!.slice(), 1);
    expect(await elsewhere).toBe(RECEIPT);
    await world.pass(100);
    await Promise.all([first, second]);
    expect(world.seen).toEqual([batches[0], batches[0], batches[2], batches[0], batches[1]]);
  });

  it('fails if there is still no leader after a few seconds, and so do the writes queued behind it', async () => {
    const world = new World();
    for (let i = 0; i < 1000; i += 1) world.refusals.push('LEADER_NOT_AVAILABLE');
    const outcomes = [world.write(plainBatch('a')), world.write(plainBatch('b'))];
    const failed = Promise.allSettled(outcomes);
    await world.pass(6000);
    expect(await failed).toMatchObject([
      { reason: { errorName: 'LEADER_NOT_AVAILABLE' } },
      { reason: { errorName: 'LEADER_NOT_AVAILABLE' } },
    ]);
    expect(world.seen.length).toBeLessThan(300);
  });

  it.each([
    ['the partition has no leader', Array<ErrorName>(1000).fill('LEADER_NOT_AVAILABLE')],
    ['the write is rejected with a non-retriable error', ['TOPIC_AUTHORIZATION_FAILED'] as const],
  ])(
    'reports an unknown outcome if one attempt timed out, regardless of how the later attempts fail (for example, %s)',
    async (_, refusals) => {
      const world = new World();
      world.refusals.push('REQUEST_TIMED_OUT', ...refusals);
      const failed = Promise.allSettled([world.write(producedBatch({ sequence: 0 }))]);
      await world.pass(6000);
      expect(await failed).toMatchObject([{ reason: { errorName: 'REQUEST_TIMED_OUT' } }]);
    },
  );

  it('is not retried after the client has disconnected', async () => {
    const world = new World();
    world.refusals.push('NOT_LEADER_OR_FOLLOWER');
    world.leaving.abort();
    await expect(world.write(plainBatch('a'))).rejects.toThrow(BrokerError);
    expect(world.seen).toHaveLength(1);
  });
});

/**
 * Simulates a leader change. The old leader never responds, so its writes stay pending until the
 * test fails them. Once `isGone` is set, writes go to the new leader, which accepts batches only in
 * sequence order.
 */
class LostLeader {
  readonly clock = new ManualClock();
  readonly log: number[] = [];
  /**
   * The `reject` functions of the writes that are still waiting for the first leader to respond.
   */
  readonly lost: ((error: BrokerError) => void)[] = [];
  isGone = false;
  readonly retried = new RetriedRequests({
    broker: { produce: (request) => this.produce(request) },
    leaderOf: () => nodeId(1),
    clock: this.clock,
    gone: new AbortController().signal,
  });

  private async produce({ records }: ProduceRequest): Promise<ProduceReceipt> {
    if (!this.isGone) return new Promise((_, reject) => this.lost.push(reject));
    const { baseSequence } = readBatchHeader(records);
    if (baseSequence !== this.log.length) throw new BrokerError('OUT_OF_ORDER_SEQUENCE_NUMBER');
    this.log.push(baseSequence);
    return RECEIPT;
  }

  write(sequence: number): Promise<ProduceReceipt> {
    const records = producedBatch({ sequence });
    return this.retried.write({ topic: 't', partition: 0, acks: -1, timeoutMs: 30_000, records });
  }

  async lose(write: number): Promise<void> {
    this.lost[write]!(new BrokerError('NOT_LEADER_OR_FOLLOWER'));
    await settle();
  }

  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 20) {
      await settle();
      this.clock.pass(20);
    }
    await settle();
  }
}

describe('idempotent batches whose leader was lost', () => {
  it('are sent to the new leader in order, once the request in flight to the old leader has failed', async () => {
    const world = new LostLeader();
    const first = world.write(0);
    world.isGone = true;
    const others = [world.write(1), world.write(2)];
    await world.pass(100);
    expect(world.log).toEqual([]);
    await world.lose(0);
    await world.pass(100);
    expect(await Promise.all([first, ...others])).toEqual([RECEIPT, RECEIPT, RECEIPT]);
    expect(world.log).toEqual([0, 1, 2]);
  });

  it('are retried and written in order, even if their original requests fail at different times', async () => {
    const world = new LostLeader();
    const writes = [world.write(0), world.write(1)];
    world.isGone = true;
    await world.lose(0);
    writes.push(world.write(2));
    await world.pass(100);
    await world.lose(1);
    await world.pass(100);
    expect(await Promise.all(writes)).toEqual([RECEIPT, RECEIPT, RECEIPT]);
    expect(world.log).toEqual([0, 1, 2]);
  });

  it('fail with OUT_OF_ORDER_SEQUENCE_NUMBER on the new leader if an earlier batch is missing', async () => {
    const world = new LostLeader();
    world.isGone = true;
    await expect(world.write(1)).rejects.toMatchObject({
      errorName: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    });
  });
});

describe('writes without sequence numbers that are held behind a retry', () => {
  async function holdThree() {
    const world = new LostLeader();
    const write = () =>
      world.retried.write({
        topic: 't',
        partition: 0,
        acks: -1,
        timeoutMs: 30_000,
        records: plainBatch('a'),
      });
    const sent = [write(), write()].map((one) => one.catch((error: unknown) => error));
    await world.lose(1);
    const held = [write(), write()].map((one) => one.catch((error: unknown) => error));
    expect(world.lost).toHaveLength(2);
    return { world, errors: Promise.all([...sent, ...held]) };
  }

  it('are sent together once the writes in flight have been answered', async () => {
    const { world } = await holdThree();
    await world.lose(0);
    expect(world.lost).toHaveLength(6);
  });

  it('fail with an earlier write that the client has to send again', async () => {
    const { world, errors } = await holdThree();
    world.lost[0]!(new BrokerError('NETWORK_EXCEPTION'));
    await world.pass(100);
    expect(world.lost).toHaveLength(2);
    const unwritten = { errorName: 'NOT_LEADER_OR_FOLLOWER' };
    expect(await errors).toMatchObject([{ written: 'maybe' }, unwritten, unwritten, unwritten]);
  });

  it('do not fail with an earlier write that is invalid', async () => {
    const { world } = await holdThree();
    world.lost[0]!(new BrokerError('MESSAGE_TOO_LARGE'));
    await world.pass(100);
    expect(world.lost).toHaveLength(5);
  });

  it('fail together when one of them has waited too long', async () => {
    const { world, errors } = await holdThree();
    await world.pass(6000);
    await world.lose(0);
    expect(world.lost).toHaveLength(2);
    expect(await errors).toMatchObject(Array.from({ length: 4 }, () => ({ written: 'no' })));
  });
});

it('the retry timer of a write is canceled when the client disconnects', async () => {
  const world = new World();
  for (let i = 0; i < 3; i += 1) world.refusals.push('NOT_LEADER_OR_FOLLOWER');
  const write = world.write(plainBatch('a'));
  const failed = expect(write).rejects.toThrow(BrokerError);
  await settle();
  world.leaving.abort();
  expect(world.clock.pendingTimers).toBe(0);
  await failed;
});

describe('a write with an unknown outcome', () => {
  it('is retried if its batch has a sequence number, and is written once', async () => {
    const world = new World();
    world.refusals.push('NETWORK_EXCEPTION');
    const receipt = world.write(producedBatch({ sequence: 0 }));
    await world.pass(100);
    expect(await receipt).toBe(RECEIPT);
  });

  it('is not retried by the gateway if the batch has no sequence number', async () => {
    const world = new World();
    world.refusals.push('NETWORK_EXCEPTION');
    await expect(world.write(plainBatch('a'))).rejects.toMatchObject({
      errorName: 'NETWORK_EXCEPTION',
    });
    expect(world.seen).toHaveLength(1);
  });
});

it('a non-retriable error from the leader is returned immediately', async () => {
  const world = new World();
  world.refusals.push('MESSAGE_TOO_LARGE');
  await expect(world.write(plainBatch('a'))).rejects.toMatchObject({
    errorName: 'MESSAGE_TOO_LARGE',
  });
});

describe('an idempotent request whose leader dies before responding', () => {
  it('is sent to the next leader', async () => {
    const world = new World();
    const answers = [new BrokerError('NETWORK_EXCEPTION'), new BrokerError('LEADER_NOT_AVAILABLE')];
    const answer = world.retried.ask(async () => {
      const error = answers.shift();
      if (error !== undefined) throw error;
      return 7;
    });
    await world.pass(100);
    expect(await answer).toBe(7);
  });

  it('is retried for only a few seconds after network errors, and is not retried after a non-retriable error', async () => {
    const world = new World();
    const failing = (name: ErrorName) =>
      world.retried.ask(() => Promise.reject(new BrokerError(name)));
    const lost = expect(failing('NETWORK_EXCEPTION')).rejects.toThrow(BrokerError);
    await expect(failing('UNKNOWN_TOPIC_OR_PARTITION')).rejects.toThrow(BrokerError);
    await world.pass(6000);
    await lost;
  });
});
