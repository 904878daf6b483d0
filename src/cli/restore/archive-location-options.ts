/** The options that say where an archive is. */
import { InvalidArgumentError, type Command } from 'commander';
import { NewerFormat } from '../../features/archive/format/metadata-file-format.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { ENDPOINT_FORMAT, isEndpoint } from '../../config/archive-settings.ts';
import { MetadataTooNew } from '../../metadata/records.ts';
import { ObjectStoreError, type ObjectStore } from '../../platform/object-store.ts';
import { CliError } from '../cli-error.ts';
import { retrying } from '../connect/cluster-client.ts';
import { installNatives } from '../native-modules.ts';

export interface SourceOptions {
  readonly from: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly credentialsFile?: string;
  readonly clusterId?: string;
}

const RETRY_MS_MAX = 120_000;

export function addSourceOptions(command: Command): Command {
  return command
    .requiredOption(
      '--from <url>',
      'the remote.storage.url of the archive: s3://... or file:///...',
    )
    .option('--endpoint <url>', "the address of an S3-compatible server (default: Amazon's S3)")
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
  await installNatives();
  const { openObjectStore } = await import('../../nodejs/object-stores/store-factory.ts');
  let store: ObjectStore | undefined;
  try {
    store = openObjectStore({ ...location, url }, process.env);
    return await use(mayDelete ? store : readOnly(store));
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
 * Returns a read-only wrapper for the store. Until the first request succeeds, failures are not
 * retried, so that a wrong command-line option is reported immediately. After that, failed requests
 * are retried.
 */
function readOnly(store: ObjectStore): ObjectStore {
  let hasWorked = false;
  const read = async <T>(request: () => Promise<T>): Promise<T> => {
    const result = await retrying(request, {
      giveUpAfterMs: RETRY_MS_MAX,
      mayRepeat: () => hasWorked,
    });
    hasWorked = true;
    return result;
  };
  const reject = () => Promise.reject(new ObjectStoreError('the archive is open for reading only'));
  return {
    url: store.url,
    get: (key, range) => read(() => store.get(key, range)),
    list: (prefix, after) => read(() => store.list(prefix, after)),
    put: reject,
    delete: reject,
    close: () => store.close(),
  };
}
