/**
 * The single authorization layer behind all gateways. Every broker operation is checked here, with
 * the same operation and resource types as in Kafka. Each session has its own wrapper around the
 * broker, which checks that client's permissions. A client without permission to see a topic or
 * group gets the same response whether or not the resource exists.
 */
import type { UsersChange } from '../../model/scram-user-credentials.ts';
import { changeUsers } from '../admin-operations/alter-user-credentials.ts';
import { listUsers } from '../admin-operations/list-users.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { definitionOf } from '../admin-operations/define-admin-operation.ts';
import {
  refusalIn,
  refusalOf,
  topicOf,
  transactionalIdOf,
  type Access,
  type Operation,
  type Resource,
} from './authorizer-types.ts';
import { targetOf } from './acl/authorization-error.ts';
import type {
  BrokerApi,
  DescribeTopicsOptions,
  ShareApi,
  TopicDescription,
} from '../../api/broker-api.ts';
import type { AuditDetails } from './audit.ts';
import { checkDeadLetterChange } from './authorize-dead-letters.ts';
import { authorizeGroupRequest, authorizeLocalGroupRequest } from './authorize-group.ts';
import {
  checkWholeRead,
  checkWrite,
  fetchAllowed,
  fetchWhole,
  mayReadWhole,
} from './authorize-keys.ts';
import { authorizeShareRequest } from './authorize-share.ts';
import { authorizeTransactionRequest } from './authorize-transaction.ts';
import type {
  DeleteRecordsRequest,
  LocalBroker,
  OwnReplicas,
  ReadOutcome,
  ReadRequest,
} from '../../cluster/local-broker.ts';
import { changeGroupConfigs, type GroupConfigsChange } from '../admin-operations/group-configs.ts';
import { isResult } from '../../cluster/replicas/multi-partition-reads.ts';
import { detailOf } from '../../model/problem.ts';

const CLUSTER: Resource = { kind: 'cluster' };
const ANY_TOPIC: Resource = { kind: 'any-topic' };

/** Wraps a broker so that it does only what `access` allows. */
export function guarded(broker: LocalBroker, access: Access): LocalBroker {
  const change = changeOf(access);
  return {
    ...guardedApi(broker, access),
    own: guardedOwn(broker.own, access),
    fetch: (request) => fetchWhole(access, request, (allowed) => broker.fetch(allowed)),
    deleteRecords: (request) =>
      change('delete', topicOf(request), () => broker.deleteRecords(request), recordsOf(request)),
    changeTopicConfig: async (name, decide) => {
      const resource = { kind: 'topic', name } as const;
      access.check('describe-configs', resource);
      access.check('alter-configs', resource);
      let changes: ReturnType<typeof decide> = {};
      await broker.changeTopicConfig(name, (entries) => (changes = decide(entries)));
      auditChange(access, 'alter-configs', resource, configsOf(changes));
    },
    limitCopies: (rate) =>
      change('alter-configs', CLUSTER, () => broker.limitCopies(rate), { copyRate: rate }),
    connectivity: () => broker.connectivity(),
    metadataStatus: () => broker.metadataStatus(),
    lostMsAgo: (nodeId) => broker.lostMsAgo(nodeId),
    findTransactionCoordinator: (transactionalId) =>
      guardOf(access)('describe', transactionalIdOf({ transactionalId }), () =>
        broker.findTransactionCoordinator(transactionalId),
      ),
  };
}

/**
 * Wraps a broker so that every `BrokerApi` and `ShareApi` call is authorized first. The HTTP and
 * WebSocket listeners use this wrapper. `guarded` extends it to the other methods of `LocalBroker`.
 */
