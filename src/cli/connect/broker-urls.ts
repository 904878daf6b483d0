/** Which brokers a command talks to: --broker, else FLOTILLA_BROKERS, else a running `flotilla dev`, else the default ports. */
import { join } from 'node:path';
import { InvalidArgumentError, type Command } from 'commander';
import { CliError } from '../cli-error.ts';
import { ClusterClient } from './cluster-client.ts';
import { NoBrokerReachable, failureIn, TLS_REASONS } from './no-broker-reachable.ts';
import { ConnectionFactory, staleLoginIn } from './connection-factory.ts';
import { DATA_DIRECTORY_DEFAULT } from '../dev/broker-list-file.ts';
import { readRunningDev } from '../dev/discovery-file.ts';
import { findKafkaPort } from '../detect-kafka-listener.ts';
import { suggestGroup, UnknownGroup } from '../group/unknown-group.ts';
import { addLoginOptions, type LoginFlags } from './read-credentials.ts';
import { suggestTopic, UnknownTopic } from '../find-topic.ts';

const DEFAULT_URLS = ['ws://127.0.0.1:8081', 'ws://127.0.0.1:8082', 'ws://127.0.0.1:8083'];

export interface BrokerOption extends LoginFlags {
  readonly broker?: readonly string[];
}

/** Adds the options that say which brokers to ask and how to log in. */
export function addBrokerOption(command: Command): Command {
  return addLoginOptions(
    command.option(
      '--broker <urls>',
      'comma-separated, such as ws://127.0.0.1:8081 (env FLOTILLA_BROKERS; default: the cluster of "flotilla dev")',
      parseUrls,
    ),
  );
}

export function parseUrls(text: string): string[] {
  const urls = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  if (urls.length === 0) throw new InvalidArgumentError('It must name at least one broker.');
  return urls.map(parseUrl);
}

/**
 * Converts a broker address to a WebSocket URL. Both `host:port` and `http://host:port` become
 * `ws://host:port`, because a broker serves HTTP and WebSocket on the same port.
 */
function parseUrl(text: string): string {
  const full = /^[a-z]+:\/\//i.test(text) ? text : `ws://${text}`;
  const url = URL.canParse(full) ? new URL(full) : undefined;
  const protocol = url?.protocol.replace(/^http/, 'ws');
  if (url === undefined || url.hostname === '' || !/^wss?:$/.test(protocol!)) {
    throw new InvalidArgumentError('It must look like ws://HOST:PORT,ws://HOST:PORT,...');
  }
  const path = url.pathname === '/' ? '' : url.pathname;
  return `${protocol}//${url.host}${path}`;
}

interface Resolved {
  readonly urls: readonly string[];
  /** True if the URLs come from a `flotilla dev` cluster running in this directory. */
  readonly areOfDev: boolean;
}

export function resolveBrokerUrls(option: BrokerOption): Resolved {
  if (option.broker !== undefined) return { urls: option.broker, areOfDev: false };
  const fromEnvironment = process.env['FLOTILLA_BROKERS'];
  if (fromEnvironment !== undefined && fromEnvironment !== '') {
    return { urls: parseEnvironment(fromEnvironment), areOfDev: false };
  }
  const dev = readRunningDev(join(process.cwd(), DATA_DIRECTORY_DEFAULT));
  if (dev === undefined) return { urls: DEFAULT_URLS, areOfDev: false };
  return { urls: dev.brokers.map((broker) => broker.url), areOfDev: true };
}

function parseEnvironment(text: string): string[] {
  try {
    return parseUrls(text);
  } catch {
    throw new CliError(
      `FLOTILLA_BROKERS is "${text}", which does not look like ws://HOST:PORT,ws://HOST:PORT,...`,
      'correct it, or name the brokers with --broker.',
    );
  }
}

/** Provides a client for the duration of one command. */
export async function withCluster<T>(
  option: BrokerOption,
  use: (client: ClusterClient, connector: ConnectionFactory) => Promise<T>,
): Promise<T> {
  const { urls, areOfDev } = resolveBrokerUrls(option);
  const connector = new ConnectionFactory(option);
  const client = new ClusterClient(urls, connector.connect);
  try {
    return await use(client, connector);
  } catch (error) {
    if (error instanceof UnknownTopic) {
      const meant = await client
        .use((broker) => suggestTopic(broker, error))
        .catch(() => undefined);
      throw meant ?? error;
    }
    if (error instanceof UnknownGroup) {
      throw await client.use((broker) => suggestGroup(broker, error)).catch(() => error);
    }
    if (!(error instanceof NoBrokerReachable)) throw error;
    const refusal = staleLoginIn(error.cause);
    if (refusal !== undefined)
      throw new CliError(refusal, 'check the password. If it is new, try another broker.');
    if (areOfDev) {
      throw new CliError(error.message, 'restart its brokers with: npx flotilla dev restart 1');
    }
    const kafkaUrl = await findKafkaPort(urls);
    if (kafkaUrl !== undefined) throw isForKafka(kafkaUrl);
    if (urls === DEFAULT_URLS || failureIn(error.cause, ...TLS_REASONS, 'broker-waiting'))
      throw error;
    throw new CliError(
      error.message,
      'check that the broker is running, and use its HTTP port (8081 with "flotilla dev").',
    );
  } finally {
    await client.close();
  }
}

function isForKafka(url: string): CliError {
  return new CliError(
    `${new URL(url).host} is a port for Kafka clients; this command needs the port for WebSockets and HTTP.`,
    'use http.port of the broker (8081 with "flotilla dev"): --broker ws://HOST:PORT',
  );
}
