/** The kafkajs-compatible admin client. */
import { type ClientContext, createParts } from '../client-context.ts';
import { KafkaJSNotImplemented } from '../errors.ts';
import { clientEvents } from '../instrumentation-events.ts';
import type { Admin, AdminConfig, AdminEvents } from '../types/admin.ts';
import * as configs from './configs.ts';
import * as groups from './groups.ts';
import * as offsets from './offsets.ts';
import * as topics from './topics.ts';
import { ADMIN, ADMIN_CALLS, type AdminCall } from '../options/admin.ts';
import { warnIfSeconds } from '../options/producer.ts';

const ADMIN_EVENTS: AdminEvents = clientEvents('admin');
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
  const disconnect = async (): Promise<void> => {
    const wasOpen = cluster.isOpen();
    await cluster.disconnect();
    if (wasOpen) emitter.emit(ADMIN_EVENTS.DISCONNECT, null);
  };
  cluster.closeWith({ stage: 'connections', stop: disconnect });
  const admin: Admin = {
    connect: async (options) => {
      await cluster.connect(options);
      emitter.emit(ADMIN_EVENTS.CONNECT, null);
    },
    disconnect,
    listTopics: () => topics.listTopics(cluster),
    createTopics: (request) => topics.createTopics(cluster, request),
    deleteTopics: (request) => topics.deleteTopics(cluster, request.topics).finally(topicsChanged),
    createPartitions: (request) => topics.createPartitions(cluster, request).finally(topicsChanged),
    fetchTopicMetadata: (request) => topics.fetchTopicMetadata(cluster, request?.topics),
    describeCluster: () => topics.describeCluster(cluster),
    describeConfigs: (request) => configs.describeConfigs(cluster, request.resources),
    alterConfigs: (request) => configs.alterConfigs(cluster, request),
    fetchTopicOffsets: (topic) => offsets.fetchTopicOffsets(cluster, topic),
    fetchTopicOffsetsByTimestamp: (topic, timestamp) => {
      warnIfSeconds(context.checker, timestamp);
      return offsets.fetchTopicOffsetsByTimestamp(cluster, topic, timestamp);
    },
    fetchOffsets: (request) => offsets.fetchOffsets(cluster, request),
    setOffsets: (request) => offsets.setOffsets(cluster, request),
    resetOffsets: (request) => offsets.resetOffsets(cluster, request),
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
    createAcls: () => missing('manage access control lists', 'use npx flotilla acl'),
    describeAcls: () => missing('manage access control lists', 'use npx flotilla acl'),
    deleteAcls: () => missing('manage access control lists', 'use npx flotilla acl'),
    alterPartitionReassignments: () =>
      missing('move replicas between brokers', 'use npx flotilla topic reassign'),
    listPartitionReassignments: () =>
      missing('move replicas between brokers', 'use npx flotilla topic reassign'),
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

function missing(what: string, instead: string): Promise<never> {
  return Promise.reject(
    new KafkaJSNotImplemented(`flotilla/client cannot yet ${what}; ${instead}.`),
  );
}
