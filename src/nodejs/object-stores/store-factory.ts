import { fileURLToPath } from 'node:url';
import {
  isStoreUrl,
  STORE_URL_FORMAT,
  ENDPOINT_FORMAT,
  isEndpoint,
} from '../../config/archive-settings.ts';
import type { Environment } from '../../config/layers.ts';
import {
  ObjectStoreError,
  type ObjectStore,
  StoreMisconfigured,
} from '../../platform/object-store.ts';
import { DirectoryStore } from './directory-store.ts';
import { roleCredentials } from './role-credentials.ts';
import { credentialsFrom, hasStaticKeys } from './s3-credentials.ts';
import { S3Store } from './s3-store.ts';

export interface StoreLocation {
  readonly url: string;
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  readonly credentialsFile?: string | undefined;
  readonly encryption?: string | undefined;
  readonly kmsKeyId?: string | undefined;
}

/**
 * Creates the client for an object store without contacting the store. Missing credentials are
 * therefore only reported by the first request.
 */
export function openObjectStore(location: StoreLocation, environment: Environment): ObjectStore {
  const { url, credentialsFile } = location;
  if (!isStoreUrl(url)) throw new ObjectStoreError(`its URL must be ${STORE_URL_FORMAT}`);
  if (url.startsWith('file:')) return new DirectoryStore(fileURLToPath(url));
  const [bucket, ...folders] = url.slice('s3://'.length).split('/');
  const region =
    location.region ??
    (environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || 'us-east-1');
  const endpoint = endpointOf(location, environment);
  if (endpoint !== undefined && !isEndpoint(endpoint)) {
    throw new StoreMisconfigured(
      `AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL must be ${ENDPOINT_FORMAT}`,
    );
  }
  return new S3Store({
    bucket: bucket!,
    prefix: folders.flatMap((folder) => (folder === '' ? [] : `${folder}/`)).join(''),
    endpoint,
    region,
    credentials: hasStaticKeys(credentialsFile, environment)
      ? credentialsFrom(credentialsFile, environment)
      : roleCredentials(region),
    encryption: location.encryption,
    kmsKeyId: location.kmsKeyId,
  });
}

/** Undefined for Amazon's S3, and for a directory. */
export function endpointOf({ url, endpoint }: StoreLocation, environment: Environment) {
  const isIgnored = environment['AWS_IGNORE_CONFIGURED_ENDPOINT_URLS']?.toLowerCase() === 'true';
  if (endpoint !== undefined || isIgnored || url.startsWith('file:')) return endpoint;
  return environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL'] || undefined;
}
