// Goal: when its broker is cut off from the cluster, a client switches brokers only once, and gives
// the requests in flight time to complete.
// Method: the client's `Cluster` object and two brokers in virtual time. The test controls when
// responses arrive.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../../src/client/cluster/cluster.ts';
import type { ApiName } from '../../../../src/client/cluster/request-observer.ts';
import { createLogger } from '../../../../src/client/logger.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { logLevel } from '../../../../src/client/kafkajs-enums.ts';
import { batchOf } from '../../../support/sim-broker.ts';
import { ProducerWorld, URLS } from '../producer/producer-world.ts';

const REQUEST_TIMEOUT_MS = 30_000;
const LEAVES = 'trying another broker';

let world: ProducerWorld;
let cluster: Cluster;

beforeEach(async () => {
  world = await ProducerWorld.start();
  const platform = world.platform();
  const { clock, logCreator } = platform;
  cluster = new Cluster({
    platform,
    logger: createLogger({ level: logLevel.WARN, logCreator, clock }),
    brokers: URLS,
    isSecure: false,
    login: {},
    clientId: 'c',
    connectionTimeoutMs: 1000,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    probeIntervalMs: 2000,
    metadataMaxAgeMs: 300_000,
    retry: {},
    listeners: {
      isObserved: () => false,
      request: () => undefined,
      requestTimeout: () => undefined,
      queueSize: () => undefined,
    },
  });
  await world.sim.run(cluster.connect());
});
afterEach(() => world.sim.run(cluster.disconnect()));

const pause = (ms: number): Promise<void> => world.sim.run(world.pause(ms), ms + 1000);

/**
 * Starts a fake produce request for the partition. The request fails with REQUEST_TIMED_OUT after
 * `ms`.
 */
function timesOut(partition: number, ms: number): Promise<unknown> {
  const timedOut = async (): Promise<never> => {
    await world.pause(ms);
    throw new BrokerError('REQUEST_TIMED_OUT');
  };
  const about = `t/${partition}`;
  return cluster
    .send('Produce', cluster.currentConnection()!, timedOut, { about })
    .catch(() => undefined);
}

function beCutOff(): void {
  const startedMs = cluster.options.platform.clock.monotonic() - 3000;
  cluster.refused(new BrokerError('LEADER_NOT_AVAILABLE'), {
    startedMs,
    about: 't/0',
  });
}

it('the log of a switch gives the error of the broker', async () => {
  const full = async (): Promise<never> => {
    await world.pause(3000);
    throw new BrokerError('COORDINATOR_NOT_AVAILABLE', 'Broker 1 has no memory for more groups.');
  };
  cluster.send('JoinGroup', cluster.currentConnection()!, full).catch(() => undefined);
  await pause(3500);
  const lines = world.lines.filter((line) => line.includes(LEAVES));
  expect(lines).toEqual([expect.stringContaining('no memory for more groups')]);
  expect(lines[0]).not.toContain('leader');
});

it('the client switches brokers only once when several requests time out together', async () => {
  for (let partition = 0; partition < 5; partition += 1) void timesOut(partition, 10_000);
  await pause(10_500);
  expect(world.lines.filter((line) => line.includes(LEAVES))).toHaveLength(1);
  expect(world.connectedTo).toEqual(['b1', 'b2']);
  void timesOut(0, 4000);
  await pause(4500);
  expect(world.connectedTo).toEqual(['b1', 'b2', 'b1']);
});

describe('after the client switches brokers, the old connection', () => {
  it.each<[what: string, api: ApiName, answerMs: number, closedMs: number]>([
    ['after one second if no request is in flight', 'Heartbeat', 10, 1000],
    ['as soon as a pending JoinGroup request gets its response', 'JoinGroup', 5000, 5000],
    [
      'after the request timeout if a pending JoinGroup request gets no response in time',
      'JoinGroup',
      90_000,
      REQUEST_TIMEOUT_MS,
    ],
    [
      'after one second even if a produce request is in flight, because other sends are waiting for it',
      'Produce',
      5000,
      1000,
    ],
  ])('is closed %s', async (_, api, answerMs, closedMs) => {
    const left = cluster.currentConnection()!;
    const startedMs = world.sim.now;
    let tookMs: number | undefined;
    void left.closed.then(() => (tookMs = world.sim.now - startedMs));
    void cluster.send(api, left, () => world.pause(answerMs));
    beCutOff();
    await pause(closedMs - 5);
    expect({ tookMs, to: world.connectedTo }).toEqual({
      tookMs: undefined,
      to: ['b1', 'b2'],
    });
    await pause(100);
    expect(tookMs).toBeGreaterThanOrEqual(closedMs);
  });

  it('closes when the client disconnects, even if a request is still in flight', async () => {
    const left = cluster.currentConnection()!;
    let isClosed = false;
    void left.closed.then(() => (isClosed = true));
    void cluster.send('JoinGroup', left, () => world.pause(5000));
    beCutOff();
    await pause(2000);
    expect(isClosed).toBe(false);
    await world.sim.run(cluster.disconnect());
    await pause(10);
    expect(isClosed).toBe(true);
  });
});

it('disconnect closes the connection to a broker that is shutting down', async () => {
  const left = cluster.currentConnection()!;
  // The broker keeps the connection open for this request.
  world.latencyMs = 5000;
  const write = {
    topic: 't',
    partition: 0,
    records: batchOf('a'),
    acks: -1,
    timeoutMs: 9000,
  } as const;
  left.produce(write).catch(() => undefined);
  await pause(20);
  world.sessions.at(-1)!.drain(10_000);
  await pause(50);
  expect(cluster.currentConnection()).not.toBe(left);
  expect(left.isClosed).toBe(false);
  await world.sim.run(cluster.disconnect());
  expect(left.isClosed).toBe(true);
});
