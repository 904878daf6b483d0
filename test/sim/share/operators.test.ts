// Goal: operators see the true state of a share group: its lag, and what is stuck.
// Method: simulated brokers, and members that the test drives step by step into each state.
import { expect, it } from 'vitest';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import type { Finding } from '../../../src/api/views/group-diagnostic-finding.ts';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { groupsOf, stuckGroupChecks } from '../../../src/cli/doctor/group-checks.ts';
import { LETTERS, numbered, onShareStage, QUEUE } from '../../support/share-stage.ts';
import { A, type Stage } from '../../support/transaction-stage.ts';

const PATIENT = { settings: { 'group.share.session.timeout.ms': 60_000 } };

async function findings(stage: Stage, groupId = QUEUE): Promise<Record<string, Finding>> {
  const explanation = await stage.insist(() => explanationOf(stage.broker, groupId));
  return Object.fromEntries(explanation!.findings.map((one) => [`${one.level} ${one.kind}`, one]));
}

it('the lag of a share group includes only unfinished records, even if the start offset does not advance', () => {
  const meters = [1, 2, 3].map(() => new PrometheusMeter({ processMetrics: false }));
  return onShareStage({ meterOf: (id) => meters[id - 1]! }, async (queue, stage) => {
    await queue.add(numbered(10));
    const member = await queue.join('ann');
    const jobs = await member.fetch(6);
    await member.tell('accept', jobs.slice(1));
    const listed = async (topic?: string) => {
      const asked = { kind: 'list', withLag: true, ...(topic && { topic }) } as const;
      const { groups } = await stage.broker.group(asked);
      return groups.map(({ type, members, lag }) => ({ type, members, lag }));
    };
    await stage.until(listed, [{ type: 'share', members: 1, lag: 5 }]);
    await stage.until(() => listed(A.topic), [{ type: 'share', members: 1, lag: 5 }]);
    const lags = async () =>
      (await meters[2]!.metricsText()).match(/^flotilla_group_lag\{.*partition="0".*/gm);
    await stage.until(lags, [
      'flotilla_group_lag{group="jobs",topic="orders",partition="0",partition_index="0"} 5',
    ]);
    expect(await listed('other')).toEqual([]);
    const view = await viewGroup(stage.broker, QUEUE);
    expect(view!.partitions[0]).toMatchObject({ offset: 0, end: 10, lag: 5 });
    expect(view!.partitions[0]!.delivery!.records).toMatchObject([
      { firstOffset: 0, lastOffset: 0, state: 'acquired', memberId: 'ann' },
    ]);
    expect(Object.keys(await findings(stage))).toEqual(['notice no-dead-letters', 'fine reading']);
    await member.leave();
    expect((await findings(stage))['problem nobody-reads']?.text).toContain(
      '5 records are waiting',
    );
  });
});

it('a share group is no longer reported as catching up after its last member has left', () =>
  onShareStage({}, async (queue, stage) => {
    const listed = async () =>
      (await stage.broker.group({ kind: 'list', withLag: true })).groups[0]!;
    await queue.add(numbered(10));
    const member = await queue.join('ann');
    const jobs = await member.fetch();
    await stage.until(async () => (await listed()).lag, 10);
    await stage.pause(11_000);
    await member.tell('accept', jobs);
    await stage.until(async () => (await listed()).trend, 'draining');
    await member.leave();
    expect((await listed()).trend).toBe('unread');
  }));

it('the diagnosis of a share group names a member that holds a record for a long time, even if the member renews the lock', () =>
  onShareStage(PATIENT, async (queue, stage) => {
    await queue.useDeadLetters();
    await queue.add(['slow']);
    const member = await queue.join('ann');
    const jobs = await member.fetch(1, { lockMs: 40_000 });
    expect(Object.keys(await findings(stage))).toEqual(['fine reading']);
    await stage.pause(16_000);
    expect(Object.keys(await findings(stage))).toEqual(['notice records-held', 'fine reading']);
    await stage.pause(20_000);
    await Promise.all([member.tell('renew', jobs), member.heartbeat()]);
    await stage.pause(5000);
    expect((await findings(stage))['problem records-held']).toMatchObject({
      text: expect.stringMatching(/^Member ann on host has held offset 0 of orders\/0 for 4\d s/),
      command: 'npx flotilla consume orders -p 0 -o 0 -n 1',
    });
  }));

it("the diagnosis of a share group reports that repeatedly failing records have used up a partition's record locks", () =>
  onShareStage({}, async (queue, stage) => {
    await queue.configure({ 'share.partition.max.record.locks': '2' });
    await queue.add(numbered(5));
    const member = await queue.join('ann');
    await member.tell('release', await member.fetch(), { reason: 'No disk' });
    expect(Object.keys(await findings(stage)).filter((one) => one.startsWith('problem'))).toEqual(
      [],
    );
    await member.tell('release', await member.fetch(), { reason: 'No disk' });
    await member.fetch();
    await stage.pause(16_000);
    await member.heartbeat();
    const found = await findings(stage);
    expect(found['problem locks-taken']?.text).toContain('3 new records cannot be delivered');
    expect(found['problem records-fail']?.text).toContain(
      'has failed 2 times, most recently with: No disk. After 5 attempts, a record is dropped.',
    );
    expect(found['problem no-dead-letters']?.command).toContain('topic create dlq.jobs');
    expect(await stuckGroupChecks(stage.broker, await groupsOf(stage.broker))).toMatchObject([
      { isOk: false, next: 'npx flotilla group explain jobs' },
    ]);
  }));

it('the diagnosis of a share group explains why dead letters cannot be written, and suggests a command that fixes the problem', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await stage.broker.deleteTopic(LETTERS.topic);
    await queue.add(['bad']);
    const member = await queue.join('ann');
    await member.tell('reject', await member.fetch());
    await stage.pause(1000);
    const found = await findings(stage);
    expect(Object.keys(found)).toEqual(['problem dead-letters-blocked']);
    expect(found['problem dead-letters-blocked']!.command).toMatch(
      /^npx flotilla topic create dlq/,
    );
  }));

