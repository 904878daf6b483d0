/**
 * Implements `producer.schedule` and `producer.cancelScheduled`. A browser loads this file only
 * when one of them is called.
 */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import { idForKey } from '../../record/schedule-placement.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { wholeNumber } from '../parse-numbers.ts';
import { retryIfThrottled } from '../quota-retry.ts';
import type { PartitionMetadata } from '../types/producer.ts';
import type { Partitioner } from './partitioners.ts';
import type { CancelCall, ScheduleCall } from './schedule-arguments.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export interface Sending {
  readonly cluster: Cluster;
  /** Aborted once the call has failed, so that it sends nothing after its deadline. */
  readonly signal: AbortSignal;
  readonly sender: {
    readonly partitioner: Partitioner;
    partitionsOf(topic: string): Promise<PartitionMetadata[]>;
  };
  readonly hasDefaultPartitioner: boolean;
  readonly newId: () => string;
}

/**
 * A call that exceeds these limits is split into several requests, which are sent one after the
 * other.
 */
const REQUEST_RECORDS_MAX = 1000;
const REQUEST_BYTES = 512 * 1024;

export async function schedule(sending: Sending, call: ScheduleCall): Promise<void> {
  const { cluster, sender, hasDefaultPartitioner, newId } = sending;
  const { topic, time, messages } = call;
  if (messages.length === 0) return;
  for (const one of messages) if (one.message.id == null) one.id = idForKey(one.id, one.record.key);
  const partitionMetadata = await partitionsOf(sending, call);
  const requests: flotilla.cluster.v1.ScheduledMessage.$Properties[][] = [];
  let bytes = Infinity;
  for (const { id, message, record } of messages) {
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
    const followsKey = hasDefaultPartitioner && record.key !== null && message.partition == null;
    const headers = [...record.headers];
    const hasNewId = message.id == null;
    requests.at(-1)!.push({ id, partition, ...record, headers, followsKey, hasNewId });
  }
  try {
    for (const part of requests) {
      const requestId = newId();
      await send(sending, { scheduleRecords: { topic, requestId, ...time, messages: part } });
    }
  } catch (error) {
    // The topic may have been recreated with fewer partitions.
    cluster.topics.forget(topic);
    throw error;
  }
}

export async function cancel(
  sending: Sending,
  { topic, ids }: CancelCall,
): Promise<{ cancelled: string[] }> {
  const cancelled: string[] = [];
  for (let first = 0; first < ids.length; first += REQUEST_RECORDS_MAX) {
    const part = ids.slice(first, first + REQUEST_RECORDS_MAX);
    const cancelScheduled = { topic, requestId: sending.newId(), ids: part };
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
  const response = await cluster.request('Produce', (broker) =>
    retryIfThrottled(() => {
      if (signal.aborted) throw signal.reason as Error;
      if (!request.scheduleRecords) return broker.administer(bytes);
      const unlisten = listenForAbort(signal, () => broker.writes.withdraw(bytes));
      return broker.writes.run(bytes, () => broker.administer(bytes)).finally(unlisten);
    }),
  );
  return guarded('a response', () => ClusterResponse.decode(response));
}

async function partitionsOf({ cluster, sender }: Sending, { topic, messages }: ScheduleCall) {
  const known = await sender.partitionsOf(topic);
  if (messages.every(({ message }) => (message.partition ?? 0) < known.length)) return known;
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
function sizeOf({ key, value, headers }: ScheduleCall['messages'][number]['record']): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += 10 + header.key.length + (header.value?.length ?? 0);
  return bytes;
}