export function guardedApi(
  broker: BrokerApi & Partial<ShareApi>,
  access: Access,
): BrokerApi & ShareApi {
  const allow = guardOf(access);
  const change = changeOf(access);
  return {
    describeCluster: () => broker.describeCluster(),
    describeTopics: (names, options) => describeAllowed(broker, names, access, options),
    produce: (request) => {
      const rejection = refusalIn(() => checkWrite(access, request));
      return rejection === undefined ? broker.produce(request) : Promise.reject(rejection);
    },
    fetch: (request) => fetchAllowed(access, request, (allowed) => broker.fetch(allowed)),
    listOffsets: (request) =>
      allow('describe', topicOf(request), () => broker.listOffsets(request)),
    createTopic: async (request) => {
      access.checkCurrent?.();
      if (!access.allows('create', CLUSTER)) {
        access.check('create', { kind: 'topic', name: request.name });
      }
      const created = await broker.createTopic(request);
      if (request.validateOnly !== true) {
        access.changed('topic-changed', {
          operation: 'create',
          resource: topicNamed(request.name),
        });
      }
      return created;
    },
    deleteTopic: (name, topicId) =>
      change('delete', { kind: 'topic', name }, () =>
        // Delete implies Describe, unless that is denied. Kafka then refuses the deletion too.
        allow('describe', { kind: 'topic', name }, () => broker.deleteTopic(name, topicId)),
      ),
    addPartitions: (name, count, options) => {
      const add = (): Promise<void> => broker.addPartitions(name, count, options);
      const resource = { kind: 'topic', name } as const;
      if (options?.validateOnly === true) return allow('alter', resource, add);
      return change('alter', resource, add, { partitions: count });
    },
    describeTopicConfig: (name, options) =>
      allow('describe-configs', { kind: 'topic', name }, () =>
        broker.describeTopicConfig(name, options),
      ),
    alterTopicConfig: (name, changes, expected) =>
      change(
        'alter-configs',
        { kind: 'topic', name },
        () => {
          // A refusal would otherwise reveal the values.
          if (Object.keys(expected?.configs ?? {}).length > 0)
            access.check('describe-configs', { kind: 'topic', name });
          return broker.alterTopicConfig(name, changes, expected);
        },
        configsOf(changes),
      ),
    describePartition: (tp) => allow('describe', topicOf(tp), () => broker.describePartition(tp)),
    transferLeadership: (tp, to, leaderEpoch) =>
      change('alter', CLUSTER, () => broker.transferLeadership(tp, to, leaderEpoch), {
        partition: showTopicPartition(tp),
        leader: to,
      }),
    ask: async (admin, request) => {
      const operation = definitionOf(admin);
      const subject = operation.subjectOf?.(request) ?? CLUSTER;
      const isFirstUser =
        access.allowsFirstUser?.() === true &&
        (await addsFirstUser(access, broker, operation.name, request));
      if (!isFirstUser) access.check(operation.needs, subject);
      if (operation.name === changeGroupConfigs.name) {
        await checkDeadLetterChange(access, broker, request as GroupConfigsChange);
      }
      const response = await broker.ask(
        operation,
        operation.restrict?.(request, access) ?? request,
      );
      const changes = operation.changesIn?.(request, response) ?? [];
      for (const [event, details] of changes) access.changed(event, details);
      return response;
    },
    clusterHealth: () => allow('describe', CLUSTER, () => broker.clusterHealth()),
    initProducerId: async () => {
      // Write permission on any topic is enough for idempotent writes.
      if (!access.allows('write', ANY_TOPIC)) access.check('idempotent-write', CLUSTER);
      return broker.initProducerId();
    },
    findCoordinator: (groupId) =>
      allow('describe', { kind: 'group', name: groupId }, () => broker.findCoordinator(groupId)),
    group: (request, options) =>
      authorizeGroupRequest(access, request, (allowed) => broker.group(allowed, options)),
    transaction: (request) =>
      authorizeTransactionRequest(access, request, () => broker.transaction(request)),
    share: (request, options) =>
      authorizeShareRequest(access, request, (allowed) => {
        if (broker.share === undefined) throw new BrokerError('UNSUPPORTED_VERSION');
        return broker.share(allowed, options);
      }),
  };
}

/** True for the two requests of `flotilla user add`, if it may add the cluster's first user. */
async function addsFirstUser(
  access: Access,
  broker: Pick<LocalBroker, 'ask'>,
  name: string,
  request: unknown,
): Promise<boolean> {
  if (name !== listUsers.name && name !== changeUsers.name) return false;
  // This catches up with the controller. A broker that has just started knows of no user either.
  await broker.ask(listUsers, {});
  const set = name === changeUsers.name ? (request as UsersChange).set : [];
  return [undefined, ...set.map(({ user }) => user)].every((user) =>
    access.allowsFirstUser?.(user),
  );
}

function guardedOwn(own: OwnReplicas, access: Access): OwnReplicas {
  const allow = guardOf(access);
  return {
    topicName: (topicId) => own.topicName(topicId),
    metadataCaughtUp: () => own.metadataCaughtUp(),
    produce: (request) => {
      const rejection = refusalIn(() => checkWrite(access, request));
      return rejection === undefined ? own.produce(request) : Promise.reject(rejection);
    },
    fetchKnown: (request) => fetchWhole(access, request, (allowed) => own.fetchKnown(allowed)),
    read: (request) => readAllowed(own, request, access),
    openReader: () =>
      own.openReader({
        check: (read) => checkWholeRead(access, read),
        allows: (read) => mayReadWhole(access, read),
        get version() {
          return access.version;
        },
      }),
    listOffsets: (request) => allow('describe', topicOf(request), () => own.listOffsets(request)),
    endOfEpoch: (request, epoch) =>
      allow('describe', topicOf(request), () => own.endOfEpoch(request, epoch)),
    deleteRecords: (request) =>
      changeOf(access)(
        'delete',
        topicOf(request),
        () => own.deleteRecords(request),
        recordsOf(request),
      ),
    describeProducers: (tp) => allow('read', topicOf(tp), () => own.describeProducers(tp)),
    describeLogs: () => {
      access.check('describe', CLUSTER);
      return own.describeLogs();
    },
    describeNewTopic: (name, configs) => {
      access.check('describe-configs', { kind: 'topic', name });
      return own.describeNewTopic(name, configs);
    },
    describeConfig: () => {
      access.check('describe-configs', CLUSTER);
      return own.describeConfig();
    },
    checkTopicConfig: (name, changes) => {
      access.check('alter-configs', { kind: 'topic', name });
      own.checkTopicConfig(name, changes);
    },
    group: (request, options) =>
      authorizeLocalGroupRequest(access, request, (allowed, limits) =>
        own.group(allowed, { ...options, ...limits }),
      ),
    transaction: (request) =>
      authorizeTransactionRequest(access, request, () => own.transaction(request)),
    share: (request, options) =>
      authorizeShareRequest(access, request, (allowed) => own.share(allowed, options)),
  };
}

