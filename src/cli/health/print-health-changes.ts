/**
 * Prints every change in the cluster's health until Ctrl-C. It learns all broker addresses from the
 * first response, so it keeps working if the broker it first contacted goes down.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi, ClusterHealth, HealthProblem } from '../../api/broker-api.ts';
import { brokerUrl, schemeOf } from '../../client/connection/broker-url.ts';
import { withCluster } from '../connect/broker-urls.ts';
import { mayReadAgain, retrying, retryingAtStart } from '../connect/retry-rules.ts';
import { orAborted } from '../../platform/timers.ts';
import { unlessInterrupted } from '../shutdown-signals.ts';
import { withCommandName } from '../output/command-name.ts';
import type { ReadingOptions } from '../output-options.ts';
import { writeOutput } from '../output/stdout.ts';
import { oneLine } from '../output/table.ts';
import { healthProblemsOf } from '../../api/wire/old-sentences.ts';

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
    const changes = new HealthChanges(options);
    let health = first.health;
    while (!interrupted.aborted) {
      const change = changes.show(health);
      await writeOutput(options.format === 'json' ? change : withCommandName(change));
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
  const text = `${error.message.replace(/\.$/, '')}.`;
  return {
    isHealthy: false,
    problems: [{ kind: 'no-response', subject: 'cluster', text }],
    reasons: [text],
    brokersConnected: 0,
    brokersKnown: 0,
    partitions: 0,
    partitionsWithoutLeader: 0,
    partitionsUnderReplicated: 0,
  };
}

/** Reports each problem once when it appears, and once, with the same text, when it is over. */
export class HealthChanges {
  private readonly isJson: boolean;
  private isHealthy: boolean | undefined;
  private open: readonly HealthProblem[] = [];

  constructor({ format }: Pick<ReadingOptions, 'format'>) {
    this.isJson = format === 'json';
  }

  /** Returns an empty string if nothing has changed since the last report. */
  show(health: ClusterHealth, time = new Date().toISOString()): string {
    const problems = healthProblemsOf(health);
    const added = problems.filter((one) => !isAmong(this.open, one));
    const ended = this.open.filter((one) => !isAmong(problems, one) && !mayHide(problems, one));
    const hasTurned = this.isHealthy !== health.isHealthy;
    this.isHealthy = health.isHealthy;
    this.open = [...this.open.filter((one) => !ended.includes(one)), ...added];
    if (!hasTurned && added.length === 0 && ended.length === 0) return '';
    const [appeared, over] = [added.map(({ text }) => text), ended.map(({ text }) => text)];
    if (this.isJson) return `${JSON.stringify({ time, ...health, appeared, over })}\n`;
    return [
      ...(hasTurned ? [health.isHealthy ? 'healthy' : 'unhealthy'] : []),
      ...appeared.map((text) => `new   ${text}`),
      ...over.map((text) => `over  ${text}`),
    ]
      .map((line) => `${time}  ${oneLine(line)}\n`)
      .join('');
  }
}

function isAmong(problems: readonly HealthProblem[], { kind, subject }: HealthProblem): boolean {
  return problems.some((one) => one.kind === kind && one.subject === subject);
}

/** True if a report with these problems is incomplete, so that `absent` may still last. */
function mayHide(problems: readonly HealthProblem[], absent: HealthProblem): boolean {
  if (absent.kind === 'no-response') return false;
  // A partition without a leader is not reported as under-replicated too.
  const lacksReplicas = absent.kind === 'replicas-missing' || absent.kind === 'under-replicated';
  return problems.some(
    ({ kind, subject }) =>
      (kind === 'no-leader' && lacksReplicas) ||
      kind === 'no-response' ||
      kind === 'more' ||
      (kind === 'broker-silent' && subject === absent.subject),
  );
}
