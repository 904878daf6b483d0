// Goal: given all addresses, a command that only reads gives the majority's answer.
// Method: each broker of a test cluster is cut off from its peers in turn, and named first.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reachesController } from '../../../src/api/broker-choice.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { eventually } from '../../support/eventually.ts';
import { commitOf } from '../../support/group-member.ts';
import { flotilla } from '../../support/run-command.ts';
import { startCommand } from '../../support/running-command.ts';
import { produceText } from '../../support/text-records.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, topics: { orders: 3 } });
  const client = await cluster.client();
  await produceText(client, 'orders', ['a', 'b'], 1);
  await eventually(() => client.group(commitOf('billing', 'orders', 0)));
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** What each command must print. Only the majority knows the topic `new-CUT`. */
const ANSWERS = {
  leaders: 'new-CUT',
  'topic list': 'new-CUT',
  'topic describe new-CUT': 'new-CUT',
  'topic config new-CUT': 'retention.ms',
  'consume orders -e': 'a\nb\n',
  'cluster health': '2 of 3 connected',
  'cluster describe --json': '"isController": true',
  'cluster moves': '',
  'cluster upgrade': 'Broker CUT did not report a version',
  doctor: '[Bb]roker CUT',
  'group list': 'billing',
  'group describe billing': 'orders',
  'group explain billing': '',
  'group history billing': '',
  'group config billing': 'session.timeout',
  'group seek billing --to end --json': '"partition": 1,\\s+("from": null,\\s+)?"to": 2',
  'raft describe new-CUT/0': 'leader',
  'raft history new-CUT/0': '',
  'scheduled list new-CUT': '',
  'txn list': '',
  'user list': '',
  'acl list': '',
  'acl why ann read topic orders': '',
  'quota list': '',
};

it.each([1, 2, 3])('broker %i is cut off', async (cut) => {
  const others = [1, 2, 3].filter((id) => id !== cut);
  const urls = [cut, ...others].map((id) => cluster.urls[id - 1]!);
  const target = ['--broker', urls.join()];
  using leaders = await startCommand(['leaders', '--watch', ...target]);
  using health = await startCommand(['cluster', 'health', '--watch', '--json', ...target]);
  await expect.poll(() => leaders.stdout !== '' && health.stdout !== '').toBe(true);
  cluster.partition(cut, others);
  const [alone, majority] = [
    await cluster.client({ broker: cut }),
    await cluster.client({ broker: others[0]! }),
  ];
  await expect.poll(() => alone.describeCluster().then(reachesController)).toBe(false);
  await expect
    .poll(() => majority.clusterHealth())
    .toMatchObject({ brokersConnected: 2, partitionsWithoutLeader: 0 });
  await eventually(() => majority.createTopic({ name: `new-${cut}`, replicationFactor: 3 }));
  await expect.poll(() => leaders.stdout).toContain(`new-${cut}`);
  await expect.poll(() => health.stdout).toMatch(/"brokersConnected":2.*\n$/);
  for (const [line, answer] of Object.entries(ANSWERS)) {
    const { stdout, stderr } = await flotilla([
      ...line.replace('CUT', `${cut}`).split(' '),
      ...target,
    ]);
    expect.soft(stdout.toString(), line).toMatch(new RegExp(answer.replace('CUT', `${cut}`)));
    // If the other brokers are slow to respond, `consume` tries the first one and says so, once.
    const notices = stderr.replace(/^.*orders\/0 has been unreadable for .*$/m, '');
    expect
      .soft(`${stdout.toString()}${notices}`, line)
      .not.toMatch(/^Error|out of date|cluster recover|Writes are failing/m);
  }
  const single = await flotilla(['cluster', 'health', '--broker', urls[0]!]);
  expect(single.stdout.toString()).toContain('1 of 3 connected');
  using consumer = await startCommand(['consume', 'orders', '-o', 'start', '--broker', urls[0]!]);
  await expect.poll(() => consumer.stderr).toContain('Waiting for the offsets of orders');
  cluster.heal();
  await expect.poll(() => consumer.stdout).toBe('a\nb\n');
  await cluster.ready();
});

it('a lone survivor shows what it knows, also if silent brokers are named before it', async () => {
  await using real = await ClusterProcesses.start();
  await real.createTopic('orders');
  await real.waitHealthy();
  for (const id of [1, 2]) real.signal(id, 'SIGSTOP');
  await expect
    .poll(() =>
      real
        .ask((broker) => broker.describeTopics(), 3)
        .then(
          () => true,
          () => false,
        ),
    )
    .toBe(false);
  const { code, stdout, stderr } = await flotilla(['leaders', '--broker', real.urls.join()]);
  await real.kill9All();
  expect([code, stdout.toString()], stderr).toEqual([0, expect.stringContaining('orders')]);
});
