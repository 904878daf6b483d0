/**
 * ListConfigResources v0-1: lists topics, brokers, and the groups that override a config. Flotilla
 * has no resources of Kafka's other types.
 */
import { refusalOf } from '../../../broker/access-control/authorizer-types.ts';
import { listConfiguredGroups } from '../../../broker/admin-operation-registry.ts';
import { ERRORS } from '../../../model/errors.ts';
import type { Handler } from '../handler-types.ts';
import { BROKER, GROUP, TOPIC, WITHOUT_CONFIGS } from '../configs.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

const CLIENT_METRICS = 16;
const TYPES = [TOPIC, BROKER, GROUP, ...WITHOUT_CONFIGS];

export const listConfigResources: Handler<'ListConfigResources'> = async (
  { version, body },
  { broker, access },
) => {
  const rejected = refusalOf(access, 'describe-configs', { kind: 'cluster' });
  if (rejected !== undefined) return { ...kafkaError(rejected), configResources: [] };
  const requested = version === 0 ? [CLIENT_METRICS] : body.resourceTypes;
  if (requested.some((type) => !TYPES.includes(type))) {
    return { errorCode: ERRORS.UNSUPPORTED_VERSION.code, configResources: [] };
  }
  const isAsked = (type: number): boolean => requested.length === 0 || requested.includes(type);
  const topics = isAsked(TOPIC) ? await broker.describeTopics() : [];
  const groups = isAsked(GROUP) ? await broker.ask(listConfiguredGroups, {}) : [];
  const { brokers } = await broker.describeCluster();
  return {
    errorCode: NO_ERROR,
    configResources: [
      ...(isAsked(BROKER) ? brokers : []).map(({ nodeId }) => ({
        resourceName: String(nodeId),
        resourceType: BROKER,
      })),
      ...groups.map((resourceName) => ({ resourceName, resourceType: GROUP })),
      ...topics.map(({ name }) => ({ resourceName: name, resourceType: TOPIC })),
    ],
  };
};
