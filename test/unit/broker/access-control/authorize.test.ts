// Goal: no operation bypasses authorization, and a denied client gets no information.
// Method: wraps a fake broker in the authorization layer, and records which calls reach the broker
// when permissions are denied.
import { describe, expect, it } from 'vitest';
import { InvariantViolation } from '../../../../src/base/invariant.ts';
import type { Access, Resource } from '../../../../src/broker/access-control/authorizer-types.ts';
import { guarded } from '../../../../src/broker/access-control/authorize.ts';
import type {
  LocalBroker,
  OwnReplicas,
  ReadOutcome,
} from '../../../../src/cluster/local-broker.ts';
import { listMoves } from '../../../../src/broker/admin-operation-registry.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { fetchResult } from '../../gateway/broker.ts';
import { localBroker } from '../../gateway/kafka/session-world.ts';

function accessTo(isAllowed: (resource: Resource) => boolean): Access {
  return {
    allows: (_, resource) => isAllowed(resource),
    changed: () => undefined,
    allowedKeys: () => undefined,
    version: undefined,
    check: (_, resource) => {
      if (!isAllowed(resource)) throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED');
    },
  };
}
const allowAll = accessTo(() => true);
const refuse = accessTo(() => false);
const tp = { topic: 't', partition: 0 };

/** Calls every operation, and returns those that reached the broker. */
async function reached(access: Access): Promise<Set<string>> {
  const seen = new Set<string>();
  const recording = <T extends object>(target: T, prefix: string): T =>
    new Proxy(target, {
      get: (_, name) => {
        if (name === 'own') return recording(localBroker().own, 'own.');
        return () => {
          seen.add(prefix + String(name));
          return name === 'describeTopics' || name === 'read' ? Promise.resolve([]) : undefined;
        };
      },
    });
  const broker = guarded(recording(localBroker(), ''), access);
  const request = { ...tp, kind: 'list', groupId: 'g', partitions: [tp], name: 't' };
  const call = async (operation: unknown): Promise<void> => {
    const arguments_ = ['t', request, { ...request, kind: 'release' }, listMoves, []].map(
      (first) => [first, 1] as const,
    );
    for (const given of arguments_) {
      try {
        await (operation as (...all: readonly unknown[]) => Promise<unknown>)(...given);
      } catch (error) {
        const isExpected = [BrokerError, TypeError, InvariantViolation].some(
          (kind) => error instanceof kind,
        );
        if (!isExpected) throw error;
      }
    }
  };
  for (const operation of Object.values(broker))
    if (operation !== broker.own) await call(operation);
  for (const operation of Object.values(broker.own)) await call(operation);
  return seen;
}

const all = (broker: LocalBroker): string[] => {
  const { own, ...others } = broker;
  return [...Object.keys(others), ...Object.keys(own).map((name) => `own.${name}`)];
};

describe('a broker with authorization checks', () => {
  it('runs every operation when everything is allowed', async () => {
    expect(await reached(allowAll)).toEqual(new Set(all(localBroker())));
  });

  it('lets a client without any permissions reach only a fixed list of operations', async () => {
    expect(await reached(refuse)).toEqual(
      new Set([
        ...['describeCluster', 'describeTopics', 'lostMsAgo', 'group'],
        'metadataStatus',
        ...['connectivity', 'transaction', 'own.transaction'],
        ...['own.topicName', 'own.metadataCaughtUp', 'own.read', 'own.openReader', 'own.group'],
      ]),
    );
  });

  it('refuses to delete a topic that the client may delete but not describe', async () => {
    const check: Access['check'] = (operation) => {
      if (operation === 'describe') throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
    };
    const deleted: string[] = [];
    const deleteTopic = async (name: string) => void deleted.push(name);
    const broker = guarded(localBroker({}, { deleteTopic }), { ...allowAll, check });
    await expect(broker.deleteTopic('t')).rejects.toMatchObject({
      errorName: 'TOPIC_AUTHORIZATION_FAILED',
    });
    expect(deleted).toEqual([]);
  });

  const hides = accessTo((resource) => resource.kind !== 'topic' || resource.name !== 'hidden');
  const topics = ['seen', 'hidden'].map((name) => ({ name, partitions: [] }));

  it('lists only visible resources, and rejects requests that name a hidden one', async () => {
    const describeTopics = () => Promise.resolve(topics);
    const broker = guarded(localBroker({}, { describeTopics }), hides);
    expect(await broker.describeTopics()).toEqual([topics[0]]);
    const [, hidden] = await broker.describeTopics(['seen', 'hidden']);
    expect(hidden?.error?.name).toBe('CLUSTER_AUTHORIZATION_FAILED');
  });

  it('reads the allowed partitions, and returns errors for the others immediately', async () => {
    const asked: Parameters<OwnReplicas['read']>[0][] = [];
    const read = (request: Parameters<OwnReplicas['read']>[0]): Promise<ReadOutcome[]> => {
      asked.push(request);
      return Promise.resolve([fetchResult()]);
    };
    const broker = guarded(localBroker({ read }), hides);
    const partitions = ['hidden', 'seen'].map((topic) => ({
      topic,
      partition: 0,
      offset: 0,
      bytesMax: 1,
    }));
    const outcomes = await broker.own.read({
      partitions,
      bytesMin: 1,
      bytesMax: 1,
      waitMsMax: 1000,
      first: 1,
      signal: new AbortController().signal,
    });
    expect(outcomes[0]).toBeInstanceOf(BrokerError);
    expect(outcomes[1]).toEqual(fetchResult());
    expect(asked.map(({ waitMsMax, partitions: some }) => [waitMsMax, some.length])).toEqual([
      [0, 1],
    ]);
  });

  it('returns no records to a client that lost its read permission while its fetch was waiting for data', async () => {
    let mayRead = true;
    const loseRight = <T>(answer: T): Promise<T> => {
      mayRead = false;
      return Promise.resolve(answer);
    };
    const result = fetchResult([new Uint8Array(1)]);
    const broker = guarded(
      localBroker({ read: () => loseRight([result]) }, { fetch: () => loseRight(result) }),
      accessTo(() => mayRead),
    );
    const from = { ...tp, offset: 0, bytesMin: 1, bytesMax: 1, waitMsMax: 1000 };
    await expect(broker.fetch(from)).rejects.toThrow(BrokerError);
    mayRead = true;
    const { signal } = new AbortController();
    const [outcome] = await broker.own.read({ ...from, partitions: [from], first: 0, signal });
    expect(outcome).toBeInstanceOf(BrokerError);
  });

  it('does not transfer leadership for a client that may not alter the cluster', async () => {
    await expect(guarded(localBroker(), refuse).transferLeadership(tp, nodeId(2))).rejects.toThrow(
      BrokerError,
    );
  });
});
