/**
 * The HTTP routes for operators and scripts. All of them are read-only, and no request can name a
 * file on disk.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { type Access, transactionalIdOf } from '../../broker/access-control/authorizer-types.ts';
import { BrokerError } from '../../model/errors.ts';
import { groupHistory } from '../../broker/admin-operations/describe-group-history.ts';
import { partitionHistory } from '../../broker/admin-operations/partition-history.ts';
import { leaderMap } from '../../broker/diagnostics/leader-map.ts';
import { raftGroup } from '../../broker/admin-operations/describe-raft-group.ts';
import { movesNow } from '../../broker/diagnostics/reassignment-progress.ts';
import { brokersAtWork } from '../../broker/admin-operations/list-loads.ts';
import { parseTime } from '../../model/time.ts';
import { brokerThrough, clusterThrough } from '../advertised-broker-addresses.ts';
import { ADMINISTRATION, allowedOn, OF_ONE_BROKER } from './admin-routes.ts';
import { json, JSON_TYPE, type HttpResponse } from './response-builders.ts';
import { consoleFile, frontPage } from './console-index-html.ts';
import { showTopic, showTopicSummaries } from '../../broker/diagnostics/topic-http-responses.ts';
import { explain, showGroup } from './consumer-group-response.ts';
import { OPENAPI_PATH, openApiFile } from './openapi-route.ts';
import type { NamedRoute, Route, RouteModules } from './route-types.ts';
import { SCHEDULED_ROUTE } from './scheduled-records-route.ts';
import { patternOf } from './path-template.ts';
import { SCHEMA_ROUTE } from './schema-route.ts';
import type { TransactionView } from '../../api/views/transactions.ts';
import { viewTransactions } from '../../broker/diagnostics/health/list-open-transactions.ts';
import { adviceFor } from '../../broker/diagnostics/health/transaction-advice.ts';
import { allowingStale, STALE_NOTICE } from '../../api/stale-descriptions.ts';

const TEXT = 'text/plain; charset=utf-8';
/** The content type that Prometheus expects. */
const METRICS = 'text/plain; version=0.0.4; charset=utf-8';

export const ROUTES = {
  '/': ({ clientRoute }) => frontPage(clientRoute),
  [OPENAPI_PATH]: openApiFile,
  '/livez': () => ({ status: 200, type: TEXT, body: 'ok\n' }),
  '/readyz': ({ readiness }) => readinessResponse(readiness()),
  '/readyz/broker': async ({ readiness, brokerReadiness }) =>
    readinessResponse(await (brokerReadiness ?? readiness)()),
  '/metrics': async ({ access, metricsText }) => {
    access.check('describe', { kind: 'cluster' });
    return { status: 200, type: METRICS, body: await metricsText() };
  },
  '/v1/cluster': async ({ broker, clientRoute }) => {
    const [cluster, health] = await Promise.all([broker.describeCluster(), broker.clusterHealth()]);
    return json(200, { ...clusterThrough(cluster, clientRoute), health });
  },
  '/v1/topics': async ({ broker, query }) => {
    const isSummary = new URLSearchParams(query).has('summary');
    return json(
      200,
      await (isSummary ? orStale(broker, showTopicSummaries) : orStale(broker, showTopics)),
    );
  },
  '/v1/partitions': async ({ broker }) => {
    const { topics, ...notice } = await orStale(broker, showTopics);
    const partitions = topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map((partition) => ({ topic: name, topicId, ...partition })),
    );
    return json(200, { partitions, ...notice });
  },
  '/v1/leaders': async ({ broker }) => {
    // Use plain `JSON.stringify`, which is four times as fast as the `json` helper. The response
    // can have 10,000 rows, and already uses null for missing values.
    const leaders = await orStale(broker, leaderMap);
    const body = `${JSON.stringify(leaders)}\n`;
    const response: HttpResponse<typeof leaders> = { status: 200, type: JSON_TYPE, body };
    return response;
  },
  '/v1/brokers': async ({ broker, clientRoute }) => {
    const brokers = await brokersAtWork(broker);
    return json(200, {
      brokers: brokers.map((one) => ({ ...one, ...brokerThrough(one, clientRoute) })),
    });
  },
  '/v1/moves': async ({ broker }) => json(200, await movesNow(broker)),
  '/v1/groups': async ({ broker }) => json(200, await listGroups(broker)),
  '/v1/transactions': async (modules) => json(200, await showTransactions(modules)),
  ...ADMINISTRATION,
} satisfies Record<string, Route>;

