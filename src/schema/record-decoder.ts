/** Decodes the keys and values of one topic for `flotilla consume` and the console, and caches their schemas. */
import { MalformedBytes } from '../base/byte-reader.ts';
import type { BrokerError } from '../model/errors.ts';
import { DECODED_BYTES_MAX, jsonTooLong } from './decoding-limits.ts';
import {
  type FramedRecord,
  idHeaderOf,
  mayHaveSchema,
  type RecordPart,
} from './schema-id-framing.ts';
import { schemaIdOf, showRegistered } from './registered-value.ts';
import type { Schema, SchemaQuery } from './registry-schema-types.ts';

/** The JSON text of those parts of a record that could be decoded, in UTF-8. */
export type DecodedParts = Readonly<Partial<Record<RecordPart, Uint8Array>>>;

export interface DecodeFailure {
  readonly part: RecordPart;
  readonly schemaId: SchemaQuery['id'];
  /** Why decoding failed. The message may quote a schema, so treat it as untrusted text. */
  readonly reason: string;
  /**
   * Identifies the cause of the failure, so that failures with the same cause are reported only
   * once.
   */
  readonly cause: string;
}

export interface DecodedRecord {
  readonly decoded: DecodedParts;
  readonly failures: readonly DecodeFailure[];
}

export interface RecordDecoderOptions {
  readonly topic: string;
  /**
   * Fetches a schema through the broker. Rejects with a BrokerError if the broker cannot get it.
   */
  readonly fetchSchema: (query: SchemaQuery) => Promise<Schema>;
  readonly monotonicMs: () => number;
}

type Lookup = { readonly schema: Schema } | Pick<DecodeFailure, 'reason' | 'cause'>;

/**
 * Limits the distinct schema ids that are looked up. Data without a schema can look like it has
 * many different ids, and each lookup is a request to the registry.
 */
const IDS_MAX = 1000;
const TOO_MANY_IDS = `The records name more than ${IDS_MAX} schema ids; further ids are not looked up.`;
/** How long schema lookups are paused after a failure of the registry or the broker. */
const BACKOFF_MS = 10_000;
const REASON_CHARACTERS_MAX = 400;
const PARTS = ['key', 'value'] as const;

const encoder = new TextEncoder();

export class RecordDecoder {
  private readonly options: RecordDecoderOptions;
  private readonly lookups = new Map<string, Lookup | Promise<Lookup | undefined>>();
  private hasRegistry = true;
  private outage: { readonly failure: Lookup; readonly untilMs: number } | undefined;

  constructor(options: RecordDecoderOptions) {
    this.options = options;
  }

  /**
   * Decodes the record's key and value. Returns undefined if there is nothing to decode. Returns a
   * promise only if a schema has to be fetched first.
   */
  decode(record: FramedRecord): DecodedRecord | Promise<DecodedRecord> | undefined {
    if (!this.hasRegistry) return undefined;
    if (!mayHaveSchema(record, 'key') && !mayHaveSchema(record, 'value')) return undefined;
    const parts = PARTS.filter((part) => mayHaveSchema(record, part));
    const lookups = parts.map((part) => this.lookUp(part, idOf(record, part)));
    if (!lookups.some((lookup) => lookup instanceof Promise)) {
      return decodeParts(record, parts, lookups as Lookup[]);
    }
    const pending = lookups.map((lookup) => Promise.resolve(lookup));
    return Promise.all(pending).then((found) => decodeParts(record, parts, found));
  }

  private lookUp(part: RecordPart, id: SchemaQuery['id']): Lookup | Promise<Lookup | undefined> {
    const key = `${part} ${id}`;
    const known = this.lookups.get(key);
    if (known !== undefined) return known;
    const { topic, fetchSchema, monotonicMs } = this.options;
    if (this.outage !== undefined && monotonicMs() < this.outage.untilMs)
      return this.outage.failure;
    if (this.lookups.size >= IDS_MAX) return { reason: TOO_MANY_IDS, cause: TOO_MANY_IDS };
    const pending = fetchSchema({ id, subject: `${topic}-${part}` }).then(
      (schema) => {
        this.lookups.set(key, { schema });
        return { schema };
      },
      (error: unknown) => this.failed(key, error as Error),
    );
    this.lookups.set(key, pending);
    return pending;
  }

  /**
   * Handles a failed schema lookup. Returns undefined if the brokers have no registry: records are
   * then not expected to be decoded, so this is not reported as a failure.
   */
  private failed(
    key: string,
    error: Error & Partial<Pick<BrokerError, 'errorName'>>,
  ): Lookup | undefined {
    const reason = error.message.slice(0, REASON_CHARACTERS_MAX);
    if (error.errorName === 'UNSUPPORTED_VERSION') {
      this.hasRegistry = false;
      return undefined;
    }
    // The schema is missing from the registry or is invalid. Cache the failure for this schema id
    // only, so that lookups of other ids continue.
    if (error.errorName === 'INVALID_REQUEST') {
      const failure = { reason, cause: key };
      this.lookups.set(key, failure);
      return failure;
    }
    this.lookups.delete(key);
    this.outage = {
      failure: { reason, cause: reason },
      untilMs: this.options.monotonicMs() + BACKOFF_MS,
    };
    return this.outage.failure;
  }
}

function idOf(record: FramedRecord, part: RecordPart): SchemaQuery['id'] {
  return schemaIdOf(idHeaderOf(record, part) ?? record[part]!);
}

function decodeParts(
  record: FramedRecord,
  parts: readonly RecordPart[],
  lookups: readonly (Lookup | undefined)[],
): DecodedRecord {
  const decoded: Partial<Record<RecordPart, Uint8Array>> = {};
  const failures: DecodeFailure[] = [];
  for (const [at, part] of parts.entries()) {
    const lookup = lookups[at];
    if (lookup === undefined) continue;
    const schemaId = idOf(record, part);
    if (!('schema' in lookup)) {
      // Do not report a failed lookup of schema id 0, because the data probably has no schema at
      // all. Registry ids start at 1. A small 64-bit integer begins with five zero bytes, which
      // look like the magic byte followed by schema id 0.
      if (schemaId !== 0) failures.push({ part, schemaId, ...lookup });
      continue;
    }
    try {
      const json = encoder.encode(
        showRegistered(record[part]!, lookup.schema, idHeaderOf(record, part)),
      );
      if (json.length > DECODED_BYTES_MAX) throw jsonTooLong(DECODED_BYTES_MAX);
      decoded[part] = json;
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      const reason = `Decoding failed: ${error.message.slice(0, REASON_CHARACTERS_MAX)}.`;
      failures.push({ part, schemaId, reason, cause: `${part} ${schemaId}` });
    }
  }
  return { decoded, failures };
}
