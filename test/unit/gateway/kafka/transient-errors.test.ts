// Goal: no consumer fails because a coordinator is unavailable, moving, loading or busy. Clients
// handle few errors for each request and treat all others as fatal: the Java consumer throws them
// from poll(), and kafkajs crashes and restarts. Method: the broker fails with each transient
// error, and the response must have a code that these clients retry on.
import { describe, expect, it } from 'vitest';
import type { OwnReplicas } from '../../../../src/cluster/local-broker.ts';
import { BrokerError, ERRORS, type ErrorName } from '../../../../src/model/errors.ts';
import type { ApiName } from '../../../../src/protocol/kafka/api-registry.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const TRANSIENT_ERRORS: readonly ErrorName[] = [
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'KAFKA_STORAGE_ERROR',
  'LEADER_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'NOT_COORDINATOR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'THROTTLING_QUOTA_EXCEEDED',
];

interface Asked {
  readonly draft: object;
  /** The errors that the Java consumer, librdkafka and kafkajs all retry for this request. */
  readonly known: readonly ErrorName[];
}

const MEMBER = { groupId: 'g', generationId: 1, memberId: 'm' };

const REQUESTS: Partial<Record<ApiName, Asked>> = {
  FindCoordinator: {
    draft: { key: 'g', keyType: 0, coordinatorKeys: ['g'] },
    known: ['COORDINATOR_NOT_AVAILABLE'],
  },
  JoinGroup: {
    draft: { ...MEMBER, sessionTimeoutMs: 10_000, protocolType: 'consumer', protocols: [] },
    known: ['NOT_COORDINATOR'],
  },
  SyncGroup: {
    draft: { ...MEMBER, assignments: [] },
    known: ['NOT_COORDINATOR', 'REBALANCE_IN_PROGRESS'],
  },
  Heartbeat: { draft: MEMBER, known: ['COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR'] },
  OffsetFetch: {
    draft: { groupId: 'g', topics: [], groups: [{ groupId: 'g', topics: [] }] },
    known: ['COORDINATOR_LOAD_IN_PROGRESS'],
  },
  OffsetCommit: {
    draft: {
      ...MEMBER,
      generationIdOrMemberEpoch: 1,
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
    },
    known: ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR'],
  },
};

/** Returns the first error code in a response, at any depth. */
function errorCodeOf(answer: unknown): number | undefined {
  if (typeof answer !== 'object' || answer === null) return undefined;
  const { errorCode } = answer as { errorCode?: number };
  if (errorCode !== undefined && errorCode !== 0) return errorCode;
  for (const part of Object.values(answer)) {
    const found = errorCodeOf(part);
    if (found !== undefined) return found;
  }
  return undefined;
}

describe.each(Object.keys(REQUESTS) as ApiName[])('%s', (name) => {
  const { draft, known } = REQUESTS[name]!;

  it.each(TRANSIENT_ERRORS)(
    'returns a retriable error code if the broker fails with the transient error %s',
    async (error) => {
      const refuse = (): Promise<never> => Promise.reject(new BrokerError(error));
      const group = refuse as OwnReplicas['group'];
      const world = new SessionWorld(localBroker({ group }, { group, findCoordinator: refuse }));
      world.ask(name, 4, draft);
      await settle();
      const code = errorCodeOf(world.take()[0]!.body);
      expect(known.map((one) => ERRORS[one].code)).toContain(code);
    },
  );
});
