/**
 * Implements `producer.schedule` and `producer.cancelScheduled`. A browser loads this file only
 * when one of them is called.
 */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import { murmur2 } from '../../record/murmur2.ts';
import { idForKey } from '../../record/schedule-placement.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { wholeNumber } from '../parse-numbers.ts';
import { retryIfThrottled } from '../quota-retry.ts';
import type { retry } from '../retry.ts';
import type { PartitionMetadata } from '../types/producer.ts';
import type { Partitioner } from './partitioners.ts';
import type { ProducerSettings } from './producer-settings.ts';
import type { CancelCall, ScheduleCall } from './schedule-arguments.ts';
import { ScheduleOrder, type Request, type Turn } from './schedule-order.ts';
import {
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  type KafkaJSProtocolError,
} from '../errors.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export interface Sending {
  readonly cluster: Cluster;
  /** Aborted once the call has failed, so that it sends nothing after its deadline. */
  readonly signal: AbortSignal;
  readonly sender: {
    readonly partitioner: Partitioner;
    readonly settings: Pick<ProducerSettings, 'retry' | 'deadlineMs'>;
    readonly lifetime: { readonly signal: AbortSignal };
    awaitPartitions(topic: string): Promise<PartitionMetadata[]>;
  };
  /** Why the current request last failed. The call reports it at its deadline. */
  lastError?: Error | undefined;
  /** Importing it here would split the chunk that a browser loads first, and make that larger. */
  readonly retry: typeof retry;
  readonly hasDefaultPartitioner: boolean;
  readonly newId: () => string;
}

/**
 * A call that exceeds these limits is split into several requests, which are sent one after the
 * other.
 */
const REQUEST_RECORDS_MAX = 1000;
const REQUEST_BYTES = 512 * 1024;
const LIMITED_RETRIES = 5;

/** By the producer's sender, and by topic while that has calls. */
const orders = new WeakMap<object, Map<string, { readonly order: ScheduleOrder; calls: number }>>();

export function schedule(sending: Sending, call: ScheduleCall): Promise<void> {
  // A record without a key fails with the request's other records, and no later one names it.
  const noKey = call.messages.some(({ record }) => record.key !== null) ? NaN : null;
  const keys = new Map<string, number | null>();
  for (const { message, record } of call.messages)
    if (message.id != null) keys.set(message.id, record.key ? murmur2(record.key) : noKey);
  return inOrder(sending, call.topic, (order) =>
    order.schedule(keys, sending.signal, (turn) => scheduleInTurn(sending, call, turn, order)),
  );
}

async function scheduleInTurn(
  sending: Sending,
  call: ScheduleCall,
  turn: Turn,
  { lastByKey }: ScheduleOrder,
): Promise<void> {
  const { cluster, signal, sender, hasDefaultPartitioner, newId } = sending;
  const { topic, time, messages } = call;
  if (messages.length === 0) return;
  const partitionMetadata = await partitionsOf(sending, call);
  const requests: [ScheduleCall['messages'][number], partition: number][][] = [];
  let bytes = Infinity;
  for (const one of messages) {
    const { id, message, record } = one;
    const chosen = sender.partitioner({ topic, partitionMetadata, message });
    const partition = wholeNumber('partition', chosen, 0);
    if (!partitionMetadata.some(({ partitionId }) => partitionId === partition)) {
      throw new KafkaJSNonRetriableError(
        `Topic ${topic} has ${partitionMetadata.length} partitions; there is no partition ${partition}.`,
      );
    }
    const size = sizeOf(record) + id.length;
    bytes += size;
    if (bytes > REQUEST_BYTES || requests.at(-1)!.length === REQUEST_RECORDS_MAX) {
      requests.push([]);
      bytes = size;
    }
    requests.at(-1)!.push([one, partition]);
  }
  try {
    for (const part of requests) {
      const request: Request = { id: newId() };
      const hashes = part.map(([{ record }]) => record.key && murmur2(record.key));
      let earlier: (Request | undefined)[] | undefined;
      await send(sending, turn, part === requests.at(-1), (broker) => {
        if (earlier === undefined) {
          earlier = hashes.map((hash) => lastByKey.get(hash));
          for (const hash of hashes) if (hash !== null) lastByKey.set(hash, request);
          // An older broker gives the records of one scheduler only a sixth of its limits.
          if (broker.hello.features.includes('schedule-by-key'))
            for (const [one] of part)
              if (one.message.id == null) one.id = idForKey(one.id, one.record.key);
        }
        const encoded = part.map(([{ id, message, record }, partition], at) => ({
          id,
          partition,
          ...record,
          headers: [...record.headers],
          followsKey: hasDefaultPartitioner && record.key !== null && message.partition == null,
          hasNewId: message.id == null,
          afterRequest: earlier![at]?.id || null,
        }));
        const scheduleRecords = { topic, requestId: request.id, ...time, messages: encoded };
        const bytes = ClusterRequest.encode({ scheduleRecords }).finish();
        const unlisten = listenForAbort(signal, () => broker.writes.withdraw(bytes));
        const ahead = earlier.flatMap((one) => one?.attempt ?? []);
        return (request.attempt = broker.writes
          .run(bytes, () => broker.administer(bytes))
          .finally(unlisten)
          .catch(async (error: unknown) => {
            // A retry would fail again while the earlier request waits for a broker that is down.
            await Promise.allSettled(ahead);
            throw error;
          }));
      }).finally(() => {
        request.id = '';
        for (const hash of hashes) if (lastByKey.get(hash) === request) lastByKey.delete(hash);
      });
    }
  } catch (error) {
    // The topic may have been recreated with fewer partitions.
    cluster.topics.forget(topic);
    throw error;
  }
}

