// Goal: a committed offset of 0 is returned as the log start offset. While the partition has no
// leader, the offset fetch fails with a retriable error. After a minute without a leader, it
// returns 0.
// Method: partition leaders whose responses the test controls, and a manual clock.
import { describe, expect, it } from 'vitest';
import { LogStarts } from '../../../../src/features/groups/log-starts.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';
import { errorOf } from '../../../support/group-member.ts';

const SECOND = 1000;

class Rig {
  nowMs = 0;
  answer: number | ErrorName = 0;
  private readonly starts = new LogStarts({
    clock: { monotonic: () => this.nowMs },
    hasLeader: () => typeof this.answer === 'number',
    logStart: () =>
      typeof this.answer === 'number'
        ? Promise.resolve(this.answer)
        : Promise.reject(new BrokerError(this.answer)),
  });

  async offset(committed: number): Promise<number | string | undefined> {
    const one = { topic: 'orders', partition: 0, offset: committed, metadata: '' };
    const found = this.starts.clampToLogStart([one]);
    const error = await errorOf(found);
    return error === 'no error' ? (await found)[0]!.offset : error;
  }
}

describe('fetching a committed offset of 0', () => {
  it('returns the log start offset, but other committed offsets are returned unchanged', async () => {
    const rig = new Rig();
    rig.answer = 5;
    expect(await rig.offset(0)).toBe(5);
    expect(await rig.offset(3)).toBe(3);
  });

  it('fails with COORDINATOR_LOAD_IN_PROGRESS if the log start offset cannot be looked up because the partition has no leader', async () => {
    const rig = new Rig();
    rig.answer = 'LEADER_NOT_AVAILABLE';
    expect(await rig.offset(0)).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(await rig.offset(3)).toBe(3);
    rig.answer = 5;
    expect(await rig.offset(0)).toBe(5);
  });

  it('returns a retriable error while the partition has no leader, but falls back to offset 0 after a minute', async () => {
    const rig = new Rig();
    rig.answer = 'LEADER_NOT_AVAILABLE';
    const answers = [];
    for (; rig.nowMs <= 70 * SECOND; rig.nowMs += 10 * SECOND) answers.push(await rig.offset(0));
    expect(answers.lastIndexOf('COORDINATOR_LOAD_IN_PROGRESS')).toBe(5);
    expect(answers.slice(6)).toEqual([0, 0]);
  });

  it('fails with a retriable error again if the partition is leaderless an hour after an earlier failure', async () => {
    const rig = new Rig();
    rig.answer = 'LEADER_NOT_AVAILABLE';
    await rig.offset(0);
    rig.nowMs += 3600 * SECOND;
    expect(await rig.offset(0)).toBe('COORDINATOR_LOAD_IN_PROGRESS');
  });

  it('returns the offset unchanged if the topic has been deleted', async () => {
    const rig = new Rig();
    rig.answer = 'UNKNOWN_TOPIC_OR_PARTITION';
    expect(await rig.offset(0)).toBe(0);
  });
});
