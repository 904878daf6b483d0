/**
 * Checks a running cluster from this machine. It connects only to the URLs that the user gave and
 * to the addresses that the cluster advertises.
 */
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type {
  BrokerDescription,
  ClusterDescription,
  BrokerApi,
  HealthProblem,
} from '../../api/broker-api.ts';
import { messageOf } from '../../base/error-message.ts';
import {
  describeSelf,
  type AdvertisedAddress,
} from '../../broker/admin-operations/describe-local-broker.ts';
import { brokerUrl, schemeOf } from '../../client/connection/broker-url.ts';
import { systemClock } from '../../client/system-clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import { resolveBrokerUrls, withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import { OtherCluster } from '../../client/cluster/open-in-cluster.ts';
import type { ConnectionFactory } from '../connect/connection-factory.ts';
import { findKafkaPort } from '../detect-kafka-listener.ts';
import { readUpgradeState } from '../rolling-upgrade-progress.ts';
import { brokerChecks, NEEDED_METRICS, type QueriedBroker } from './per-broker-checks.ts';
import { ok, problem, type Check, unknown } from './check-result.ts';
import { retentionChecks } from './retention-checks.ts';
import { agreementChecks } from './drift-checks.ts';
import { groupChecks, groupsOf, stuckGroupChecks } from './group-checks.ts';
import {
  viewTransactions,
  type TransactionsView,
} from '../../broker/diagnostics/health/list-open-transactions.ts';
import { adviceFor } from '../../broker/diagnostics/health/transaction-advice.ts';
import { readAvailable } from '../partial-result.ts';
import { healthProblemsOf } from '../../api/wire/old-sentences.ts';

const RESPONSE_MS_MAX = 5000;
const CONCURRENT_REQUESTS_MAX = 16;

export async function examineCluster(options: BrokerOption): Promise<Check[]> {
  return await withCluster(options, async (client, connector) => {
    const { cluster, health, self, groups, transactions, upgrade } = await readAvailable(
      client,
      async (broker) => ({
        cluster: await broker.describeCluster(),
        health: await broker.clusterHealth(),
        self: await broker.ask(describeSelf, { metrics: [] }),
        groups: await groupsOf(broker),
        transactions: await transactionsOf(broker),
        upgrade: await readUpgradeState(broker).catch(() => undefined),
      }),
      // In a healthy cluster, a coordinator that does not respond is still loading its groups.
      (seen) => (seen.health.isHealthy ? seen.groups.missing : undefined),
    );
    const scheme = schemeOf(resolveBrokerUrls(options).urls[0]!);
    const asked = await some(inOrder(cluster.brokers), (broker) =>
      examineBroker(broker, { cluster, scheme, connector }),
    );
    const kafka = await some(inOrder(kafkaAddressesFor(cluster, self.addresses)), examineKafkaPort);
    const found = asked.flatMap(({ answer }) => (answer === undefined ? [] : [answer]));
    const problems = healthProblemsOf(health);
    const checks = [
      ...healthChecks(problems),
      ...(health.warnings ?? []).map(({ text, command, ...about }) =>
        problem({ name: 'health', ...about }, text, command),
      ),
      ...groupChecks(groups),
      ...(await client
        .use((broker) => stuckGroupChecks(broker, groups))
        .catch(notRun('stuck-groups'))),
      ...transactionChecks(transactions),
      ...(await client.use(retentionChecks).catch(notRun('retention'))),
      ...asked.map(({ check }) => check),
      ...kafka,
      ...found.flatMap(brokerChecks),
      ...agreementChecks(
        found.map((one) => one.self),
        upgrade,
      ),
    ];
    const away = cluster.brokers.filter((one) => !one.isConnected).map(({ nodeId }) => nodeId);
    return markConsequences(checks, { away, problems });
  });
}

function notRun(name: string): (error: unknown) => Check[] {
  return (error) => [unknown({ name }, `The ${name} check did not run: ${sentenceOf(error)}`)];
}

