/** More connections, subscriptions and joins than docs/reference/limits.md allows, beside a producer. */
import assert from 'node:assert/strict';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { oneRecord } from '../../e2e/cluster/one-record.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { joinRequest } from '../../support/group-member.ts';
import { showCount } from '../scale/figures.ts';
import type { MemoryCase } from './limited-cluster.ts';

const WRITE = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 30_000 } as const;
const AT_ONCE = 100;
const SUBSCRIPTIONS_AT_ONCE = 2000;

/** `exceed` resolves while the broker is at the limit. */
function beyondLimit(
  exceed: (cluster: ClusterProcesses) => Promise<string>,
  options?: MemoryCase['options'],
): MemoryCase {
  const run = async (cluster: ClusterProcesses): Promise<string> => {
    await cluster.createTopic(WRITE.topic);
    const bystander = await cluster.client(1);
    const write = () => bystander.produce({ ...WRITE, records: oneRecord(new Uint8Array(100)) });
    await write();
    const figures = await exceed(cluster);
    assert.equal((await write()).baseOffset, 1);
    return figures;
  };
  return { run, ...(options && { options }) };
}

/** The limit of open files may lower `connections.max`. Without Kafka, HTTP gets all that is left. */
export const connections = beyondLimit(
  async (cluster) => {
    for (let opened = 0; ;) {
      const startedMs = performance.now();
      const attempts = Array.from({ length: AT_ONCE }, () => connect(cluster.place(1).url));
      const results = await Promise.allSettled(attempts);
      opened += results.filter(({ status }) => status === 'fulfilled').length;
      const refused = results.find((result) => result.status === 'rejected');
      if (refused === undefined) continue;
      assert.match(String(refused.reason), /connections, the maximum/);
      return `${showCount(opened)} connections, and the next refused within ${since(startedMs)}`;
    }
  },
  () => ({ settingsOf: () => ({ 'kafka.port': null, 'kafka.host': null }) }),
);

export const subscriptions = beyondLimit(async (cluster) => {
  await cluster.createTopic('quiet', 3);
  const read = {
    topic: 'quiet',
    // The topic is empty. With `latest`, each start would wait a tick for its leader's confirmation.
    start: 'earliest',
    creditBytes: 65_536,
    creditRecords: 100,
  } as const;
  const ignore = () => undefined;
  for (let opened = 0; ;) {
    const client = await cluster.client(1);
    const startedMs = performance.now();
    const attempts = Array.from({ length: SUBSCRIPTIONS_AT_ONCE }, (_, at) =>
      client.subscribe({ ...read, partition: at % 3, onRecords: ignore, onEnded: ignore }),
    );
    const results = await Promise.allSettled(attempts.map(({ started }) => started));
    opened += results.filter(({ status }) => status === 'fulfilled').length;
    const refused = results.find((result) => result.status === 'rejected');
    if (refused === undefined) continue;
    assert.match(String(refused.reason), /subscriptions\.max/);
    return `${showCount(opened)} subscriptions, and the next refused within ${since(startedMs)}`;
  }
});

/** A join waits for the group's first member, who never joins again. */
export const waitingJoins = beyondLimit(
  async (cluster) => {
    const patient = {
      sessionTimeoutMs: 600_000,
      rebalanceTimeoutMs: 600_000,
      requiresKnownMemberId: false,
    };
    for (let group = 0; ; group += 1) {
      const startedMs = performance.now();
      const client = await cluster.client(1);
      const join = () => client.group(joinRequest(`group-${group}`, '', patient));
      const refusal = await join().then(() => undefined, String);
      if (refusal !== undefined) {
        assert.match(refusal, /waiting for this coordinator/);
        return `${showCount(group * AT_ONCE)} joins, and the next refused within ${since(startedMs)}`;
      }
      for (let member = 0; member < AT_ONCE; member += 1) join().catch(() => undefined);
    }
  },
  () => ({
    settings: { 'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 },
  }),
);

function since(startedMs: number): string {
  return `${showCount(Math.round(performance.now() - startedMs))} ms`;
}
