import { fileURLToPath } from 'node:url';
import { isStoreUrl, STORE_URL_FORMAT } from '../../config/archive-settings.ts';
import type { Environment } from '../../config/layers.ts';
import { ObjectStoreError, type ObjectStore } from '../../platform/object-store.ts';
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
  const { url, endpoint, credentialsFile } = location;
  if (!isStoreUrl(url)) throw new ObjectStoreError(`its URL must be ${STORE_URL_FORMAT}`);
  if (url.startsWith('file:')) return new DirectoryStore(fileURLToPath(url));
  const [bucket, ...folders] = url.slice('s3://'.length).split('/');
  const region = location.region ?? (environment['AWS_REGION'] || 'us-east-1');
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
