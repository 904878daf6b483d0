/**
 * An object store on S3 or a compatible server. It uses Node's HTTP client, which sends large
 * bodies without copying them, and aws4fetch only for signatures. Callers do the retries,
 * except after status 429 or a clock correction.
 */
import { AwsV4Signer } from 'aws4fetch';
import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { Agent, ClientRequest, IncomingMessage } from 'node:http';
import https from 'node:https';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../base/error-message.ts';
import {
  ObjectStoreError,
  StoreMisconfigured,
  type ByteRange,
  type ObjectStore,
  type PutCondition,
  type StoredObject,
} from '../../platform/object-store.ts';
import type { S3Credentials } from './s3-credentials.ts';
import { errorCodeOf, parseListPage, type ListPage, errorMessageOf } from './s3-xml.ts';

// An `import` would load undici (gateway/http/node-http.ts).
const http = process.getBuiltinModule('node:http');

export interface S3Options {
  readonly bucket: string;
  /** The prefix of every object key. It is either empty or ends with a slash. */
  readonly prefix: string;
  /** The URL of an S3-compatible server, whose host may start with `{bucket}`. Undefined for Amazon S3. */
  readonly endpoint: string | undefined;
  readonly region: string;
  readonly credentials: () => Promise<S3Credentials>;
  /** The server-side encryption that each PUT asks for, such as `aws:kms`. */
  readonly encryption?: string | undefined;
  readonly kmsKeyId?: string | undefined;
  /** A request fails if it sends and receives nothing for this long. */
  readonly timeoutMs?: number;
}

interface Response {
  readonly status: number;
  readonly etag: string | undefined;
  readonly retryAfter: string | undefined;
  readonly date: string | undefined;
  readonly body: Buffer;
  /** The keys that signed the request. An error response may quote them. */
  readonly credentials: S3Credentials;
}

const TIMEOUT_MS = 60_000;
/** Ends even a request that makes progress. The purge of deleted topics relies on such a limit. */
const REQUEST_MS_MAX = 30 * 60_000;
const WRITE_STEP_BYTES = 256 * 1024;
/** Some servers allow one write per second and key, and reject the others with status 429. */
const THROTTLED = { retriesMax: 3, delayMs: 1100, delayMsMax: 5000 };
const RESPONSE_BYTES_MAX = 256 * 1024 * 1024;
const SIGNING_KEYS_MAX = 16;
const HASH_STEP_BYTES = 1024 * 1024;

/**
 * The HTTP statuses that indicate a misconfigured store rather than a transient failure. 501 is
 * included because a server returns it if it does not implement conditional writes.
 */
const MISCONFIGURED_STATUSES: ReadonlySet<number> = new Set([301, 400, 401, 403, 404, 405, 501]);

const HINTS: Readonly<Record<string, string>> = {
  AccessDenied: 'allow the keys to get, put, delete and list objects',
  InvalidAccessKeyId: 'check the access key id',
  SignatureDoesNotMatch: 'check the secret access key',
  ExpiredToken: 'renew AWS_SESSION_TOKEN, or check that the keys of the IAM role can be refreshed',
  RequestTimeTooSkewed: 'correct the clock of this machine',
  NoSuchBucket: 'create the bucket, or correct the URL',
  NotImplemented: 'use a server that supports conditional writes',
  PermanentRedirect: 'set the region of the bucket',
  AuthorizationHeaderMalformed: 'set the region of the bucket',
};

const ENCRYPTION_HINT = ', and set remote.storage.encryption if the bucket policy requires it';

export class S3Store implements ObjectStore {
  readonly url: string;
  private readonly options: S3Options;
  readonly bucketUrl: string;
  private readonly transport: typeof http | typeof https;
  private readonly agent: Agent;
  private readonly signingKeys = new Map<string, ArrayBuffer>();
  private readonly closing = new AbortController();
  /** How far the server's clock is ahead. It is measured when the server rejects a request's time. */
  private clockSkewMs = 0;
  /** Whether the server takes an ETag only without its quotes, as Ceph does. Undefined until known. */
  private needsBareEtags: boolean | undefined;