it('the diagnosis of a share group distinguishes members that send heartbeats but do not fetch from members that have stopped sending heartbeats', () =>
  onShareStage(PATIENT, async (queue, stage) => {
    await queue.useDeadLetters();
    const member = await queue.join('ann');
    await member.fetch();
    await queue.add(['first']);
    for (let beats = 0; beats < 6; beats += 1) {
      await stage.pause(5000);
      await member.heartbeat();
    }
    await stage.until(async () => Object.keys(await findings(stage)), ['problem members-idle']);
    await stage.pause(31_000);
    expect(Object.keys(await findings(stage))).toContain('problem member-silent');
    await stage.pause(31_000);
    expect(Object.keys(await findings(stage))).toEqual([
      'problem nobody-reads',
      'notice member-lost',
    ]);
  }));

it('the diagnosis of a consumer group names the member that delays a rebalance by not revoking its partitions', () =>
  onShareStage({}, async (_queue, stage) => {
    const beat = (memberId: string, memberEpoch: number) =>
      stage.insist(() =>
        stage.broker.group<'consumer-heartbeat'>({
          kind: 'consumer-heartbeat',
          groupId: 'shop',
          memberId,
          memberEpoch,
          clientId: 'test',
          clientHost: '/host',
          ...(memberEpoch === 0 && { topics: [A.topic], owned: [], rebalanceTimeoutMs: 60_000 }),
        }),
      );
    const ann = await beat('ann', 0);
    await stage.pause(2000);
    const { memberEpoch } = await beat('ann', ann.memberEpoch);
    const bob = await beat('bob', 0);
    await stage.pause(2000);
    await Promise.all([beat('ann', memberEpoch), beat('bob', bob.memberEpoch)]);
    expect(Object.keys(await findings(stage, 'shop'))).toEqual(['fine rebalancing']);
    await stage.pause(6000);
    expect((await findings(stage, 'shop'))['problem keeps-partitions']).toMatchObject({
      memberId: 'ann',
      text: expect.stringMatching(/Other members are waiting for orders\/[01]\./),
    });
  }));
