/**
 * Converts the requests that schedule, cancel and list records to and from the messages of
 * cluster.proto.
 */
import type { flotilla } from '../../protocol/generated/cluster.js';
import type {
  CancelRequest,
  ListRequest,
  PendingList,
  ScheduledMessage,
  ScheduleRequest,
} from './requests.ts';

type WireMessage = flotilla.cluster.v1.ScheduledMessage.$Properties;
type WireSchedule = flotilla.cluster.v1.ScheduleRecords.$Properties;
type WireCancel = flotilla.cluster.v1.CancelScheduled.$Properties;
type WireListRequest = flotilla.cluster.v1.ListScheduled.$Properties;
type WireList = flotilla.cluster.v1.PendingRecords.$Properties;

export function messageToWire(message: ScheduledMessage): WireMessage {
  const { headers, followsKey = null, hasNewId = null, afterRequest = null } = message;
  return { ...message, headers: [...headers], followsKey, hasNewId, afterRequest };
}

export function messageFromWire(wire: WireMessage): ScheduledMessage {
  return {
    id: wire.id ?? '',
    partition: wire.partition ?? 0,
    key: wire.key ?? null,
    value: wire.value ?? null,
    headers: (wire.headers ?? []).map(({ key, value }) => ({
      key: key ?? '',
      value: value ?? null,
    })),
    ...(wire.followsKey && { followsKey: true }),
    ...(wire.hasNewId && { hasNewId: true }),
    ...(wire.afterRequest && { afterRequest: wire.afterRequest }),
  };
}

export function scheduleToWire(request: ScheduleRequest): WireSchedule {
  const { topic, requestId, time, messages } = request;
  return { topic, requestId, ...time, messages: messages.map(messageToWire) };
}

export function scheduleFromWire(wire: WireSchedule): ScheduleRequest {
  return {
    topic: wire.topic ?? '',
    requestId: wire.requestId ?? '',
    time: wire.atMs == null ? { delayMs: wire.delayMs ?? 0 } : { atMs: wire.atMs },
    messages: (wire.messages ?? []).map(messageFromWire),
  };
}

export function cancelToWire({ topic, requestId, ids }: CancelRequest): WireCancel {
  return { topic, requestId, ids: [...ids] };
}

export function cancelFromWire({ topic, requestId, ids }: WireCancel): CancelRequest {
  return { topic: topic ?? '', requestId: requestId ?? '', ids: ids ?? [] };
}

export function listRequestToWire({ topic, limit, allowsPartial }: ListRequest): WireListRequest {
  return { topic, limit, ...(allowsPartial && { allowsPartial }) };
}

export function listRequestFromWire({ topic, limit, allowsPartial }: WireListRequest): ListRequest {
  return { topic: topic ?? '', limit: limit ?? 0, ...(allowsPartial && { allowsPartial }) };
}

export function listToWire({ total, records, unlisted = [] }: PendingList): WireList {
  return { total: total ?? null, records: [...records], unlisted: [...unlisted] };
}

export function listFromWire({ total, records, unlisted }: WireList): PendingList {
  return {
    total: total ?? undefined,
    ...(unlisted?.length ? { unlisted } : {}),
    records: (records ?? []).map((record) => ({
      id: record.id ?? '',
      dueMs: record.dueMs ?? 0,
      partition: record.partition ?? 0,
      key: record.key ?? null,
      valueBytes: record.valueBytes ?? 0,
    })),
  };
}
