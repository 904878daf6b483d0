/** `producer.schedule` and `producer.cancelScheduled`. A page loads this file only when it calls one of them. */
import { uuidToText } from '../../base/uuid.ts';
import { durationMsOf } from '../../model/duration.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import { recordBytesMax } from '../../record/batch-builder.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { wholeNumber } from '../numbers.ts';
import { retry } from '../retry.ts';
import type { ScheduleRecord } from '../types/producer.ts';
import { encodeMessage } from './encode-message.ts';
import type { Partitioner } from './partitioners.ts';
import type { ProducerSettings } from './producer-settings.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export interface Sending {
  readonly cluster: Cluster;
  readonly settings: ProducerSettings;
  readonly partitioner: Partitioner;
}

/** Larger calls are sent as several requests, one after the other. */
const REQUEST_RECORDS_MAX = 1000;
const REQUEST_BYTES = 512 * 1024;

export async function schedule(
  sending: Sending,
  record: ScheduleRecord,
): Promise<{ ids: string[] }> {
  const { cluster, partitioner } = sending;
  const { topic, messages } = checkTopic(record);
  const time = timeOf(record);
  if (!Array.isArray(messages)) throw invalid('messages must be an array.');
  const encoded = messages.map((message) => {
    if (message?.value === undefined)
      throw invalid('Each message needs a value, which may be null.');
    return { id: checkId(message.id ?? randomId(cluster)), record: encodeMessage(message, 0) };
  });
  if (messages.length === 0) return { ids: [] };
  const partitionMetadata = await partitionsOf(sending, record);
  const requests: flotilla.cluster.v1.ScheduledMessage.$Properties[][] = [];
  let bytes = Infinity;
  for (const [at, { id, record: one }] of encoded.entries()) {
    const chosen = partitioner({ topic, partitionMetadata, message: messages[at]! });
    const partition = wholeNumber('partition', chosen, 0);
    if (!partitionMetadata.some(({ partitionId }) => partitionId === partition)) {
      throw invalid(
        `Topic ${topic} has ${partitionMetadata.length} partitions; there is no partition ${partition}.`,
      );
    }
    const size = recordBytesMax(one) + 3 * id.length;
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
    await send(cluster, { scheduleRecords: { topic, requestId, ...time, messages: part } });
  }
  return { ids: encoded.map(({ id }) => id) };
}

export async function cancel(
  { cluster }: Sending,
  request: { topic: string; ids: string[] },
): Promise<{ cancelled: string[] }> {
  const { topic, ids } = checkTopic(request);
  if (!Array.isArray(ids)) throw invalid('ids must be an array.');
  for (const id of ids) checkId(id);
  const cancelled: string[] = [];
  for (let first = 0; first < ids.length; first += REQUEST_RECORDS_MAX) {
    const part = ids.slice(first, first + REQUEST_RECORDS_MAX);
    const cancelScheduled = { topic, requestId: randomId(cluster), ids: part };
    cancelled.push(...((await send(cluster, { cancelScheduled })).cancelledIds?.ids ?? []));
  }
  return { cancelled };
}

/** Retries send the same request id, so the brokers apply the request once. */
async function send(cluster: Cluster, request: flotilla.cluster.v1.ClusterRequest.$Properties) {
  const bytes = ClusterRequest.encode(request).finish();
  const response = await cluster.request('Produce', (broker) => broker.administer(bytes));
  return ClusterResponse.decode(response);
}

async function partitionsOf({ cluster, settings }: Sending, { topic, messages }: ScheduleRecord) {
  const { platform, retry: options } = cluster.options;
  const create = settings.allowAutoTopicCreation;
  const find = () => retry(platform, options, () => cluster.topics.partitionsOf(topic, { create }));
  const known = await find();
  if (messages.every(({ partition }) => Number(partition ?? 0) < known.length)) return known;
  // The topic may have been given more partitions.
  cluster.topics.forget(topic);
  return find();
}

function timeOf({ at, delay }: ScheduleRecord): { atMs: number } | { delayMs: number } {
  if ((at === undefined) === (delay === undefined)) throw invalid('Set either delay or at.');
  if (at === undefined) {
    const delayMs = durationMsOf(delay);
    if (delayMs !== undefined) return { delayMs: Math.ceil(delayMs) };
    throw invalid("delay must be a number of milliseconds, or a duration such as '90s' or '24h'.");
  }
  const given: unknown = at?.valueOf();
  const atMs = typeof given === 'number' ? Math.ceil(given) : Number.NaN;
  if (Number.isSafeInteger(atMs) && atMs >= 0) return { atMs };
  throw invalid('at must be a valid Date, or a number of milliseconds since 1970.');
}

function checkTopic<Request extends { topic: string }>(request: Request): Request {
  if (typeof request?.topic === 'string' && request.topic !== '') return request;
  throw invalid('topic must be the name of a topic.');
}

/** Encoding replaces unpaired surrogates, so two such ids could become the same one. */
function checkId(id: unknown): string {
  if (typeof id === 'string' && !/\p{Surrogate}/u.test(id)) return id;
  throw invalid('The id of a scheduled record must be a well-formed string.');
}

function randomId(cluster: Cluster): string {
  return uuidToText(cluster.options.platform.random.bytes(16));
}

function invalid(message: string): Error {
  return new KafkaJSNonRetriableError(message);
}