function healthChecks(problems: readonly HealthProblem[]): Check[] {
  const where = { name: 'health' };
  if (problems.length === 0) return [ok(where, 'The cluster is healthy.')];
  return problems.map(({ kind, subject, text, next }) =>
    problem({ ...where, kind, subject }, text, next),
  );
}

interface CheckContext {
  readonly cluster: ClusterDescription;
  readonly scheme: 'ws' | 'wss';
  readonly connector: ConnectionFactory;
}

/**
 * Checks that a broker is reachable at its advertised WebSocket address. The result includes the
 * broker's response as `answer`, if it responded.
 */
export async function examineBroker(
  broker: BrokerDescription,
  { cluster, scheme, connector }: CheckContext,
): Promise<{ readonly check: Check; readonly answer?: QueriedBroker }> {
  const { nodeId, httpPort } = broker;
  const where = { name: 'websocket', broker: nodeId };
  const settings = 'advertised.http.listeners or advertised.host';
  if (httpPort === 0) {
    const finding = `Broker ${nodeId} has no WebSocket listener for clients on this network.`;
    return { check: problem(where, finding, `correct http.listeners of broker ${nodeId}.`) };
  }
  const url = brokerUrl(broker, cluster, scheme);
  try {
    const answer = await inTime(ask(url, cluster.clusterId, connector));
    if (answer === undefined) {
      const finding = `${url} is advertised for broker ${nodeId}, but leads to another cluster from here.`;
      const next = `through a tunnel, run doctor on the cluster's own network; otherwise, correct ${settings} of broker ${nodeId}.`;
      return { check: problem(where, finding, next) };
    }
    if (answer.self.nodeId === nodeId) return { check: ok(where, `${url} is reachable.`), answer };
    const finding = `${url} is advertised for broker ${nodeId}, but broker ${answer.self.nodeId} responds there.`;
    return { check: problem(where, finding, `correct ${settings} of broker ${nodeId}.`), answer };
  } catch (error) {
    const finding = `Broker ${nodeId} advertises ${url}, which is not reachable from here: ${sentenceOf(error)}`;
    const next = `start the broker if it is down; otherwise, set ${settings} of broker ${nodeId} to an address that this machine can reach, or open the firewall.`;
    return { check: problem(where, finding, next) };
  }
}

/** Returns undefined if a broker of another cluster responds. */
async function ask(
  url: string,
  clusterId: string,
  connector: ConnectionFactory,
): Promise<QueriedBroker | undefined> {
  const connection = await connector
    .connect([url], () => clusterId)
    .catch((error: unknown) => (error instanceof OtherCluster ? undefined : Promise.reject(error)));
  if (connection === undefined) return undefined;
  try {
    const askedMs = Date.now();
    const self = await connection.ask(describeSelf, { metrics: NEEDED_METRICS });
    return { self, askedMs, answeredMs: Date.now() };
  } finally {
    await connection.close();
  }
}

/**
 * Selects the Kafka addresses to check. If there are several Kafka listeners, it picks the one with
 * the same name as the HTTP listener that this client is connected to.
 */
export function kafkaAddressesFor(
  { brokers }: Pick<ClusterDescription, 'brokers'>,
  addresses: readonly AdvertisedAddress[],
): readonly AdvertisedAddress[] {
  const kafka = addresses.filter(({ door }) => door === 'kafka');
  if (new Set(kafka.map(({ listener }) => listener)).size <= 1) return kafka;
  const own = addresses.find(
    ({ door, host, port }) =>
      door === 'http' && brokers.some((one) => one.host === host && one.httpPort === port),
  );
  return kafka.filter(({ listener }) => listener === own?.listener);
}

