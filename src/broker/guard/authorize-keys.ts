/** What a client may read and write whose token is for some keys of a topic only. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { BrokerError } from '../../model/errors.ts';
import { baseOffsetAt, lastOffsetDeltaAt, recordsCountAt } from '../../record/batch-header.ts';
import { TooManyBytes } from '../../record/compression.ts';
import {
  everyKey,
  keepRecords,
  plainBytesOf,
  type KeyPrefixes,
} from '../../record/keep-records.ts';
import { topicOf, transactionalIdOf, type Access } from './access.ts';
import type { FetchRequest, FetchResult, ProduceRequest } from '../api.ts';

/** Records with other keys are left out; the offsets of what comes show that something was there. */
export async function fetchAllowed(
  access: Access,
  request: FetchRequest,
  fetch: (request: FetchRequest) => Promise<FetchResult>,
): Promise<FetchResult> {
  access.check('read', topicOf(request));
  return allowedPart(access, request.topic, await fetch(request));
}

/** Checks again, because a fetch may take minutes: the client may have lost the permission, or have another token by now. */
export function allowedPart(access: Access, topic: string, result: FetchResult): FetchResult {
  access.check('read', topicOf({ topic }));
  const prefixes = access.keyPrefixes('read', topic);
  if (prefixes === undefined) return result;
  return { ...result, batches: keepKeys(result.batches, encoded(prefixes)) };
}

/** Decompressed, of one answer. The broker does nothing else meanwhile; the reader gets the rest with its next fetch. */
const PLAIN_BYTES_MAX = 16 * 1024 * 1024;

/**
 * The records with these keys. Of batches in a row without any, only the last is left, to show how far it was read. Throws a
 * BrokerError if nobody can say which records of the first batch these are.
 */
export function keepKeys(batches: readonly Uint8Array[], prefixes: KeyPrefixes): Uint8Array[] {
  const kept: Uint8Array[] = [];
  let plainBytes = 0;
  for (const batch of batches) {
    if (plainBytes >= PLAIN_BYTES_MAX) break;
    try {
      if (kept.length > 0 && recordsCountAt(kept.at(-1)!) === 0) kept.pop();
      kept.push(keepRecords(batch, prefixes));
      plainBytes += plainBytesOf(batch);
    } catch (error) {
      if (!(error instanceof TooManyBytes)) throw error;
      // The reader gets what is before, and the error when it comes to this one.
      if (kept.length > 0) return kept;
      const from = baseOffsetAt(batch);
      throw new BrokerError(
        'INVALID_RECORD',
        `The broker cannot look for your keys in the batch at offset ${from}, because ${error.message}; to leave it out, go on at offset ${from + lastOffsetDeltaAt(batch) + 1}.`,
      );
    }
  }
  return kept;
}

/** Throws a BrokerError when a record has another key. */
export function checkWrite(access: Access, request: ProduceRequest): void {
  if (request.transaction) access.check('write', transactionalIdOf(request.transaction));
  access.check('write', topicOf(request));
  const prefixes = access.keyPrefixes('write', request.topic);
  if (prefixes === undefined) return;
  try {
    if (everyKey(request.records, encoded(prefixes))) return;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new BrokerError('INVALID_RECORD', `The record batch cannot be read: ${error.message}.`);
  }
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `This token is for keys of ${request.topic} that begin with ${prefixes.join(' or ')}.`,
  );
}

/** For Kafka's clients: they would not get past records that are left out. */
export async function fetchWhole<Result>(
  access: Access,
  request: FetchRequest,
  fetch: (request: FetchRequest) => Promise<Result>,
): Promise<Result> {
  checkWholeRead(access, request);
  const result = await fetch(request);
  checkWholeRead(access, request);
  return result;
}

/** Throws a BrokerError unless the client may read all keys. */
export function checkWholeRead(access: Access, { topic }: { readonly topic: string }): void {
  access.check('read', topicOf({ topic }));
  if (access.keyPrefixes('read', topic) === undefined) return;
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `This token is for some keys of ${topic}, which only clients of flotilla.v1 can read, such as flotilla/client.`,
  );
}

/** Like `checkWholeRead`, but without an error or an entry in the audit log. */
export function mayReadWhole(access: Access, { topic }: { readonly topic: string }): boolean {
  return (
    access.allows('read', topicOf({ topic })) && access.keyPrefixes('read', topic) === undefined
  );
}

/** Throws a BrokerError unless the client may write all keys. */
export function checkWholeWrite(access: Access, { topic }: { readonly topic: string }): void {
  access.check('write', topicOf({ topic }));
  if (access.keyPrefixes('write', topic) === undefined) return;
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `This token may write only some keys of ${topic}, but the request needs all of them.`,
  );
}

function encoded(prefixes: readonly string[]): KeyPrefixes {
  return prefixes.map((prefix) => encoder.encode(prefix));
}

const encoder = new TextEncoder();
