/** The options that say where an archive is. */
import { InvalidArgumentError, Option, type Command } from 'commander';
import { NewerFormat } from '../../features/archive/format/metadata-file-format.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { ENDPOINT_FORMAT, isEndpoint } from '../../config/archive-settings.ts';
import { MetadataTooNew } from '../../metadata/records.ts';
import {
  ObjectStoreError,
  type ObjectStore,
  StoreMisconfigured,
} from '../../platform/object-store.ts';
import { CliError } from '../cli-error.ts';
import { retrying } from '../connect/retry-rules.ts';
import { installNatives } from '../../nodejs/natives.ts';

export interface SourceOptions {
  readonly from: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly credentialsFile?: string;
  readonly clusterId?: string;
}

const RETRY_MS_MAX = 120_000;
const FIRST_RETRY_MS_MAX = 1000;

/** `fromDefault` describes what the command uses without `--from`, which is otherwise required. */
export function addSourceOptions(command: Command, fromDefault?: string): Command {
  const from = 'the remote.storage.url of the archive: s3://... or file:///...';
  return command
    .addOption(
      new Option(
        '--from <url>',
        fromDefault === undefined ? from : `${from} (default: ${fromDefault})`,
      ).makeOptionMandatory(fromDefault === undefined),
    )
    .option(
      '--endpoint <url>',
      "the address of an S3-compatible server (env AWS_ENDPOINT_URL; default: Amazon's S3)",
    )
    .option('--region <region>', 'the region of the bucket (env AWS_REGION)', parseRegion)
    .option(
      '--credentials-file <path>',
      'a file like ~/.aws/credentials (default: env AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the IAM role)',
    )
    .option('--cluster-id <id>', 'which archive to use, if the URL holds several');
}

function parseRegion(text: string): string {
  if (/^[\w-]{1,64}$/.test(text)) return text;
  throw new InvalidArgumentError('It must be a region such as eu-west-1.');
}

/** Provides access to the store for the duration of one command. By default it is read-only. */
export async function withStore<T>(
  { from: url, ...location }: SourceOptions,
  use: (store: ObjectStore) => Promise<T>,
  { mayDelete = false } = {},
): Promise<T> {
  // Validate the endpoint here and not in Commander's option parser. Commander would print the
  // invalid URL, which might contain a password.
  if (location.endpoint !== undefined && !isEndpoint(location.endpoint)) {
    throw new CliError(`--endpoint must be ${ENDPOINT_FORMAT}.`);
  }
  installNatives();
  const { openObjectStore } = await import('../../nodejs/object-stores/store-factory.ts');
  let store: ObjectStore | undefined;
  try {
    store = openObjectStore({ ...location, url }, process.env);
    return await use(withRetries(store, mayDelete));
  } catch (error) {
    const kinds = [ObjectStoreError, ArchiveDamage, NewerFormat, MetadataTooNew];
    if (!kinds.some((kind) => error instanceof kind)) throw error;
    throw new CliError(
      `The archive cannot be ${mayDelete ? 'purged' : 'read'}: ${(error as Error).message.replace(/\.$/, '')}.`,
    );
  } finally {
    store?.close();
  }
}

/**
 * Wraps the store so that it retries, and never writes. Until a request has succeeded, it gives up
 * quickly, so that a wrong command-line option is reported at once.
 */
function withRetries(store: ObjectStore, mayDelete: boolean): ObjectStore {
  let hasWorked = false;
  const send = async <T>(request: () => Promise<T>, retriesRefusals = hasWorked): Promise<T> => {
    const result = await retrying(request, {
      giveUpAfterMs: hasWorked ? RETRY_MS_MAX : FIRST_RETRY_MS_MAX,
      mayRepeat: (error) => retriesRefusals || !(error instanceof StoreMisconfigured),
    });
    hasWorked = true;
    return result;
  };
  const reject = () => Promise.reject(new ObjectStoreError('the archive is open for reading only'));
  return {
    url: store.url,
    get: (key, range) => send(() => store.get(key, range)),
    list: (prefix, after) => send(() => store.list(prefix, after)),
    put: reject,
    // Keys that can read may lack the permission to delete, which no retry changes.
    delete: mayDelete ? (key) => send(() => store.delete(key), false) : reject,
    close: () => store.close(),
  };
}