  constructor(options: S3Options) {
    this.options = options;
    this.url = `s3://${options.bucket}/${options.prefix}`.slice(0, -1);
    this.bucketUrl = bucketUrlOf(options);
    this.transport = this.bucketUrl.startsWith('https:') ? https : http;
    // Close idle connections after 4 seconds. S3 closes them after a few seconds, and a request
    // fails if it reuses a connection that S3 has just closed.
    const idle = { keepAlive: true, timeout: 4000 };
    // Node gives the proxy variables to its global agent only, if NODE_USE_ENV_PROXY is set.
    const { proxyEnv } =
      (this.transport.globalAgent as { options?: { proxyEnv?: NodeJS.ProcessEnv } }).options ?? {};
    this.agent = new this.transport.Agent({ ...idle, ...(proxyEnv && { proxyEnv }) });
    // Every throttled request listens to the signal.
    setMaxListeners(0, this.closing.signal);
  }

  async get(key: string, range?: ByteRange): Promise<StoredObject | undefined> {
    const headers = range && { range: `bytes=${range.start}-${range.start + range.length - 1}` };
    const response = await this.send('GET', this.pathOf(key), headers);
    if (isNoSuchKey(response)) return undefined;
    const { status, body, etag = '' } = response;
    if (status === 416) return { bytes: new Uint8Array(), etag };
    if (status !== (range === undefined ? 200 : 206)) throw rejection('GET', response);
    return { bytes: new Uint8Array(body.buffer, body.byteOffset, body.length), etag };
  }

  async put(
    key: string,
    chunks: readonly Uint8Array[],
    condition?: PutCondition,
  ): Promise<string | undefined> {
    if (typeof condition !== 'object') return this.putOnce(key, chunks, condition);
    const bare = { ifMatch: condition.ifMatch.replaceAll('"', '') };
    const { needsBareEtags } = this;
    const etag = await this.putOnce(key, chunks, needsBareEtags === true ? bare : condition);
    if (etag !== undefined) this.needsBareEtags ??= false;
    if (etag !== undefined || needsBareEtags !== undefined) return etag;
    // Only a condition that holds is tried again, in case a server ignores one without quotes.
    if ((await this.get(key))?.etag !== condition.ifMatch) return undefined;
    const second = await this.putOnce(key, chunks, bare);
    if (second !== undefined) this.needsBareEtags = true;
    return second;
  }

  private async putOnce(
    key: string,
    chunks: readonly Uint8Array[],
    condition: PutCondition | undefined,
  ): Promise<string | undefined> {
    // Some servers accept a wrong x-amz-checksum-crc32c, but all of them verify Content-MD5.
    const headers: Record<string, string> = {
      'content-md5': await md5Of(chunks),
      'content-length': String(chunks.reduce((sum, { length }) => sum + length, 0)),
    };
    const { encryption, kmsKeyId } = this.options;
    if (encryption !== undefined) headers['x-amz-server-side-encryption'] = encryption;
    if (kmsKeyId !== undefined) headers['x-amz-server-side-encryption-aws-kms-key-id'] = kmsKeyId;
    if (condition === 'if-absent') headers['if-none-match'] = '*';
    else if (condition !== undefined) headers['if-match'] = condition.ifMatch;
    const response = await this.send('PUT', this.pathOf(key), headers, chunks);
    if (response.status === 200 && response.etag !== undefined) return response.etag;
    // 409 means that another conditional write was in progress.
    const isConflict = response.status === 412 || response.status === 409 || isNoSuchKey(response);
    if (isConflict && condition !== undefined) return undefined;
    throw rejection('PUT', response);
  }

  async list(prefix: string, after?: string): Promise<readonly string[]> {
    const root = this.options.prefix;
    let position = after === undefined ? '' : `&start-after=${encodeURIComponent(root + after)}`;
    for (;;) {
      const query = `?list-type=2&prefix=${encodeURIComponent(root + prefix)}${position}`;
      const { keys, token } = pageOf(await this.send('GET', query));
      // A page can be empty although more keys follow.
      if (keys.length > 0 || token === undefined) return keys.map((key) => key.slice(root.length));
      position = `&continuation-token=${encodeURIComponent(token)}`;
    }
  }

