/**
 * Fetches schemas from the schema registry for clients, including the other schemas that they
 * reference. A schema never changes, so it is cached. There are limits on the size of the cache,
 * the number of concurrent lookups, and the duration of a lookup.
 */
import { BrokerError } from '../model/errors.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import { Condition } from '../platform/timers.ts';
import type { AvroType, Schema, SchemaQuery } from '../schema/registry-schema-types.ts';
import { type RegisteredSchema, type RegistryAddress, RegistryClient } from './registry-client.ts';

interface References {
  /** The text of each schema, by name. Each schema comes after the schemas that it references. */
  readonly texts: Map<string, string>;
  /**
   * The names of all schemas seen so far, including those whose references are still being fetched.
   */
  readonly visited: Set<string>;
  readonly deadlineMs: number;
}

interface Cached {
  readonly schema: Promise<Schema>;
  /**
   * When this cache entry expires. Infinity unless the lookup has failed, in which case it may be
   * retried after a backoff.
   */
  untilMs: number;
}

/**
 * After a lookup has run for this long, it fetches no further schema references, because other
 * lookups may be queued behind it.
 */
const LOOKUP_MS_MAX = 15_000;
const SCHEMAS_MAX = 1000;
const REFERENCES_MAX = 100;
/** The lookups that run at once, and all lookups including those that wait for their turn. */
const RUNNING_MAX = 16;
const LOOKUPS_MAX = 256;
const BACKOFF_MS = 10_000;
const LOG_INTERVAL_MS = 60_000;
const CONTEXT = /^:\.[^:]*:/;

export class SchemaRegistry {
  private readonly client: RegistryClient;
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly cache = new Map<string, Cached>();
  private readonly loggedAtMs = new Map<string, number>();
  private lookups = 0;
  private running = 0;
  private readonly finished: Condition;

  constructor(address: RegistryAddress, { clock, logger }: { clock: Clock; logger: Logger }) {
    this.client = new RegistryClient(address);
    this.clock = clock;
    this.logger = logger;
    this.finished = new Condition(clock);
  }

  /**
   * Returns a schema from the cache, or looks it up in the registry. Rejects with a BrokerError.
   */
  schema(query: SchemaQuery): Promise<Schema> {
    const key = `${query.id} ${query.subject ?? ''}`;
    const found = this.cache.get(key);
    if (found !== undefined && this.clock.monotonic() < found.untilMs) return found.schema;
    if (this.lookups >= LOOKUPS_MAX) {
      const why = 'The broker is already looking up many schemas in the registry; try again.';
      return Promise.reject(new BrokerError('THROTTLING_QUOTA_EXCEEDED', why));
    }
    this.lookups += 1;
    const schema = this.lookUpInTurn(query).finally(() => {
      this.lookups -= 1;
    });
    const cached: Cached = { schema, untilMs: Infinity };
    schema.catch((error: BrokerError) => {
      cached.untilMs = this.clock.monotonic() + BACKOFF_MS;
      this.logFailure(query, error);
    });
    this.cache.delete(key);
    this.cache.set(key, cached);
    if (this.cache.size > SCHEMAS_MAX) this.cache.delete(this.cache.keys().next().value!);
    return schema;
  }

  private async lookUpInTurn(query: SchemaQuery): Promise<Schema> {
    while (this.running >= RUNNING_MAX) await this.finished.wait();
    this.running += 1;
    try {
      return await this.lookUp(query);
    } finally {
      this.running -= 1;
      this.finished.notifyAll();
    }
  }

  /**
   * Logs each kind of error at most once per interval, because clients choose the schema ids and
   * could otherwise flood the log.
   */
  private logFailure({ id }: SchemaQuery, { errorName, message }: BrokerError): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - (this.loggedAtMs.get(errorName) ?? -Infinity) < LOG_INTERVAL_MS) return;
    this.loggedAtMs.set(errorName, nowMs);
    // Log an unknown schema id or an invalid schema only at info level, because neither is a fault
    // of the broker or its settings.
    const level = errorName === 'INVALID_REQUEST' ? 'info' : 'warn';
    this.logger[level]('schema-lookup-failed', { schemaId: id, reason: message });
  }

  private async lookUp(query: SchemaQuery): Promise<Schema> {
    const deadlineMs = this.clock.monotonic() + LOOKUP_MS_MAX;
    const registered = await this.fetchById(query);
    if (registered === undefined) throw invalid('The schema registry does not have this schema.');
    const { schema, schemaType = 'AVRO' } = registered;
    if (schemaType === 'JSON') return { type: 'JSON' };
    const texts = new Map<string, string>();
    await this.addReferences(registered, { texts, visited: new Set(), deadlineMs });
    try {
      if (schemaType === 'AVRO') {
        const schemas = [...texts.values(), schema].map((text) => JSON.parse(text) as AvroType);
        return { type: 'AVRO', schemas };
      }
      if (schemaType === 'PROTOBUF') {
        const { protobufSchema } = await import('./parse-proto-files.ts');
        return protobufSchema(schema, texts);
      }
    } catch (error) {
      throw invalid(
        `Schema ${query.id} of the registry cannot be read: ${(error as Error).message}.`,
      );
    }
    throw invalid(`Schema ${query.id} has the unknown type ${schemaType}.`);
  }

  private async fetchById({ id, subject }: SchemaQuery): Promise<RegisteredSchema | undefined> {
    if (typeof id === 'string') return this.client.get(`/schemas/guids/${id}`);
    const path = `/schemas/ids/${id}`;
    if (subject === undefined) return this.client.get(path);
    // Look up the id under the topic's subject first, and then without a subject. With another
    // subject naming strategy, or in a dead-letter topic, the schema is not registered under the
    // topic's subject.
    const underSubject = await this.client
      .get(`${path}?subject=${encodeURIComponent(subject)}`)
      .catch(unlessDenied);
    return underSubject ?? this.client.get(path);
  }

  /**
   * Fetches a schema's references recursively. If the same name is referenced in two versions, the
   * first one wins, as in Confluent's clients.
   */
  private async addReferences(parent: RegisteredSchema, all: References): Promise<void> {
    const { texts, visited, deadlineMs } = all;
    const context = CONTEXT.exec(parent.subject ?? '')?.[0] ?? '';
    for (const reference of parent.references) {
      const { version } = reference;
      const subject = CONTEXT.test(reference.subject)
        ? reference.subject
        : context + reference.subject;
      const name = reference.name ?? subject;
      if (visited.has(name)) continue;
      if (visited.size >= REFERENCES_MAX) throw invalid('The schema has too many references.');
      if (this.clock.monotonic() > deadlineMs) {
        const why = 'The schema registry takes too long to return the references of the schema.';
        throw new BrokerError('REQUEST_TIMED_OUT', why);
      }
      visited.add(name);
      // Include soft-deleted schema versions, because old records still need them.
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`;
      const registered = await this.client.get(path);
      if (registered === undefined) {
        throw invalid(
          `The schema refers to version ${version} of ${subject}, which the registry does not have.`,
        );
      }
      await this.addReferences({ ...registered, subject }, all);
      texts.set(name, registered.schema);
    }
  }
}

/**
 * Ignores an access-denied error, because the broker's account may be allowed to read a schema by
 * its id but not by its subject.
 */
function unlessDenied(error: BrokerError): undefined {
  if (error.errorName !== 'INVALID_CONFIG') throw error;
  return undefined;
}

function invalid(message: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', message);
}
