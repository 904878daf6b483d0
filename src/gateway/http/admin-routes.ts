/**
 * The administrative routes: permissions, users and quotas, and a broker's settings and disk usage.
 */
import {
  brokerDisk,
  brokerSettings,
  listAcls,
  listQuotas,
  listUsers,
} from '../../broker/admin-operation-registry.ts';
import type { Access, Operation, Resource } from '../../broker/access-control/authorizer-types.ts';
import { onlyResult } from '../../broker/admin-operations/query-codec.ts';
import { OPERATIONS_ON } from '../../model/acl.ts';
import { BrokerError } from '../../model/errors.ts';
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import { json, type HttpResponse } from './response-builders.ts';
import type { NamedRoute, Route, RouteModules } from './route-types.ts';

export const ADMINISTRATION = {
  '/v1/rights': ({ access }) => json(200, rightsOf(access)),
  '/v1/acls': async ({ broker }) => json(200, { acls: await broker.ask(listAcls, {}) }),
  '/v1/users': async ({ broker }) => json(200, { users: await broker.ask(listUsers, {}) }),
  '/v1/quotas': async ({ broker }) => json(200, { quotas: await broker.ask(listQuotas, {}) }),
} satisfies Record<string, Route>;

export const OF_ONE_BROKER = [
  {
    template: '/v1/brokers/{broker}/settings',
    routeTo: forBroker(async (id, { broker }) => {
      const responses = await broker.ask(brokerSettings, { nodeId: id });
      return json(200, { settings: onlyResult(responses) });
    }),
  },
  {
    template: '/v1/brokers/{broker}/disk',
    routeTo: forBroker(async (id, { broker }) =>
      json(200, onlyResult(await broker.ask(brokerDisk, { nodeId: id }))),
    ),
  },
] as const satisfies readonly NamedRoute[];

function forBroker<Json>(
  show: (id: NodeId, modules: RouteModules) => Promise<HttpResponse<Json>>,
): (digits: string) => Route<Json> | undefined {
  return (digits) => {
    const id = Number(digits);
    if (id > NODE_ID_MAX) return undefined;
    return (modules) =>
      show(nodeId(id), modules).catch((error: unknown) => explainSilence(error, id, modules));
  };
}

/** A query to a broker that does not exist fails like one to a broker that is down. */
async function explainSilence(
  error: unknown,
  id: number,
  { broker }: RouteModules,
): Promise<never> {
  if (!(error instanceof BrokerError) || error.errorName !== 'REQUEST_TIMED_OUT') throw error;
  const { brokers } = await broker.describeCluster();
  if (brokers.some((one) => one.nodeId === id)) throw error;
  const reason = `There is no broker ${id}; /v1/brokers lists the brokers.`;
  throw new BrokerError('BROKER_ID_NOT_REGISTERED', reason);
}

/**
 * The operations that the client may perform, so that a page can hide the others. Each request is
 * still authorized.
 */
export function allowedOn(
  access: Access,
  resource: Exclude<Resource, { kind: 'any-topic' }>,
): readonly Operation[] {
  const operations: readonly Operation[] = OPERATIONS_ON[resource.kind];
  return operations.filter((one) => access.allows(one, resource));
}

function rightsOf(access: Access) {
  return {
    cluster: allowedOn(access, { kind: 'cluster' }),
    /** True if the client has permission to create at least some topics. */
    createsTopics:
      access.allows('create', { kind: 'cluster' }) ||
      access.allows('create', { kind: 'any-topic' }),
  };
}
