// Goal: clients end up on all brokers of the machines that they list, and a client that cannot or should
// not use the others keeps working as before.
// Method: three simulated machines with two brokers each. Clients list brokers 1 to 3.
import { expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';
import { clientOfMachines } from '../../support/sim-clients.ts';

const LISTED = [1, 2, 3];
const UNLISTED = [4, 5, 6];
const MINUTE_MS = 60_000;

function withMachines(script: (world: World) => Promise<void>, machines = 3): Promise<void> {
  const options = {
    brokers: 6,
    machineOf: (id: number) => `machine-${id % machines}`,
    hasGateways: true,
    // Fewer heartbeats make the minutes cheap.
    settings: {
      'raft.tick.ms': 100,
      'raft.heartbeat.ms': 1000,
      'raft.election.timeout.min.ms': 4000,
      'raft.election.timeout.max.ms': 8000,
    },
    virtualMsMax: 60 * MINUTE_MS,
  };
  return inWorld(options, async (world) => {
    await pause(world.simulation, 10_000);
    await script(world);
  });
}

async function connect(
  world: World,
  count: number,
  listed = LISTED,
  options?: Parameters<typeof clientOfMachines>[3],
) {
  const clients = Array.from({ length: count }, async (_, at) => {
    const host = `client-${at}`;
    const client = clientOfMachines(world, host, listed, {
      ...options,
      config: { probeIntervalMs: 30_000, ...options?.config },
    });
    const producer = client.kafka.producer();
    await producer.connect();
    return { ...client, host, producer };
  });
  return Promise.all(clients);
}

type Client = Awaited<ReturnType<typeof connect>>[number];
const brokersOf = (clients: readonly Client[]): number[] => clients.flatMap((one) => one.brokers());
const usedBy = (clients: readonly Client[]): number[] =>
  [...new Set(brokersOf(clients))].sort((a, b) => a - b);

test('clients spread over all brokers without losing a write, and return after a restart', () =>
  withMachines(async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: 'jobs', partitionCount: 1, replicationFactor: 3 });
    const clients = await connect(world, 24);
    expect(usedBy(clients)).toEqual(LISTED);
    for (let round = 0; round < 13; round += 1) {
      await Promise.all(
        clients.map(({ producer }) => producer.send({ topic: 'jobs', messages: [{ value: 'a' }] })),
      );
      await pause(simulation, 5000);
    }
    expect(await readAll(cluster.broker(1), 'jobs')).toHaveLength(13 * 24);
    expect(usedBy(clients)).toEqual([...LISTED, ...UNLISTED]);
    const before = brokersOf(clients);
    expect(before).toHaveLength(24);

    cluster.kill(5);
    await pause(simulation, 65_000);
    await cluster.startBroker(5);
    await pause(simulation, 6 * MINUTE_MS);
    expect(brokersOf(clients)).toEqual(before);
  }));

test.each([
  { who: 'a page', listed: LISTED, options: { isBrowser: true } },
  { who: 'a client that lists all brokers', listed: [...LISTED, ...UNLISTED], options: {} },
  {
    who: 'a client behind a proxy',
    listed: [],
    options: { config: { brokers: ['ws://proxy:81'] } },
  },
])('$who opens no other connection', ({ listed, options }) =>
  withMachines(async (world) => {
    world.simulation.network.forward({ host: 'proxy', port: 81 }, { host: hostOf(1), port: 8080 });
    const clients = await connect(world, 5, listed, options);
    await pause(world.simulation, 70_000);
    expect(clients.map((one) => one.attempts())).toEqual([1, 1, 1, 1, 1]);
  }),
);

test('a client opens no other connection if all brokers advertise one load balancer', () =>
  withMachines(async (world) => {
    const { cluster, simulation } = world;
    simulation.network.forward({ host: 'proxy', port: 81 }, { host: hostOf(1), port: 8080 });
    for (const node of cluster.nodes) node.register({ host: 'proxy', httpPort: 81 });
    await pause(simulation, 2000);
    const clients = await connect(world, 5, [], { config: { brokers: ['ws://proxy:81'] } });
    await pause(simulation, 70_000);
    expect(clients.map((one) => one.attempts())).toEqual([1, 1, 1, 1, 1]);
  }));

test('behind a firewall, a client keeps its connection and soon stops trying others', () =>
  withMachines(async (world) => {
    const { cluster, simulation } = world;
    const clients = await connect(world, 5, [1]);
    for (const { host } of clients)
      for (const id of cluster.ids.slice(1)) simulation.network.partition(host, hostOf(id));
    await pause(simulation, 16 * MINUTE_MS);
    expect(brokersOf(clients)).toEqual([1, 1, 1, 1, 1]);
    expect(Math.max(...clients.map((one) => one.attempts()))).toBe(1 + 3);
  }, 1));

test('a client stays on the machines that it lists, however near the others are', () =>
  withMachines(async (world) => {
    const clients = await connect(world, 24, [1, 2]);
    await pause(world.simulation, 70_000);
    expect(usedBy(clients)).toEqual([1, 2, 4, 5]);
  }));

test('a client stays with a load balancer that has the same port as the brokers', () =>
  withMachines(async (world) => {
    const port = world.cluster.endpointOf(1).httpPort;
    world.simulation.network.forward({ host: 'balancer', port }, { host: hostOf(1), port: 8080 });
    const clients = await connect(world, 5, [], { config: { brokers: [`ws://balancer:${port}`] } });
    await pause(world.simulation, 70_000);
    expect(clients.map((one) => one.attempts())).toEqual([1, 1, 1, 1, 1]);
  }));