  async delete(key: string): Promise<void> {
    const response = await this.send('DELETE', this.pathOf(key));
    if (response.status >= 300 && !isNoSuchKey(response)) throw rejection('DELETE', response);
  }

  close(): void {
    this.closing.abort();
    this.agent.destroy();
  }

  private pathOf(key: string): string {
    return (this.options.prefix + key).split('/').map(encodeURIComponent).join('/');
  }

  private async send(
    method: string,
    path: string,
    unsigned: Record<string, string> = {},
    chunks: readonly Uint8Array[] = [],
  ): Promise<Response> {
    for (let retries = 0; ; retries += 1) {
      let response = await this.sendOnce(method, path, unsigned, chunks);
      if (this.correctClock(response))
        response = await this.sendOnce(method, path, unsigned, chunks);
      if (response.status !== 429 || retries === THROTTLED.retriesMax) return response;
      const { retryAfter = '' } = response;
      const delayMs = /^\d+$/.test(retryAfter) ? 1000 * Number(retryAfter) : THROTTLED.delayMs;
      // If the store is closed meanwhile, the next attempt reports it.
      const { signal } = this.closing;
      await delay(Math.min(delayMs, THROTTLED.delayMsMax), undefined, { signal }).catch(
        () => undefined,
      );
    }
  }

  /** Returns true if the server rejected the time of the request, and has sent its own. */
  private correctClock({ status, body, date = '' }: Response): boolean {
    const code = status < 400 ? undefined : errorCodeOf(body.toString('utf8', 0, 4096));
    const serverMs = code === 'RequestTimeTooSkewed' ? Date.parse(date) : Number.NaN;
    if (Number.isNaN(serverMs)) return false;
    this.clockSkewMs = serverMs - Date.now();
    return true;
  }

  private async sendOnce(
    method: string,
    path: string,
    unsigned: Record<string, string>,
    chunks: readonly Uint8Array[],
  ): Promise<Response> {
    const { region, timeoutMs = TIMEOUT_MS } = this.options;
    const credentials = await this.options.credentials();
    if (this.signingKeys.size > SIGNING_KEYS_MAX) this.signingKeys.clear();
    const { url, headers } = await new AwsV4Signer({
      ...credentials,
      method,
      url: `${this.bucketUrl}/${path}`,
      headers: unsigned,
      service: 's3',
      region,
      datetime: new Date(Date.now() + this.clockSkewMs).toISOString().replaceAll(/[:-]|\.\d+/g, ''),
      cache: this.signingKeys,
    }).sign();
    if (this.closing.signal.aborted) throw new ObjectStoreError('the store is closed');
    const { agent } = this;
    const request = this.transport.request(url, {
      method,
      agent,
      headers: Object.fromEntries(headers),
    });
    let idle: NodeJS.Timeout | undefined;
    let deadline: NodeJS.Timeout | undefined;
    const progressed = (): void => void idle?.refresh();
    try {
      return await new Promise<Response>((resolve, reject) => {
        const failAfter = (ms: number, detail: string) =>
          setTimeout(() => reject(new Error(`timed out after ${ms} ms${detail}`)), ms);
        idle = failAfter(timeoutMs, ' without progress');
        deadline = failAfter(REQUEST_MS_MAX, '');
        request.on('error', reject);
        request.on('response', (response) => {
          progressed();
          // MinIO closes the connection after it rejects a write, without saying so in a header.
          if (method === 'PUT' && response.statusCode !== 200) request.shouldKeepAlive = false;
          readResponse(response, progressed).then(
            (read) => resolve({ ...read, credentials }),
            reject,
          );
        });
        writeBody(request, chunks, progressed).catch(reject);
      });
    } catch (error) {
      request.destroy();
      throw new ObjectStoreError(`a ${method} request to ${url.host} failed: ${messageOf(error)}`);
    } finally {
      clearTimeout(idle);
      clearTimeout(deadline);
      idle = undefined;
      // A server can respond before it has read the body.
      if (!request.writableEnded) request.destroy();
    }
  }
}

