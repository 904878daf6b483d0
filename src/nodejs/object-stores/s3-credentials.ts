/**
 * Loads the credentials for S3. They are never broker settings, so nothing that displays settings
 * can reveal them.
 */
import { messageOf } from '../../base/error-message.ts';
import type { Environment } from '../../config/layers.ts';
import { StoreMisconfigured } from '../../platform/object-store.ts';
import { readTextFile } from '../read-text-file.ts';

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** The file is read again this often, so that another process can rotate temporary keys. */
const RELOAD_MS = 10_000;

/** True if a file or a variable names static keys. They take precedence over an IAM role. */
export function hasStaticKeys(file: string | undefined, environment: Environment): boolean {
  const names = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'];
  return file !== undefined || names.some((name) => environment[name]?.trim());
}

export function credentialsFrom(
  file: string | undefined,
  environment: Environment,
): () => Promise<S3Credentials> {
  if (file === undefined) {
    const problem = 'there are no keys for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
    return async () => credentialsIn(environment, problem);
  }
  let cached: { readonly credentials: S3Credentials; readonly atMs: number } | undefined;
  return async () => {
    if (cached === undefined || performance.now() - cached.atMs > RELOAD_MS) {
      const text = await readTextFile(file).catch((error: unknown) => {
        throw new StoreMisconfigured(`the credentials file cannot be read: ${messageOf(error)}`);
      });
      const problem = `${file} needs aws_access_key_id and aws_secret_access_key in its default profile`;
      cached = {
        credentials: credentialsIn(defaultProfileOf(text), problem),
        atMs: performance.now(),
      };
    }
    return cached.credentials;
  };
}

function credentialsIn(values: Environment, problem: string): S3Credentials {
  const accessKeyId = values['AWS_ACCESS_KEY_ID']?.trim();
  const secretAccessKey = values['AWS_SECRET_ACCESS_KEY']?.trim();
  const sessionToken = values['AWS_SESSION_TOKEN']?.trim();
  if (!accessKeyId || !secretAccessKey) throw new StoreMisconfigured(problem);
  // Validate the credentials here, because the error for an invalid HTTP header would quote the
  // secret value.
  if (/[^\x21-\x7e]/.test(accessKeyId + (sessionToken ?? ''))) {
    throw new StoreMisconfigured('the access key id or the session token has an invalid character');
  }
  return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) };
}

/** Parses the format of `~/.aws/credentials`. Names are returned in upper case. */
function defaultProfileOf(text: string): Environment {
  const values: Record<string, string> = {};
  let profile = 'default';
  for (const line of text.split('\n').map((one) => one.trim())) {
    profile = /^\[(.*)\]$/.exec(line)?.[1]?.trim() ?? profile;
    const [, name, value] = /^(aws_\w+)\s*=\s*(.*)$/i.exec(line) ?? [];
    if (name !== undefined && profile === 'default') values[name.toUpperCase()] = value!;
  }
  return values;
}
