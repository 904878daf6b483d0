/**
 * Temporary keys of an IAM role, from AWS's own provider chain: web identity (EKS), container
 * credentials (ECS, EKS Pod Identity), profiles and instance metadata. The chain reads
 * `process.env`, caches the keys, and refreshes them before they expire.
 */
import { messageOf } from '../../base/error-message.ts';
import { ObjectStoreError, StoreMisconfigured } from '../../platform/object-store.ts';
import type { S3Credentials } from './s3-credentials.ts';

const NO_KEYS = 'there are no keys for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
const STS_TIMEOUT_MS = 10_000;
/** Each of these names an endpoint, which may be down only for a moment. */
const ROLE_VARIABLES = [
  'AWS_WEB_IDENTITY_TOKEN_FILE',
  'AWS_CONTAINER_CREDENTIALS_FULL_URI',
  'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI',
];

export function roleCredentials(region: string): () => Promise<S3Credentials> {
  let loading: ReturnType<typeof loadProvider> | undefined;
  let hasWorked = false;
  // After a failed refresh, the provider only warns, and keeps returning the old keys.
  let warning: string | undefined;
  const warn = (text: unknown): void => void (warning = String(text));
  return async () => {
    const provider = await (loading ??= loadProvider(region, warn));
    try {
      const { accessKeyId, secretAccessKey, sessionToken, expiration } = await provider();
      const isExpired = expiration !== undefined && expiration.getTime() <= Date.now();
      if (isExpired && warning !== undefined) throw new Error(`they have expired. ${warning}`);
      hasWorked = true;
      return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) };
    } catch (error) {
      const reason = messageOf(error).replace(/\.$/, '');
      const message = `the keys of the IAM role cannot be loaded: ${reason}`;
      if (isDenied(error)) throw new StoreMisconfigured(message);
      const hasRole = hasWorked || ROLE_VARIABLES.some((name) => process.env[name]);
      if (hasRole) throw new ObjectStoreError(message);
      throw new StoreMisconfigured(`${NO_KEYS}, or attach an IAM role (${reason})`);
    }
  };
}

async function loadProvider(region: string, warn: (text: unknown) => void) {
  const { defaultProvider } = await import('@aws-sdk/credential-provider-node').catch(
    (error: unknown) => {
      const isMissing = (error as { code?: unknown }).code === 'ERR_MODULE_NOT_FOUND';
      throw new StoreMisconfigured(
        `${NO_KEYS}, or, for an IAM role, run: npm install @aws-sdk/credential-provider-node${isMissing ? '' : ` (${messageOf(error)})`}`,
      );
    },
  );
  // By default, a request to STS has no timeout, and would block every later refresh.
  const requestHandler = {
    connectionTimeout: STS_TIMEOUT_MS,
    requestTimeout: STS_TIMEOUT_MS,
    throwOnRequestTimeout: true,
  };
  const ignore = (): void => undefined;
  const logger = { debug: ignore, info: ignore, error: ignore, warn };
  return defaultProvider({ logger, clientConfig: { region, requestHandler } });
}

/** True if STS does not let this identity assume the role. */
function isDenied(error: unknown): boolean {
  return (
    error instanceof Error && ['AccessDenied', 'InvalidIdentityTokenException'].includes(error.name)
  );
}