type Guard = <T>(operation: Operation, resource: Resource, call: () => Promise<T>) => Promise<T>;

/**
 * Returns a function that checks a permission and then runs `call`. It must not await anything
 * before `call`, or requests could be reordered.
 */
function guardOf(access: Access): Guard {
  return async (operation, resource, call) => {
    access.check(operation, resource);
    return call();
  };
}

type Change = <T>(
  operation: Operation,
  resource: Resource,
  call: () => Promise<T>,
  details?: AuditDetails,
) => Promise<T>;

/**
 * Returns a wrapper for administrative changes that checks the permission and records in the audit
 * log who made the change.
 */
function changeOf(access: Access): Change {
  const allow = guardOf(access);
  return async (operation, resource, call, details = {}) => {
    const result = await allow(operation, resource, call);
    auditChange(access, operation, resource, details);
    return result;
  };
}

function auditChange(
  access: Access,
  operation: Operation,
  resource: Resource,
  details: AuditDetails,
): void {
  const event = resource.kind === 'cluster' ? 'cluster-changed' : 'topic-changed';
  access.changed(event, { operation, resource: targetOf(resource), ...details });
}

function topicNamed(name: string): string {
  return targetOf({ kind: 'topic', name });
}

function recordsOf({ partition, beforeOffset }: DeleteRecordsRequest): AuditDetails {
  return { partition, recordsBefore: beforeOffset ?? 'end' };
}

function configsOf(changes: Readonly<Record<string, string | null>>): AuditDetails {
  const configs = Object.entries(changes).map(([name, value]) => `${name}=${value ?? 'default'}`);
  return { configs: configs.join(' ') };
}

/** A request for all topics gets only those that the client may see. */
async function describeAllowed(
  broker: BrokerApi,
  names: readonly string[] | undefined,
  access: Access,
  options: DescribeTopicsOptions | undefined,
): Promise<TopicDescription[]> {
  if (names === undefined) {
    access.checkCurrent?.();
    const topics = await broker.describeTopics(undefined, options);
    return topics.filter(({ name }) => access.allows('describe', { kind: 'topic', name }));
  }
  const rejections = names.map((name) => refusalOf(access, 'describe', { kind: 'topic', name }));
  const described = await broker.describeTopics(
    names.filter((_, at) => rejections[at] === undefined),
    options,
  );
  const allowed = described.values();
  return names.flatMap((name, at) => {
    const rejection = rejections[at];
    // If the broker returned no entry for an authorized topic, omit it and let the caller handle
    // the missing entry.
    if (rejection === undefined) return allowed.next().value ?? [];
    return { name, error: { name: rejection.errorName, ...detailOf(rejection) }, partitions: [] };
  });
}

/**
 * Authorizes the read of each partition separately. If any partition is unauthorized, the other
 * partitions are read without waiting for new records, so that the client gets the error
 * immediately.
 */
async function readAllowed(
  own: OwnReplicas,
  request: ReadRequest,
  access: Access,
): Promise<readonly ReadOutcome[]> {
  const rejections = request.partitions.map((tp) => refusalIn(() => checkWholeRead(access, tp)));
  if (rejections.every((rejection) => rejection === undefined)) {
    const outcomes = await own.read(request);
    // The client may have lost the permission while the read was waiting.
    return outcomes.map((outcome, at) => {
      if (!isResult(outcome) || outcome.batches.length === 0) return outcome;
      return refusalIn(() => checkWholeRead(access, request.partitions[at]!)) ?? outcome;
    });
  }
  const partitions = request.partitions.filter((_, at) => rejections[at] === undefined);
  const outcomes = (await own.read({ ...request, partitions, first: 0, waitMsMax: 0 })).values();
  return rejections.map((rejection) => rejection ?? outcomes.next().value!);
}