/** Hashes in steps, so that a large object does not block the event loop. */
async function md5Of(chunks: readonly Uint8Array[]): Promise<string> {
  const md5 = createHash('md5');
  let stepBytes = 0;
  for (const chunk of chunks) {
    md5.update(chunk);
    stepBytes += chunk.length;
    if (stepBytes < HASH_STEP_BYTES) continue;
    stepBytes = 0;
    await nextTurn();
  }
  return md5.digest('base64');
}

function bucketUrlOf({ bucket, endpoint, region }: S3Options): string {
  if (endpoint !== undefined) {
    const server = endpoint.replace(/\/$/, '');
    return server.includes('{bucket}') ? server.replace('{bucket}', bucket) : `${server}/${bucket}`;
  }
  const host = `s3.${region}.amazonaws.com`;
  // Put a bucket name that contains dots in the path instead of the host name, because Amazon's
  // wildcard TLS certificate would not match that host name.
  return bucket.includes('.') ? `https://${host}/${bucket}` : `https://${bucket}.${host}`;
}

/** Writes in steps, because Node reports nothing until everything that is queued has been sent. */
async function writeBody(
  request: ClientRequest,
  chunks: readonly Uint8Array[],
  progressed: () => void,
): Promise<void> {
  let stepBytes = 0;
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += WRITE_STEP_BYTES) {
      const part = chunk.subarray(at, at + WRITE_STEP_BYTES);
      stepBytes += part.length;
      if (stepBytes < WRITE_STEP_BYTES) {
        request.write(part);
        continue;
      }
      await new Promise((written) => request.write(part, written));
      if (request.destroyed) return;
      stepBytes = 0;
      progressed();
    }
  }
  request.end();
}

async function readResponse(
  response: IncomingMessage,
  progressed: () => void,
): Promise<Omit<Response, 'credentials'>> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    progressed();
    length += chunk.length;
    if (length > RESPONSE_BYTES_MAX) throw new Error('the response is too large');
    chunks.push(chunk);
  }
  const body = Buffer.concat(chunks, length);
  const { etag, date, 'retry-after': retryAfter } = response.headers;
  return { status: response.statusCode ?? 0, etag, retryAfter, date, body };
}

function pageOf(response: Response): ListPage {
  if (response.status !== 200) throw rejection('LIST', response);
  try {
    return parseListPage(response.body.toString());
  } catch (error) {
    throw new ObjectStoreError(messageOf(error));
  }
}

/**
 * Returns true if the object does not exist. Status 404 alone does not prove that, because it is
 * also returned for a missing bucket and by servers that are not S3.
 */
function isNoSuchKey({ status, body }: Response): boolean {
  return status === 404 && errorCodeOf(body.toString()) === 'NoSuchKey';
}

function rejection(method: string, { status, body, credentials }: Response): ObjectStoreError {
  const xml = body.toString('utf8', 0, 4096);
  const code = errorCodeOf(xml);
  const explanation = errorMessageOf(xml, Object.values(credentials));
  const detail = [code, explanation].filter(Boolean).join(': ');
  const hint = hintOf(method, code, explanation);
  const message = `a ${method} request failed with status ${status}${detail && ` (${detail})`}${hint && `; ${hint}`}`;
  const isPermanent = MISCONFIGURED_STATUSES.has(status) && code !== 'RequestTimeout';
  return isPermanent ? new StoreMisconfigured(message) : new ObjectStoreError(message);
}

function hintOf(method: string, code = '', explanation = ''): string {
  if (code !== 'AccessDenied') return Object.hasOwn(HINTS, code) ? HINTS[code]! : '';
  // The server has named what is missing, and a guess would contradict it.
  const [action] = /\b(?:kms|s3):[A-Z]\w+/.exec(explanation) ?? [];
  if (action !== undefined && action !== 's3:PutObject') return `allow the keys ${action}`;
  return `${HINTS[code]}${method === 'PUT' ? ENCRYPTION_HINT : ''}`;
}
