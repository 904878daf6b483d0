/**
 * Sends HTTP requests to a schema registry that has Confluent's API. It contacts only the host that
 * the operator has configured.
 */
import { BrokerError } from '../model/errors.ts';
import { readTextFile } from './read-text-file.ts';

export interface RegistryAddress {
  /** The registry's URL, which may contain a user name and a password. */
  readonly url: string;
  /** A file with a bearer token. It is read for each request, so that the token can be rotated. */
  readonly tokenLocation?: string | undefined;
}

export interface RegisteredSchema {
  readonly schema: string;
  readonly schemaType?: string;
  /**
   * The schema's subject. If the schema is in a registry context other than the default one, the
   * subject starts with the context's name, as in `:.staging:orders-value`. Older registries omit
   * this field.
   */
  readonly subject?: string;
  readonly references: readonly SchemaReference[];
}

interface SchemaReference {
  readonly name?: string;
  readonly subject: string;
  readonly version: number;
}

const RESPONSE_MS_MAX = 5000;
const RESPONSE_BYTES_MAX = 1024 * 1024;
const ACCEPT = 'application/vnd.schemaregistry.v1+json, application/json';

export class RegistryClient {
  private readonly base: string;
  private readonly basicLogin: string | undefined;
  private readonly tokenLocation: string | undefined;

  constructor({ url, tokenLocation }: RegistryAddress) {
    const { username, password, origin, pathname } = new URL(url);
    this.base = `${origin}${pathname.replace(/\/$/, '')}`;
    const login = Buffer.from(`${decoded(username)}:${decoded(password)}`).toString('base64');
    this.basicLogin = username === '' ? undefined : `Basic ${login}`;
    this.tokenLocation = tokenLocation;
  }

  /** Resolves with undefined if the registry has no such schema. Rejects with a BrokerError. */
  async get(path: string): Promise<RegisteredSchema | undefined> {
    const { status, text } = await this.request(path);
    if (status === 404) return undefined;
    if (status === 401 || status === 403) {
      throw new BrokerError(
        'INVALID_CONFIG',
        `The schema registry denies the broker access with status ${status}; check the credentials in schema.registry.url or schema.registry.token.location.`,
      );
    }
    const registered = status === 200 ? schemaIn(text) : undefined;
    if (registered !== undefined) return registered;
    throw new BrokerError(
      'REQUEST_TIMED_OUT',
      `The schema registry responds with status ${status} and no schema; check schema.registry.url and the registry's log.`,
    );
  }

  private async request(path: string): Promise<{ status: number; text: string }> {
    const login = await this.authorization();
    const headers = { Accept: ACCEPT, ...(login !== undefined && { Authorization: login }) };
    try {
      const signal = AbortSignal.timeout(RESPONSE_MS_MAX);
      // Do not follow redirects, because they could lead to a host that the operator has not
      // configured.
      const response = await fetch(`${this.base}${path}`, { headers, redirect: 'error', signal });
      return { status: response.status, text: await bounded(response) };
    } catch (error) {
      const { message, cause } = error as Error;
      const why = cause instanceof Error ? cause.message : message;
      throw new BrokerError(
        'REQUEST_TIMED_OUT',
        `The request to the schema registry failed: ${why}.`,
      );
    }
  }

  private async authorization(): Promise<string | undefined> {
    if (this.tokenLocation === undefined) return this.basicLogin;
    const token = (await readTextFile(this.tokenLocation).catch(() => '')).trim();
    // Validate the token first, because `fetch` would quote an invalid header in its error message,
    // which is passed on to clients.
    if (/^[!-~]+$/.test(token)) return `Bearer ${token}`;
    throw new BrokerError(
      'INVALID_CONFIG',
      'The broker cannot read a token from the file in schema.registry.token.location.',
    );
  }
}

/** Percent-decodes the text, or returns it unchanged if it contains an invalid escape sequence. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

async function bounded({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > RESPONSE_BYTES_MAX)
      throw new Error(`the response is longer than ${RESPONSE_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function schemaIn(text: string): RegisteredSchema | undefined {
  try {
    const { schema, schemaType, subject, references } = JSON.parse(text) as Record<string, unknown>;
    // Some registries return null for fields that others omit.
    const list = (references ?? []) as SchemaReference[];
    if (typeof schema !== 'string' || !list.every(isReference)) return undefined;
    return {
      schema,
      references: list,
      ...(typeof schemaType === 'string' && { schemaType }),
      ...(typeof subject === 'string' && { subject }),
    };
  } catch {
    return undefined;
  }
}

function isReference({ subject, version }: SchemaReference): boolean {
  return typeof subject === 'string' && Number.isInteger(version);
}
