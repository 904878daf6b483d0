/** The settings for backup and tiered storage; part of `SETTINGS`. */
import { z } from 'zod';
import type { Setting } from './setting-definition.ts';

export const STORE_URL_FORMAT = 'an address such as s3://bucket/prefix or file:///path';
export const ENDPOINT_FORMAT = 'an address such as https://host:9000, without a user or password';

const S3_URL = /^s3:\/\/[a-z0-9][a-z0-9.-]{1,62}(?:\/\w[\w.=-]*)*\/?$/;
const FILE_URL = /^file:\/\/\/(?:[^?#%]|%20)+$/;
const ENDPOINT = /^https?:\/\/(?:(?:\{bucket\}\.)?[\w.-]+|\[[\da-f:]+\])(?::\d{1,5})?\/?$/i;

export function isStoreUrl(text: string): boolean {
  return S3_URL.test(text) || FILE_URL.test(text);
}

export function isEndpoint(text: string): boolean {
  return ENDPOINT.test(text);
}

export const ARCHIVE_SETTINGS = {
  'remote.storage.url': {
    schema: z.string().refine(isStoreUrl).describe(STORE_URL_FORMAT),
    default: undefined,
    doc: 'Where the cluster keeps its archive: a continuous backup of all topics, and the history of tiered topics. Set the same value on every broker. A `file:` URL works only if all brokers run on one machine.',
  },
  'remote.storage.endpoint': {
    schema: z.string().refine(isEndpoint).describe(ENDPOINT_FORMAT),
    default: undefined,
    doc: "The address of an S3-compatible server. For a server that needs the bucket in its host name, write `https://{bucket}.host`. If it is not set, the broker uses `AWS_ENDPOINT_URL_S3` or `AWS_ENDPOINT_URL`, and otherwise Amazon's S3. With `NODE_USE_ENV_PROXY=1`, Node uses the proxy variables.",
  },
  'remote.storage.region': {
    schema: z
      .string()
      .regex(/^[\w-]{1,64}$/)
      .describe('a region such as eu-west-1'),
    default: undefined,
    doc: 'The region of the bucket. If it is not set, the broker uses `AWS_REGION` or `AWS_DEFAULT_REGION`, and otherwise us-east-1.',
  },
  'remote.storage.credentials.location': {
    schema: z.string().min(1),
    default: undefined,
    doc: 'A file with the keys for S3, in the format of `~/.aws/credentials`. The broker uses its default profile, and notices changes within 10 seconds. If it is not set, the broker uses `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN`, and without those its IAM role, which needs the package `@aws-sdk/credential-provider-node`.',
  },
  'remote.storage.encryption': {
    schema: z.enum(['AES256', 'aws:kms', 'aws:kms:dsse']),
    default: undefined,
    doc: "The `x-amz-server-side-encryption` header of uploads, for a bucket policy that requires it. If it is not set, the bucket's default applies.",
  },
  'remote.storage.kms.key.id': {
    schema: z
      .string()
      .regex(/^[\w:/-]{1,2048}$/)
      .describe('the ID, ARN or alias of a KMS key'),
    default: undefined,
    doc: 'The key for `remote.storage.encryption=aws:kms`.',
  },
  'remote.upload.interval.ms': {
    schema: z.int().min(100).max(3_600_000),
    default: 300_000,
    unit: 'ms',
    doc: 'How long new records and metadata wait before they are uploaded, which is about what a restore loses. A partition uploads sooner when 16 MiB are waiting, or down to 4 MiB on a broker with little memory. Each upload costs two PUT requests.',
  },
  'remote.delete.delay.ms': {
    schema: z.int().min(0),
    default: 86_400_000,
    unit: 'ms',
    doc: 'How long the archive keeps catalogs, deleted topics, and the records that retention, `DeleteRecords`, compaction or a repair has dropped. `restore --at` can go back this far. If the brokers disagree, the longest delay applies.',
  },
} as const satisfies Record<string, Setting>;