export function cancel(
  sending: Sending,
  { topic, ids }: CancelCall,
): Promise<{ cancelled: string[] }> {
  const work = async (turn: Turn) => {
    const cancelled: string[] = [];
    for (let first = 0; first < ids.length; first += REQUEST_RECORDS_MAX) {
      const end = first + REQUEST_RECORDS_MAX;
      const cancelScheduled = { topic, requestId: sending.newId(), ids: ids.slice(first, end) };
      const bytes = ClusterRequest.encode({ cancelScheduled }).finish();
      const response = await send(sending, turn, end >= ids.length, (broker) =>
        broker.administer(bytes),
      );
      cancelled.push(...(response.cancelledIds?.ids ?? []));
    }
    return { cancelled };
  };
  return inOrder(sending, topic, (order) => order.cancel(ids, sending.signal, work));
}

function inOrder<T>(
  { sender }: Sending,
  topic: string,
  run: (order: ScheduleOrder) => Promise<T>,
): Promise<T> {
  if (!orders.has(sender)) orders.set(sender, new Map());
  const topics = orders.get(sender)!;
  const used = topics.get(topic) ?? { order: new ScheduleOrder(), calls: 0 };
  topics.set(topic, used);
  used.calls += 1;
  return run(used.order).finally(() => {
    used.calls -= 1;
    if (used.calls === 0) topics.delete(topic);
  });
}

/**
 * Retries as a send does: through an outage until the deadline, but not long for an unknown topic.
 * Every attempt must carry the same request id, so that the brokers apply the request only once.
 */
async function send(
  sending: Sending,
  turn: Turn,
  isLast: boolean,
  attempt: (broker: FlotillaConnection) => Promise<Uint8Array>,
) {
  const { cluster, signal, sender, retry } = sending;
  const { settings, lifetime } = sender;
  const inTurn = (broker: FlotillaConnection): Promise<Uint8Array> =>
    retryIfThrottled(() =>
      turn(isLast, () => {
        if (signal.aborted) throw signal.reason as Error;
        return attempt(broker);
      }),
    );
  const once = async (retryCount: number): Promise<Uint8Array> => {
    // A connection that was chosen before this wait could be closed by its end.
    await turn(false, async () => undefined);
    signal.throwIfAborted();
    const response = cluster.request('Produce', inTurn, { retry: false });
    return response.catch((error: KafkaJSProtocolError) => {
      sending.lastError = error;
      const isLimited =
        error.type === 'UNKNOWN_TOPIC_OR_PARTITION' || settings.deadlineMs === Infinity;
      if (!error.retriable || !isLimited || retryCount < LIMITED_RETRIES) throw error;
      throw new KafkaJSNumberOfRetriesExceeded(error, { retryCount, retryTime: 0 });
    });
  };
  // A disconnect must end the backoff, whose timer would keep the process alive.
  const response = await retry(cluster.options.platform, settings.retry, once, lifetime.signal);
  sending.lastError = undefined;
  return guarded('a response', () => ClusterResponse.decode(response));
}

async function partitionsOf({ cluster, sender }: Sending, { topic, messages }: ScheduleCall) {
  const known = await sender.awaitPartitions(topic);
  if (messages.every(({ message }) => (message.partition ?? 0) < known.length)) return known;
  // A record names a partition that is not in the cached metadata. Refresh the metadata, because
  // the partition might have been added recently.
  cluster.topics.forget(topic);
  return sender.awaitPartitions(topic);
}

/**
 * Estimates the size of a record, so that records can be split into requests of about
 * `REQUEST_BYTES`. The estimate can be rough, because the broker accepts requests several times
 * that size.
 */
function sizeOf({ key, value, headers }: ScheduleCall['messages'][number]['record']): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += 10 + header.key.length + (header.value?.length ?? 0);
  return bytes;
}
