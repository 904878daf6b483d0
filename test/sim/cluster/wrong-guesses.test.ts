// Goal: a recovery that rests on a wrong guess is refused or contained, and the recovered cluster
// skips nothing. Method: simulated brokers and an operator, with one fixed mistake in each test.
import { expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { withArchive, type ArchiveWorld } from '../../support/archive-world.ts';
import { BrokerClient, Operator } from '../../support/operator.ts';

const settings = { 'raft.tick.ms': 100, 'raft.heartbeat.ms': 300 };

function withOperator(script: (world: ArchiveWorld, operator: Operator) => Promise<void>) {
  return withArchive({ brokers: 3, settings }, async (world) => {
    await world.create('orders');
    await world.sleep(1000);
    await script(world, new Operator(world, ['orders']));
  });
}

async function cutOff(world: ArchiveWorld, id: number, others: readonly number[]): Promise<void> {
  for (const other of others) world.simulation.network.partition(hostOf(id), hostOf(other));
  await world.sleep(5000);
}

async function reasonsOf({ cluster }: ArchiveWorld, id: number): Promise<string> {
  return (await cluster.broker(id).clusterHealth()).reasons.join(' ');
}

test('a recovery is refused while a lost broker responds to clients', () =>
  withOperator(async (world, operator) => {
    await cutOff(world, 3, [1, 2]);
    await new BrokerClient(world, 1).send('orders', 'acknowledged');
    expect(await operator.recover(3)).toContain('Broker 1 is not lost');
    world.simulation.network.heal();
    await operator.followAdvice(3);
    expect(await new BrokerClient(world, 3).values('orders')).toEqual(['acknowledged']);
  }));

test('fenced brokers say how to save their records before they advise emptying anything', () =>
  withOperator(async (world, operator) => {
    await cutOff(world, 3, [1, 2]);
    await new BrokerClient(world, 1).send('orders', 'acknowledged');
    operator.hidden.add(1).add(2);
    await operator.recover(3);
    world.simulation.network.heal();
    await world.until('both exit', () => operator.exits.size === 2);
    for (const text of [operator.exits.get(1), operator.exits.get(2), await reasonsOf(world, 3)])
      expect(text).toMatch(/log export.* discard|broker discard.*log export/);
    await operator.export(1);
    expect(operator.saved).toContain('acknowledged');
  }));

test('a queue runs every new job after the only replica of its partition was lost', () =>
  withOperator(async (world, operator) => {
    const jobs = (name: string, length: number) => Array.from({ length }, (_, n) => `${name} ${n}`);
    const client = new BrokerClient(world, 3);
    await world.use((one) =>
      one.createTopic({
        name: 'jobs',
        placed: [[1]],
        configs: { 'remote.log.copy.disable': 'true' },
      }),
    );
    await client.send('jobs', ...jobs('old', 50));
    expect(await client.work(['old 2'])).toHaveLength(49);
    world.cluster.kill(1, 'power');
    await world.sleep(5000);
    await operator.recover(3);
    await client.send('jobs', ...jobs('new', 60));
    expect(await client.work()).toEqual(jobs('new', 60));
  }));

async function recoverSeparately(world: ArchiveWorld, operator: Operator): Promise<void> {
  world.cluster.kill(1, 'power');
  await cutOff(world, 2, [3]);
  operator.hidden.add(2).add(3);
  for (const id of [2, 3]) {
    await operator.recover(id);
    await new BrokerClient(world, id).send('orders', `on broker ${id}`);
  }
}

test('of two survivors that were recovered separately, one stops, and both say why', () =>
  withOperator(async (world, operator) => {
    await recoverSeparately(world, operator);
    world.simulation.network.heal();
    await world.sleep(10_000);
    expect([...operator.exits]).toEqual([
      [3, expect.stringMatching(/recovered separately.*log export/)],
    ]);
    expect(await reasonsOf(world, 2)).toContain('It was recovered separately');
  }));

test('a cluster that has replaced its lost brokers does not give way to an old survivor', () =>
  withOperator(async (world, operator) => {
    await recoverSeparately(world, operator);
    world.cluster.kill(2);
    await operator.followAdvice(3);
    await operator.start(2);
    world.simulation.network.heal();
    await world.sleep(30_000);
    expect([...operator.exits.keys()]).toEqual([2]);
    await operator.followAdvice(3);
  }));

test('an interrupted recovery is reported until it has finished by itself', () =>
  withOperator(async (world, operator) => {
    for (const id of [1, 2]) world.cluster.kill(id, 'power');
    await world.sleep(5000);
    await operator.recover(3, 1);
    const { reasons, commands } = await world.broker.clusterHealth();
    expect(reasons[0]).toContain('A recovery is under way');
    expect(commands!.join('')).toBe('');
    await world.sleep(5000);
    expect((await world.broker.clusterHealth()).commands![0]).toContain('broker replace');
  }));
