/**
 * Prints every change in the cluster's health until Ctrl-C. It learns all broker addresses from the
 * first response, so it keeps working if the broker it first contacted goes down.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi, ClusterHealth } from '../../api/broker-api.ts';
import { brokerUrl, schemeOf } from '../../client/connection/broker-url.ts';
import { withCluster } from '../connect/broker-urls.ts';
import { mayReadAgain, retrying, retryingAtStart } from '../connect/cluster-client.ts';
import { orAborted } from '../../platform/timers.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { withCommandName } from '../output/command-name.ts';
import type { ReadingOptions } from '../output-options.ts';
import { writeOutput } from '../output/stdout.ts';
import { oneLine } from '../output/table.ts';

const POLL_MS = 1000;

interface Seen {
  readonly health: ClusterHealth;
  readonly urls: readonly string[];
}

/** Runs until Ctrl-C. Returns true if the cluster was healthy at the last check. */
export async function watchHealth(
  options: ReadingOptions,
  interrupted: AbortSignal,
): Promise<boolean> {
  return await withCluster(options, async (client) => {
    const scheme = schemeOf(client.urls[0]!);
    const checkOnce = () => client.use((broker) => checkHealth(broker, scheme));
    const first = await unlessInterrupted(
      retrying(checkOnce, retryingAtStart(mayReadAgain)),
      interrupted,
    );
    client.addFallbacks(first.urls);
    const read = () => client.poll((broker) => broker.clusterHealth()).catch(unanswered);
    let shown: ClusterHealth | undefined;
    let health = first.health;
    while (!interrupted.aborted) {
      const change = showChange(shown, health, options);
      await writeOutput(options.format === 'json' ? change : withCommandName(change));
      shown = health;
      await sleep(POLL_MS, undefined, { signal: interrupted }).catch(() => undefined);
      health = (await orAborted(read(), interrupted)) ?? health;
    }
    return health.isHealthy;
  });
}

async function checkHealth(broker: BrokerApi, scheme: 'ws' | 'wss'): Promise<Seen> {
  const [health, cluster] = await Promise.all([broker.clusterHealth(), broker.describeCluster()]);
  // A broker without an HTTP port cannot be reached by this command.
  const others = cluster.brokers.filter(({ httpPort }) => httpPort !== 0);
  return { health, urls: others.map((other) => brokerUrl(other, cluster, scheme)) };
}

function unanswered(error: Error): ClusterHealth {
  if (!mayReadAgain(error)) throw error;
  return {
    isHealthy: false,
    reasons: [`${error.message.replace(/\.$/, '')}.`],
    brokersConnected: 0,
    brokersKnown: 0,
    partitions: 0,
    partitionsWithoutLeader: 0,
    partitionsUnderReplicated: 0,
  };
}

/**
 * Formats the difference between two health reports. Returns an empty string if nothing has
 * changed.
 */
export function showChange(
  before: ClusterHealth | undefined,
  after: ClusterHealth,
  { format }: Pick<ReadingOptions, 'format'>,
  time = new Date().toISOString(),
): string {
  const appeared = missingIn(before?.reasons ?? [], after.reasons);
  const over = missingIn(after.reasons, before?.reasons ?? []);
  const hasTurned = before?.isHealthy !== after.isHealthy;
  if (!hasTurned && appeared.length === 0 && over.length === 0) return '';
  if (format === 'json') return `${JSON.stringify({ time, ...after, appeared, over })}\n`;
  return [
    ...(hasTurned ? [after.isHealthy ? 'healthy' : 'unhealthy'] : []),
    ...appeared.map((reason) => `new   ${reason}`),
    ...over.map((reason) => `over  ${reason}`),
  ]
    .map((line) => `${time}  ${oneLine(line)}\n`)
    .join('');
}

/**
 * Returns the reasons that are not in `known`. The comparison ignores the copy progress (such as
 * "40 % copied"), which changes constantly.
 */
function missingIn(known: readonly string[], reasons: readonly string[]): string[] {
  const withoutProgress = (reason: string) => reason.replace(/, \d+ % copied/, '');
  const seen = new Set(known.map(withoutProgress));
  return reasons.filter((reason) => !seen.has(withoutProgress(reason)));
}