async function examineKafkaPort(address: AdvertisedAddress): Promise<Check> {
  const { nodeId, host, port, listener, isEncrypted } = address;
  const where = { name: 'kafka-port', broker: nodeId };
  const url = brokerUrl({ host, httpPort: port }, {}, isEncrypted ? 'wss' : 'ws');
  const place = url.replace(/^\w+:\/\//, '');
  if ((await findKafkaPort([url], RESPONSE_MS_MAX)) !== undefined) {
    return ok(where, `${place} accepts Kafka clients.`);
  }
  return problem(
    where,
    `Broker ${nodeId} advertises ${place} to Kafka clients (listener ${listener}), which is not reachable from here.`,
    `start the brokers that are down, because a starting broker accepts Kafka clients only once it has reached the controller; otherwise, correct advertised.listeners of broker ${nodeId}, or open the firewall.`,
  );
}

function sentenceOf(error: unknown): string {
  const message = messageOf(error);
  return /[.?!]$/.test(message) ? message : `${message}.`;
}

function inTime<T>(work: Promise<T>): Promise<T> {
  return withTimeout(systemClock, RESPONSE_MS_MAX, work, () => {
    throw new Error(`no response within ${RESPONSE_MS_MAX / 1000} s`);
  });
}

/** Sorts by node id, because the cluster lists brokers in registration order. */
function inOrder<T extends { readonly nodeId: number }>(brokers: readonly T[]): T[] {
  return brokers.toSorted((a, b) => a.nodeId - b.nodeId);
}

/** Runs `examine` on a few items at a time and returns the results in order. */
function some<T, Result>(
  items: readonly T[],
  examine: (item: T) => Promise<Result>,
): Promise<Result[]> {
  return mapConcurrently(items, CONCURRENT_REQUESTS_MAX, examine);
}

interface KnownCauses {
  /** The brokers that neither this command nor the other brokers can reach. */
  readonly away: readonly number[];
  /** The problems that the cluster health report lists. */
  readonly problems: readonly HealthProblem[];
}

/**
 * Several `flotilla doctor` checks can fail for the same reason, such as a broker being down. This
 * function marks the duplicate failures, so that the problem and its fix are reported only once.
 */
export function markConsequences(checks: readonly Check[], causes: KnownCauses): Check[] {
  return checks.map((check) =>
    !check.isOk && isExplained(check, causes) ? { ...check, isConsequence: true } : check,
  );
}

function isExplained({ kind, subject, broker }: Check, { away, problems }: KnownCauses): boolean {
  const isReported = (cause: HealthProblem['kind']): boolean =>
    problems.some((one) => one.kind === cause && one.subject === subject);
  switch (kind) {
    case 'replicas-missing':
      // The health report uses this kind only if it also lists the problem of the broker.
      return true;
    case 'retention':
    case 'transactions':
    case 'websocket':
    case 'kafka-port':
      return broker !== undefined && away.includes(broker);
    case 'ready':
      return problems.length > 0;
    case 'clock':
      return isReported('clock-skew');
    case 'disk-space':
      return isReported('disk-full');
    case 'settings':
      return (
        subject === 'setting remote.storage.url' && problems.some((one) => one.kind === 'archive')
      );
    default:
      return false;
  }
}

// Checks for transactions that block consumers for too long. Briefly open transactions are normal.

/** Maximum number of transactions to report. `txn list` shows the rest. */
const NAMED_MAX = 10;

/** Resolves with the error if the transactions cannot be listed. */
export function transactionsOf(
  broker: Pick<BrokerApi, 'ask' | 'transaction'>,
): Promise<TransactionsView | Error> {
  return viewTransactions(broker).catch((error: Error) => error);
}

export function transactionChecks(view: TransactionsView | Error): Check[] {
  if (view instanceof Error) return notRun('transactions')(view);
  const where = { name: 'transactions' };
  const overdue = view.transactions.filter(({ isOverdue }) => isOverdue);
  const checks = overdue.slice(0, NAMED_MAX).map((one) => {
    const { text, next, command } = adviceFor(one);
    return problem(where, text, `${next.replace(/\.$/, ':')} ${command}`);
  });
  for (const { nodeId: broker, reason } of view.notAsked) {
    checks.push(
      unknown({ ...where, broker }, `Transactions on broker ${broker} were not checked: ${reason}`),
    );
  }
  if (view.coordinatorsProblem !== undefined) {
    checks.push(
      unknown(where, `The transactional ids were not checked: ${view.coordinatorsProblem}`),
    );
  }
  return checks.length > 0
    ? checks
    : [ok(where, 'No long-running transaction is blocking consumers.')];
}
