// Goal: the metrics behind the outage alerts do not depend on a controller.
// Method: simulated brokers with the real meter.
import { expect, test } from 'vitest';
import { alertRules } from '../../../src/cli/generate/prometheus-rules.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

test.each([1, 2, 3])('broker %i reports the outage when the other two are down', (survivor) => {
  const meters = new Map<number, PrometheusMeter>();
  const meterOf = (id: number): PrometheusMeter => {
    meters.set(id, new PrometheusMeter({ processMetrics: false }));
    return meters.get(id)!;
  };
  const gauges = async (id: number) => {
    const text = await meters.get(id)!.metricsText();
    const read = (name: string) => Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1]);
    return {
      leaderless: read('flotilla_leaderless_partitions'),
      hasController: read('flotilla_has_controller'),
    };
  };
  return inWorld({ brokers: 3, meterOf }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: 'orders', partitionCount: 6 });
    await pause(simulation, 5000);
    expect(await gauges(survivor)).toEqual({ leaderless: 0, hasController: 1 });

    const others = cluster.ids.filter((id) => id !== survivor);
    for (const id of others) cluster.kill(id, 'power');
    await pause(simulation, 10_000);
    expect(await gauges(survivor)).toEqual({ leaderless: 6, hasController: 0 });

    for (const id of others) await cluster.startBroker(id);
    await pause(simulation, 10_000);
    expect(await gauges(survivor)).toEqual({ leaderless: 0, hasController: 1 });
  });
});

test('a missing controller and a job without targets are critical alerts', () => {
  const critical = alertRules('brokers').filter(({ labels }) => labels.severity === 'critical');
  expect(critical.map(({ expr }) => expr)).toEqual(
    expect.arrayContaining([
      'flotilla_has_controller{job="brokers"} == 0',
      'absent(up{job="brokers"})',
    ]),
  );
});

test('a pre-vote that fails does not count as an election', () => {
  const meters: PrometheusMeter[] = [];
  const meterOf = (id: number) => (meters[id] = new PrometheusMeter({ processMetrics: false }));
  const timeouts = async (): Promise<number> => {
    const texts = await Promise.all([2, 3].map((id) => meters[id]!.metricsText()));
    const pattern = /^flotilla_raft_elections_total\{reason="election-timeout"\} (\d+)$/m;
    return texts.reduce((sum, text) => sum + Number(pattern.exec(text)![1]), 0);
  };
  return inWorld({ brokers: 3, meterOf }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: 'orders', placed: [[1, 2, 3]] });
    await pause(simulation, 2000);
    const before = await timeouts();
    simulation.network.partition(hostOf(1), hostOf(2));
    await pause(simulation, 10_000);
    expect(await timeouts()).toBe(before);

    cluster.kill(1);
    await pause(simulation, 3000);
    expect(await timeouts()).toBeGreaterThan(before);
  });
});
