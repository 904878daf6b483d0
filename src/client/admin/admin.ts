/** The kafkajs-compatible admin client. */
import { type ClientContext, createParts } from '../client-context.ts';
import { clientEvents } from '../instrumentation-events.ts';
import type { Admin, AdminConfig, AdminEvents } from '../types/admin.ts';
import * as configs from './configs.ts';
import * as groups from './groups.ts';
import * as offsets from './offsets.ts';
import * as topics from './topics.ts';
import { ADMIN, ADMIN_CALLS, type AdminCall } from '../options/admin.ts';
import { warnIfSeconds } from '../options/producer.ts';

const ADMIN_EVENTS: AdminEvents = clientEvents('admin');
const acls = () => import('./acls.ts');
const reassignments = () => import('./reassignments.ts');
const share = () => import('../share/index.ts');

export function createAdmin(context: ClientContext, config: AdminConfig): Admin {
  context.checker.check(ADMIN, config);
  const topicsChanged = (): void => {
    context.topicsChanged.atMs = context.platform.clock.monotonic();
  };
  const { cluster, emitter, logger } = createParts(context, {
    namespace: 'admin',
    config,
  });
  /** False after the first `disconnect`, so that a late call cannot keep the process alive. */
  let connectsOnDemand = true;
  const disconnect = async (): Promise<void> => {
    connectsOnDemand = false;
    const wasOpen = cluster.isOpen();
    await cluster.disconnect();
    if (wasOpen) emitter.emit(ADMIN_EVENTS.DISCONNECT, null);
  };
  cluster.closeWith({ stage: 'connections', stop: disconnect });
  const requests = {
    listTopics: () => topics.listTopics(cluster),
    createTopics: (request) => topics.createTopics(cluster, request),
    deleteTopics: (request) => topics.deleteTopics(cluster, request.topics).finally(topicsChanged),
    createPartitions: (request) =>
      topics.createPartitions(cluster, request).catch(unwrap).finally(topicsChanged),
    fetchTopicMetadata: (request) => topics.fetchTopicMetadata(cluster, request?.topics),
    describeCluster: () => topics.describeCluster(cluster),
    describeConfigs: (request) => configs.describeConfigs(cluster, request.resources).catch(unwrap),
    alterConfigs: (request) => configs.alterConfigs(cluster, request).catch(unwrap),
    fetchTopicOffsets: (topic) => offsets.fetchTopicOffsets(cluster, topic),
    fetchTopicOffsetsByTimestamp: (topic, timestamp) => {
      warnIfSeconds(context.checker, timestamp);
      return offsets.fetchTopicOffsetsByTimestamp(cluster, topic, timestamp);
    },
    fetchOffsets: (request) => offsets.fetchOffsets(cluster, request).catch(unwrap),
    setOffsets: (request) => offsets.setOffsets(cluster, request),
    resetOffsets: (request) => offsets.resetOffsets(cluster, request).catch(unwrap),
    listGroups: () => groups.listGroups(cluster),
    describeGroups: (groupIds) => groups.describeGroups(cluster, groupIds),
    deleteGroups: (groupIds) => groups.deleteGroups(cluster, groupIds),
    listDeadLetters: async (requested) => (await share()).listDeadLetters(cluster, requested),
    deleteDeadLetters: async (requested) => (await share()).deleteDeadLetters(cluster, requested),
    retryDeadLetters: async (requested) => (await share()).retryDeadLetters(cluster, requested),
    describeShareGroup: async (groupId) => (await share()).describeShareGroup(cluster, groupId),
    fetchShareGroupOffsets: async (requested) =>
      (await share()).fetchShareGroupOffsets(cluster, requested),
    setShareGroupOffsets: async (requested) =>
      (await share()).setShareGroupOffsets(cluster, requested),
    resetShareGroupOffsets: async (requested) =>
      (await share()).resetShareGroupOffsets(cluster, requested),
    deleteShareGroupOffsets: async (requested) =>
      (await share()).deleteShareGroupOffsets(cluster, requested),
    deleteTopicRecords: async (request) =>
      (await import('./delete-records.ts')).deleteTopicRecords(cluster, request),
    createAcls: async (request) => (await acls()).createAcls(cluster, request.acl),
    describeAcls: async (filter) => (await acls()).describeAcls(cluster, filter),
    deleteAcls: async (request) => (await acls()).deleteAcls(cluster, request.filters),
    alterPartitionReassignments: async (request) =>
      (await reassignments()).alterReassignments(cluster, request.topics),
    listPartitionReassignments: async (request) =>
      (await reassignments()).listReassignments(cluster, request?.topics),
  } satisfies Partial<Admin>;
  let connecting: Promise<void> | undefined;
  const untyped = requests as Record<string, (...all: never[]) => Promise<unknown>>;
  for (const [name, request] of Object.entries(untyped)) {
    untyped[name] = async (...all) => {
      if (connectsOnDemand && !cluster.isOpen()) {
        connecting = cluster.connect().finally(() => (connecting = undefined));
      }
      if (connecting) await connecting;
      return await request(...all);
    };
  }
  const admin: Admin = {
    ...requests,
    connect: async (options) => {
      await cluster.connect(options);
      emitter.emit(ADMIN_EVENTS.CONNECT, null);
    },
    disconnect,
    on: (type, listener) => emitter.on(type, listener),
    events: ADMIN_EVENTS,
    logger: () => logger,
    status: () => cluster.status(),
    [Symbol.asyncDispose]: disconnect,
  };
  const calls = admin as Record<AdminCall, (options: never) => Promise<unknown>>;
  for (const { name, known } of ADMIN_CALLS) {
    const call = calls[name];
    calls[name] = async (options) => {
      context.checker.check(known, options);
      return await call(options);
    };
  }
  return admin;
}

/** kafkajs does not retry an unknown topic in these calls, so programs look at the error's `type`. */
function unwrap(error: Error): never {
  throw topics.isStillUnknown(error) ? error.cause : error;
}
