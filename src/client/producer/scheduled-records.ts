/**
 * Implements `producer.schedule` and `producer.cancelScheduled`. A browser loads this file only
 * when one of them is called.
 *
 * This file needs some functions that the producer uses too, and receives them as arguments. If it
 * imported them, the bundler would split them into separate shared chunks, which would make the
 * browser's initial download larger.
 */
import type { durationMsOf } from '../../model/duration.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { NewRecord } from '../../record/batch-builder.ts';
import type { Cluster } from '../cluster/broker-connections-and-metadata.ts';
import type { wholeNumber } from '../parse-numbers.ts';
import type { PartitionMetadata, ScheduleRecord } from '../types/producer.ts';
import type { encodeMessage } from './convert-message-to-record.ts';
import type { Partitioner } from './partitioners.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export interface Sending {
  readonly cluster: Cluster;
  /** Aborted once the call has failed, so that it sends nothing after its deadline. */
  readonly signal: AbortSignal;
  readonly sender: {
    readonly partitioner: Partitioner;
    partitionsOf(topic: string): Promise<PartitionMetadata[]>;
  };
  readonly encodeMessage: typeof encodeMessage;
  readonly durationMsOf: typeof durationMsOf;
  readonly wholeNumber: typeof wholeNumber;
  /** The error class for invalid arguments. */
  readonly Invalid: new (message: string) => Error;
}

/**
 * A call that exceeds these limits is split into several requests, which are sent one after the
 * other.
 */
const REQUEST_RECORDS_MAX = 1000;
const REQUEST_BYTES = 512 * 1024;

export async function schedule(
  sending: Sending,
  record: ScheduleRecord,
): Promise<{ ids: string[] }> {
  const { cluster, sender, encodeMessage, wholeNumber, Invalid } = sending;
  const { topic, messages } = checkTopic(sending, record);
  const time = timeOf(sending, record);
  if (!Array.isArray(messages)) throw new Invalid('messages must be an array.');
  const encoded = messages.map((message) => {
    if (message?.value === undefined)
      throw new Invalid('Each message needs a value, which may be null.');
    return {
      id: checkId(sending, message.id ?? randomId(cluster)),
      record: encodeMessage(message, 0),
    };
  });
  if (messages.length === 0) return { ids: [] };
  const partitionMetadata = await partitionsOf(sending, record);
  const requests: flotilla.cluster.v1.ScheduledMessage.$Properties[][] = [];
  let bytes = Infinity;
  for (const [at, { id, record: one }] of encoded.entries()) {
    const chosen = sender.partitioner({ topic, partitionMetadata, message: messages[at]! });
    const partition = wholeNumber('partition', chosen, 0);
    if (!partitionMetadata.some(({ partitionId }) => partitionId === partition)) {
      throw new Invalid(
        `Topic ${topic} has ${partitionMetadata.length} partitions; there is no partition ${partition}.`,
      );
    }
    const size = sizeOf(one) + id.length;
    bytes += size;
    if (bytes > REQUEST_BYTES || requests.at(-1)!.length === REQUEST_RECORDS_MAX) {
      requests.push([]);
      bytes = size;
    }
    const { key, value, headers = [] } = one;
    requests.at(-1)!.push({ id, partition, key, value, headers: [...headers] });
  }
  for (const part of requests) {
    const requestId = randomId(cluster);
    await send(sending, { scheduleRecords: { topic, requestId, ...time, messages: part } });
  }
  return { ids: encoded.map(({ id }) => id) };
}

export async function cancel(
  sending: Sending,
  request: { topic: string; ids: string[] },
): Promise<{ cancelled: string[] }> {
  const { cluster, Invalid } = sending;
  const { topic, ids } = checkTopic(sending, request);
  if (!Array.isArray(ids)) throw new Invalid('ids must be an array.');
  for (const id of ids) checkId(sending, id);
  const cancelled: string[] = [];
  for (let first = 0; first < ids.length; first += REQUEST_RECORDS_MAX) {
    const part = ids.slice(first, first + REQUEST_RECORDS_MAX);
    const cancelScheduled = { topic, requestId: randomId(cluster), ids: part };
    cancelled.push(...((await send(sending, { cancelScheduled })).cancelledIds?.ids ?? []));
  }
  return { cancelled };
}

/**
 * Sends a schedule or cancel request. Every retry carries the same request id, so the brokers apply
 * the request only once.
 */
async function send(
  { cluster, signal }: Sending,
  request: flotilla.cluster.v1.ClusterRequest.$Properties,
) {
  const bytes = ClusterRequest.encode(request).finish();
  const response = await cluster.request('Produce', (broker) => {
    if (signal.aborted) throw signal.reason as Error;
    return broker.administer(bytes);
  });
  return guarded('a response', () => ClusterResponse.decode(response));
}

async function partitionsOf({ cluster, sender }: Sending, { topic, messages }: ScheduleRecord) {
  const known = await sender.partitionsOf(topic);
  if (messages.every(({ partition }) => (partition ?? 0) < known.length)) return known;
  // A record names a partition that is not in the cached metadata. Refresh the metadata, because
  // the partition might have been added recently.
  cluster.topics.forget(topic);
  return sender.partitionsOf(topic);
}

/**
 * Estimates the size of a record, so that records can be split into requests of about
 * `REQUEST_BYTES`. The estimate can be rough, because the broker accepts requests several times
 * that size.
 */
function sizeOf({ key, value, headers = [] }: NewRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += 10 + header.key.length + (header.value?.length ?? 0);
  return bytes;
}

function timeOf(
  { durationMsOf, Invalid }: Sending,
  { at, delay }: ScheduleRecord,
): { atMs: number } | { delayMs: number } {
  if ((at === undefined) === (delay === undefined)) throw new Invalid('Set either delay or at.');
  if (at === undefined) {
    const delayMs = durationMsOf(delay);
    if (delayMs !== undefined) return { delayMs: Math.ceil(delayMs) };
    throw new Invalid(
      "delay must be a number of milliseconds, or a duration such as '90s' or '24h'.",
    );
  }
  const given: unknown = at?.valueOf();
  const atMs = typeof given === 'number' ? Math.ceil(given) : Number.NaN;
  if (Number.isSafeInteger(atMs) && atMs >= 0) return { atMs };
  throw new Invalid('at must be a valid Date, or a number of milliseconds since 1970.');
}

function checkTopic<Request extends { topic: string }>(
  { Invalid }: Sending,
  request: Request,
): Request {
  if (typeof request?.topic === 'string' && request.topic !== '') return request;
  throw new Invalid('topic must be the name of a topic.');
}

/**
 * Rejects an id with unpaired surrogates. UTF-8 encoding replaces them, so two different ids could
 * become identical.
 */
function checkId({ Invalid }: Sending, id: unknown): string {
  if (typeof id === 'string' && !/\p{Surrogate}/u.test(id)) return id;
  throw new Invalid('The id of a scheduled record must be a well-formed string.');
}

function randomId(cluster: Cluster): string {
  const bytes = cluster.options.platform.random.bytes(16);
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