const ROUTE_BY_PATH: ReadonlyMap<string, Route> = new Map(Object.entries(ROUTES));

const CONSOLE = '/console/';
const PUBLIC_PATHS = ['/', OPENAPI_PATH, '/livez', '/readyz', '/readyz/broker'];

/**
 * True for the paths that need no login: the health probes, the OpenAPI file, and the console, which
 * contains the login page.
 */
export function isPublic(path: string): boolean {
  return PUBLIC_PATHS.includes(path) || path.startsWith(CONSOLE);
}

export const NAMED_ROUTES = [
  {
    template: '/v1/topics/{topic}',
    routeTo:
      (topic) =>
      async ({ broker, access }) =>
        json(200, {
          ...(await orStale(broker, (any) => showTopic(any, topic))),
          allowed: allowedOn(access, { kind: 'topic', name: topic }),
        }),
  },
  {
    template: '/v1/topics/{topic}/groups',
    routeTo:
      (topic) =>
      async ({ broker }) =>
        json(200, await listGroups(broker, { topic })),
  },
  {
    template: '/v1/topics/{topic}/transactions',
    routeTo: (topic) => async (modules) => json(200, await showTransactions(modules, topic)),
  },
  SCHEDULED_ROUTE,
  ...OF_ONE_BROKER,
  SCHEMA_ROUTE,
  {
    template: `${CONSOLE}{file}`,
    routeTo:
      (name) =>
      ({ acceptsGzip = false }) =>
        consoleFile(name, acceptsGzip),
  },
  {
    template: '/v1/partitions/{topic}/{partition}',
    routeTo:
      (topic, partition) =>
      async ({ broker }) =>
        json(200, await broker.describePartition({ topic, partition: Number(partition) })),
  },
  {
    template: '/v1/partitions/{topic}/{partition}/raft',
    routeTo:
      (topic, partition) =>
      async ({ broker }) =>
        json(200, await raftGroup(broker, { topic, partition: Number(partition) })),
  },
  {
    template: '/v1/partitions/{topic}/{partition}/history',
    routeTo: (topic, partition) => (modules) =>
      showHistory(modules, (broker, atMs) =>
        partitionHistory(broker, { topic, partition: Number(partition) }, atMs),
      ),
  },
  {
    template: '/v1/groups/{group}',
    routeTo: (encoded) => {
      const groupId = decoded(encoded);
      if (groupId === undefined) return undefined;
      return async ({ broker, access }) => {
        checkGroup(access, groupId);
        const allowed = allowedOn(access, { kind: 'group', name: groupId });
        return json(200, { ...(await showGroup(broker, groupId)), allowed });
      };
    },
  },
  {
    template: '/v1/groups/{group}/explain',
    routeTo: (encoded) => {
      const groupId = decoded(encoded);
      if (groupId === undefined) return undefined;
      return async ({ broker, access }) => {
        checkGroup(access, groupId);
        return json(200, await explain(broker, groupId));
      };
    },
  },
  {
    template: '/v1/groups/{group}/history',
    routeTo: (encoded) => {
      const groupId = decoded(encoded);
      if (groupId === undefined) return undefined;
      return (modules) =>
        showHistory(modules, (broker, atMs) => groupHistory(broker, groupId, atMs));
    },
  },
] as const satisfies readonly NamedRoute[];

