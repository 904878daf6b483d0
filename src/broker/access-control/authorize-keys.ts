/** Authorizes reads and writes for clients whose token is limited to certain keys of a topic. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { BrokerError } from '../../model/errors.ts';
import { baseOffsetAt, lastOffsetDeltaAt, recordsCountAt } from '../../record/batch-header.ts';
import { TooManyBytes } from '../../record/compression.ts';
import {
  everyKey,
  isSmallMiss,
  keepRecords,
  PLAIN_BYTES_MAX,
  plainBytesOf,
  type KeyPattern,
  keyNotAllowed,
  patternsOf,
} from '../../record/key-filter.ts';
import { topicOf, transactionalIdOf, type Access } from './authorizer-types.ts';
import type { FetchRequest, FetchResult, ProduceRequest } from '../../api/broker-api.ts';

/**
 * Fetches from a partition and filters out the records whose keys the client may not read. The gaps
 * in the returned offsets show that records were skipped.
 */
export async function fetchAllowed(
  access: Access,
  request: FetchRequest,
  fetch: (request: FetchRequest) => Promise<FetchResult>,
): Promise<FetchResult> {
  access.check('read', topicOf(request));
  return allowedPart(access, request.topic, await fetch(request));
}

/**
 * Filters a fetch result down to the keys that the client may read. It checks the read permission
 * again, because a fetch may take minutes, during which the client may have lost the permission or
 * switched tokens.
 */
export function allowedPart(access: Access, topic: string, result: FetchResult): FetchResult {
  access.check('read', topicOf({ topic }));
  const allowed = access.allowedKeys('read', topic);
  if (allowed === undefined) return result;
  return { ...result, batches: keepKeys(result.batches, patternsOf(allowed)) };
}

/**
 * Keeps only the records with matching keys. If several consecutive batches have no match, only the
 * last of them is kept, as an empty batch that shows how far the log was read. Throws a BrokerError
 * if the first batch cannot be filtered.
 */
export function keepKeys(
  batches: readonly Uint8Array[],
  patterns: readonly KeyPattern[],
): Uint8Array[] {
  const kept: Uint8Array[] = [];
  let plainBytes = 0;
  for (const batch of batches) {
    if (plainBytes >= PLAIN_BYTES_MAX) break;
    if (batch !== batches.at(-1) && isSmallMiss(batch, patterns)) continue;
    try {
      if (kept.length > 0 && recordsCountAt(kept.at(-1)!) === 0) kept.pop();
      kept.push(keepRecords(batch, patterns));
      plainBytes += plainBytesOf(batch);
    } catch (error) {
      if (!(error instanceof TooManyBytes)) throw error;
      // This batch is too large to filter. Return the preceding batches, if there are any. The
      // reader then gets the error on the fetch that starts at this batch.
      if (kept.length > 0) return kept;
      const from = baseOffsetAt(batch);
      throw new BrokerError(
        'INVALID_RECORD',
        `The broker cannot look for your keys in the batch at offset ${from}, because ${error.message}; to skip it, continue at offset ${from + lastOffsetDeltaAt(batch) + 1}.`,
      );
    }
  }
  return kept;
}

/** Throws a BrokerError if the write or the key of one of its records is not allowed. */
export function checkWrite(access: Access, request: ProduceRequest): void {
  if (request.transaction) access.check('write', transactionalIdOf(request.transaction));
  access.check('write', topicOf(request));
  const allowed = access.allowedKeys('write', request.topic);
  if (allowed === undefined) return;
  try {
    if (everyKey(request.records, patternsOf(allowed))) return;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new BrokerError('INVALID_RECORD', `The record batch cannot be read: ${error.message}.`);
  }
  throw keyNotAllowed(request.topic, allowed);
}

/**
 * Runs a fetch without filtering by key, so the client needs permission to read all keys. Kafka
 * clients always use this, because they would get stuck if the broker omitted records.
 */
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
  if (access.allowedKeys('read', topic) === undefined) return;
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `This token is for some keys of ${topic}, which only clients of flotilla.v1 can read, such as flotilla/client.`,
  );
}

/**
 * True if the client is allowed to read all keys of the topic. Unlike `checkWholeRead`, it neither
 * throws nor writes to the audit log.
 */
export function mayReadWhole(access: Access, { topic }: { readonly topic: string }): boolean {
  return (
    access.allows('read', topicOf({ topic })) && access.allowedKeys('read', topic) === undefined
  );
}

/** Throws a BrokerError unless the client may write all keys. */
export function checkWholeWrite(access: Access, { topic }: { readonly topic: string }): void {
  access.check('write', topicOf({ topic }));
  if (access.allowedKeys('write', topic) === undefined) return;
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `This token may write only some keys of ${topic}, but the request needs all of them.`,
  );
}
