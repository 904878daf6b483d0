// Goal: a leader reports the end of an epoch as Kafka does, including epochs whose records
// retention has removed. Method: random elections, appends and removals on a single-voter replica,
// compared with a simple model of Kafka's epoch list.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { PartitionService } from '../../../src/cluster/replicas/partition-service.ts';
import { nodeId, offset, term } from '../../../src/model/ids.ts';
import { endOfEpoch } from '../../../src/partition/epoch-end-offsets.ts';
import type { Message } from '../../../src/raft/messages.ts';
import { baseOffsetAt } from '../../../src/record/batch-header.ts';
import { singleReplica, type SingleReplica } from '../../support/single-replica.ts';

type Step =
  | { readonly kind: 'append'; readonly records: number }
  | { readonly kind: 'elect'; readonly others: number }
  | { readonly kind: 'remove'; readonly quarters: number };

const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constant('append' as const), records: fc.integer({ min: 1, max: 4 }) }),
    fc.record({ kind: fc.constant('elect' as const), others: fc.integer({ min: 1, max: 3 }) }),
    fc.record({ kind: fc.constant('remove' as const), quarters: fc.nat(4) }),
  ),
  { maxLength: 20 },
);

/** A reference model of Kafka's leader epoch cache: each epoch with its start offset. */
class EpochList {
  private began: { epoch: number; startOffset: number }[] = [];

  /**
   * Starts a new epoch at the log end. If the previous epoch started at the same offset, it has no
   * records and is dropped.
   */
  elected(epoch: number, logEnd: number): void {
    this.began = this.began.filter(({ startOffset }) => startOffset < logEnd);
    this.began.push({ epoch, startOffset: logEnd });
  }

  /**
   * Advances the log start to `startOffset`. The epoch that contains this offset is shortened to
   * begin there, and all earlier epochs are dropped.
   */
  removedBefore(startOffset: number): void {
    const last = this.began.findLast((one) => one.startOffset <= startOffset);
    if (last === undefined) return;
    this.began = this.began.filter((one) => one.startOffset > startOffset);
    this.began.unshift({ epoch: last.epoch, startOffset });
  }

  endOf(epoch: number, logEnd: number): { epoch: number; endOffset: number } | undefined {
    if (epoch === this.began.at(-1)?.epoch) return { epoch, endOffset: logEnd };
    if (epoch < 0) return undefined;
    const next = this.began.find((one) => one.epoch > epoch);
    if (next === undefined) return undefined;
    const known = this.began.findLast((one) => one.epoch <= epoch);
    return { epoch: known?.epoch ?? epoch, endOffset: next.startOffset };
  }
}

/**
 * Advances the term by `others`, as if other replicas had been the leader in those terms. Then
 * elects this replica again, and returns its new term.
 */
async function elect({ replica, sync }: SingleReplica, others: number): Promise<number> {
  const later = term(replica.raft.currentTerm + others);
  const message: Message = {
    kind: 'request-vote-response',
    isPreVote: false,
    term: later,
    voteGranted: false,
  };
  replica.step({ kind: 'received', from: nodeId(2), message });
  replica.step({ kind: 'campaign-requested' });
  for (let turn = 0; turn < 5; turn += 1) await sync();
  expect(replica.isServing).toBe(true);
  return replica.raft.currentTerm;
}

async function perform(step: Step, rig: SingleReplica, epochs: EpochList): Promise<void> {
  const { replica, log } = rig;
  if (step.kind === 'append') {
    void rig.append(step.records);
    return rig.sync();
  }
  if (step.kind === 'elect')
    return epochs.elected(await elect(rig, step.others), replica.logEndOffset);
  const { logStartOffset } = log;
  const before =
    logStartOffset + Math.round((step.quarters / 4) * (replica.logEndOffset - logStartOffset));
  await log.deleteBefore(offset(before), replica.commitIndex);
  epochs.removedBefore(log.logStartOffset);
}

describe('the end offset of a leader epoch', () => {
  test("matches a model of Kafka's behavior after any sequence of elections, writes and record removals", async () => {
    await fc.assert(
      fc.property(steps, async (some) => {
        const rig = await singleReplica();
        const epochs = new EpochList();
        epochs.elected(rig.replica.raft.currentTerm, 0);
        for (const step of some) {
          await perform(step, rig, epochs);
          for (let epoch = -1; epoch < rig.replica.raft.currentTerm + 2; epoch += 1) {
            const expected = epochs.endOf(epoch, rig.replica.logEndOffset);
            expect(endOfEpoch(rig.replica, epoch), `epoch ${epoch}`).toEqual(expected);
          }
        }
      }),
      { numRuns: 200 },
    );
  });
});

describe('a reader that started at the log end reported by a new leader', () => {
  const LIMITS = { fetchBytesMax: 1 << 20, waitMsMax: 0, timeoutMsMax: 0 };
  const READ = { topic: 'orders', partition: 0, bytesMin: 0, bytesMax: 1 << 20, waitMsMax: 0 };

  test('can fetch from that offset before the new leader has written any records', async () => {
    const rig = await singleReplica();
    const service = new PartitionService(rig.clock, LIMITS, { fetched: () => undefined }, () =>
      expect.unreachable(),
    );
    void rig.append(3);
    await rig.sync();
    const lastFetchedEpoch = term(await elect(rig, 1));
    const readOn = async (): Promise<number[]> => {
      const request = { ...READ, offset: offset(3), lastFetchedEpoch };
      const { batches } = await service.fetch(rig.replica, request);
      return batches.map(baseOffsetAt);
    };
    expect(await readOn()).toEqual([]);
    void rig.append(1);
    await rig.sync();
    expect(await readOn()).toEqual([3]);
    await elect(rig, 1);
    expect(await readOn()).toEqual([3]);
  });

  test('can still fetch from that offset in the next term, even if that leader wrote no records', async () => {
    const rig = await singleReplica();
    const service = new PartitionService(rig.clock, LIMITS, { fetched: () => undefined }, () =>
      expect.unreachable(),
    );
    void rig.append(3);
    const lastFetchedEpoch = term(await elect(rig, 1));
    await elect(rig, 1);
    void rig.append(1);
    await rig.sync();
    const request = { ...READ, offset: offset(3), lastFetchedEpoch };
    const { batches } = await service.fetch(rig.replica, request);
    expect(batches.map(baseOffsetAt)).toEqual([3]);
  });
});