/**
 * Throws if the client lacks permission to describe the group. The broker's describe call checks
 * the same permission, but it returns only an error code. Checking here first gives the client a
 * helpful message.
 */
function checkGroup(access: Access, name: string): void {
  access.check('describe', { kind: 'group', name });
}

/** All paths that `findRoute` recognizes. */
export const PATHS: readonly string[] = [
  ...ROUTE_BY_PATH.keys(),
  ...NAMED_ROUTES.map(({ template }) => template),
];

const MATCHERS = NAMED_ROUTES.map(({ template, routeTo }) => ({
  pattern: patternOf(template),
  routeTo,
}));

/** Undefined if there is no such path. */
export function findRoute(path: string): Route | undefined {
  const route = ROUTE_BY_PATH.get(path);
  if (route !== undefined) return route;
  for (const { pattern, routeTo } of MATCHERS) {
    const match = pattern.exec(path);
    if (match !== null) return routeTo(match[1]!, match[2] ?? '');
  }
  return undefined;
}

/** Reduces a query string to the parameters that affect the response. */
export function queryThatCounts(path: string, query: string): string {
  const requested = new URLSearchParams(query);
  if (path === '/v1/topics' && requested.has('summary')) return 'summary';
  const subject = path.startsWith('/v1/schemas/') ? requested.get('subject') : null;
  if (subject !== null) return `subject=${encodeURIComponent(subject)}`;
  const at = path.endsWith('/history') ? requested.get('at') : null;
  return at === null ? '' : `at=${encodeURIComponent(at)}`;
}

/** `?at=TIME` shows what happened around this time; without it, the latest events are shown. */
async function showHistory<History extends object>(
  { broker, query }: RouteModules,
  ask: (broker: BrokerApi, atMs: number | undefined) => Promise<History>,
): Promise<HttpResponse<History>> {
  const at = new URLSearchParams(query).get('at');
  const atMs = at === null ? undefined : parseTime(at, Date.now());
  if (at !== null && atMs === undefined) {
    throw new BrokerError(
      'INVALID_REQUEST',
      'The time in "at" must be a date, such as 2026-01-31T08:00:00Z, or milliseconds since 1970.',
    );
  }
  return json(200, await ask(broker, atMs));
}

/** URL-decodes the text. Returns undefined if the text is missing or its encoding is invalid. */
function decoded(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}

async function listGroups(broker: BrokerApi, filter?: { topic: string }) {
  const { groups, unlisted } = await broker.group({
    kind: 'list',
    withLag: true,
    allowsPartial: true,
    ...filter,
  });
  return { groups, ...(unlisted && { unlisted }) };
}

function readinessResponse(reasons: readonly string[]) {
  return json(reasons.length === 0 ? 200 : 503, { ready: reasons.length === 0, reasons });
}

/**
 * Builds the response for /v1/transactions, which lists the open transactions. Each entry includes
 * advice for the operator, and says whether this client is allowed to abort the transaction.
 */
async function showTransactions({ broker, access }: RouteModules, topic?: string) {
  const view = await viewTransactions(broker, topic);
  const transactions = view.transactions.map((one) => ({
    ...one,
    ...adviceFor(one),
    mayAbort: mayAbort(access, one),
  }));
  return { ...view, transactions };
}

function mayAbort(access: Access, { transactionalId }: TransactionView): boolean {
  return transactionalId === undefined
    ? access.allows('alter', { kind: 'cluster' })
    : access.allows('write', transactionalIdOf({ transactionalId }));
}

async function showTopics(broker: BrokerApi) {
  return { topics: await broker.describeTopics() };
}

/** Shows a view even on a broker that is cut off, and then adds the field `staleMetadata`. */
async function orStale<View extends object>(
  broker: BrokerApi,
  show: (broker: BrokerApi) => Promise<View>,
): Promise<View & { staleMetadata?: string }> {
  let isStale = false;
  const view = await show(allowingStale(broker, () => (isStale = true)));
  return isStale ? { ...view, staleMetadata: STALE_NOTICE } : view;
}
