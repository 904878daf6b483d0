/** A restore of one topic usually reads the cluster's own archive, whose location the brokers know. */
import type { BrokerApi } from '../../api/broker-api.ts';
import { brokerSettings } from '../../broker/admin-operations/describe-broker-settings.ts';
import { listLoads } from '../../broker/admin-operations/list-loads.ts';
import { successesIn } from '../../cluster/query-result.ts';
import { CliError } from '../cli-error.ts';
import { unlessRefused } from '../connect/retry-rules.ts';
import { readFromCluster, type ReadingOptions } from '../output-options.ts';
import type { SourceOptions } from './archive-location-options.ts';
import { archiveUrlIn } from './undo.ts';

type Options = ReadingOptions & Partial<SourceOptions> & { readonly topic?: string };

const NEXT = 'name the archive with --from.';

export async function sourceOf(options: Options): Promise<SourceOptions> {
  const { from, topic } = options;
  if (from !== undefined && (topic === undefined || !from.startsWith('s3:')))
    return { ...options, from };
  if (topic === undefined) throw new CliError('A restore of all topics needs --from.', NEXT);
  return readFromCluster(options, (broker) => ownSourceOf(broker, options, process.env));
}

/** Options and variables come first, because the brokers may reach the server at another address. */
export async function ownSourceOf(
  broker: BrokerApi,
  options: Partial<SourceOptions>,
  env: NodeJS.ProcessEnv,
): Promise<SourceOptions> {
  const { from } = options;
  const loads = broker.ask(listLoads, {});
  const url = archiveUrlIn((await (from === undefined ? loads : unlessRefused(loads))) ?? []);
  if (from !== undefined && from !== url) return { ...options, from };
  if (url === undefined) throw new CliError('This cluster has no remote.storage.url.', NEXT);
  const { nodeId } = await broker.describeCluster();
  const [settings] = successesIn(
    (await unlessRefused(broker.ask(brokerSettings, { nodeId }))) ?? [],
  );
  const unlessSet = (setting: string, variables: readonly string[]): string | undefined =>
    variables.some((name) => env[name])
      ? undefined
      : settings?.own.find(({ name }) => name === setting)?.value || undefined;
  const endpoint = unlessSet('remote.storage.endpoint', [
    'AWS_ENDPOINT_URL_S3',
    'AWS_ENDPOINT_URL',
  ]);
  const region = unlessSet('remote.storage.region', ['AWS_REGION', 'AWS_DEFAULT_REGION']);
  return { ...(endpoint && { endpoint }), ...(region && { region }), ...options, from: url };
}
