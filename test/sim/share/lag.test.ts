// Goal: the lag of a queue is the work that could run now, and waiting retries are counted apart.
// Method: simulated brokers with the real meter.
import { expect, it } from 'vitest';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { withQueue } from '../../support/queue-world.ts';
import { numbered, onShareStage, QUEUE } from '../../support/share-stage.ts';

it('the admin API counts a retry as lag once it is due, also without workers', () =>
  withQueue(
    async (world) => {
      const progress = async () =>
        (await world.admin.fetchShareGroupOffsets({ groupId: 'workers' }))[0]!.partitions[0];
      await world.send(...numbered(300));
      await using worker = await world.worker();
      await worker.run(
        (job) => void (Number(job.offset) % 3 ? job.retry('5h') : job.postpone('20s')),
      );
      await world.cluster.sleep('5s');
      await worker.stop();
      expect(await progress()).toMatchObject({ lag: 0, delayed: 300, unfinished: 300 });
      await world.send('new');
      await world.cluster.sleep('20s');
      expect(await progress()).toMatchObject({ lag: 101, delayed: 200, unfinished: 300 });
    },
    { brokers: 5 },
  ));

it.each([0, 3_600_000])(
  'the metrics and views agree, with a coordinator whose clock is %i ms ahead',
  (aheadMs) => {
    const meters = [1, 2, 3].map(() => new PrometheusMeter({ processMetrics: false }));
    const settings = { 'group.share.session.timeout.ms': 60_000 };
    return onShareStage({ meterOf: (id) => meters[id - 1]!, settings }, async (queue, stage) => {
      const shown = async () => {
        const text = await meters[2]!.metricsText();
        const [metric, delayed, seconds] = ['lag', 'delayed_records', 'lag_seconds'].map((name) =>
          Math.round(
            Number(RegExp(`^flotilla_group_${name}{.*partition="0".* (.*)`, 'm').exec(text)?.[1]),
          ),
        );
        const { groups } = await stage.broker.group({ kind: 'list', withLag: true });
        const view = await viewGroup(stage.broker, QUEUE);
        return { lags: [metric, groups[0]!.lag, view!.partitions[0]!.lag], delayed, seconds };
      };
      await queue.add(numbered(30));
      const member = await queue.join('ann');
      await member.tell('release', await member.fetch(20), { afterMs: 600_000 });
      await member.tell('release', await member.fetch(10), { afterMs: 50_000 });
      stage.simulation.skewOf(hostOf(3)).wallMs += aheadMs;
      await shown();
      await stage.pause(20_000);
      expect(await shown()).toEqual({ lags: [0, 0, 0], delayed: 30, seconds: 0 });
      const { topic } = (await queue.progress())!;
      const readers = await stage.broker.group({ kind: 'list', withLag: true, topic });
      expect(readers.groups).toMatchObject([{ lag: 0, delayed: 30 }]);
      const all = await stage.broker.group({ kind: 'list', withLag: true });
      expect(all.groups).toMatchObject([{ lag: 0, delayed: 30 }]);
      // Kafka's DescribeShareGroupOffsets and older clients report this field.
      expect((await queue.progress())?.lag).toBe(30);
      const { findings } = (await explanationOf(stage.broker, QUEUE))!;
      expect(findings.at(-1)!.text).toContain('30 records are waiting for a retry');

      await queue.add(['new']);
      await stage.pause(1000);
      await shown();
      await stage.pause(5000);
      expect(await shown()).toEqual({ lags: [1, 1, 1], delayed: 30, seconds: 5 });
      await member.tell('accept', await member.fetch());
      await stage.pause(34_000);
      expect(await shown()).toEqual({ lags: [10, 10, 10], delayed: 20, seconds: 10 });
    });
  },
);

it('members that postpone every job are not said to have stopped fetching', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    await queue.add(numbered(100));
    const member = await queue.join('ann');
    for (let round = 0; round < 12; round += 1) {
      await member.tell('release', await member.fetch(1), { isPostponed: true, afterMs: 0 });
      await Promise.all([stage.pause(5000), member.heartbeat()]);
    }
    const { findings } = (await explanationOf(stage.broker, QUEUE))!;
    expect(findings.map(({ kind }) => kind)).not.toContain('members-idle');
  }));
