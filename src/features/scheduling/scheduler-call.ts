/**
 * Forwards scheduling requests between brokers. Scheduled records are stored in an internal topic,
 * so a client's request is split by partition of that topic, and each part is sent to that
 * partition's leader.
 */
import { unreachable } from '../../base/invariant.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import { guarded } from '../../protocol/client-frame.ts';
import {
  cancelFromWire,
  cancelToWire,
  listFromWire,
  listRequestFromWire,
  listRequestToWire,
  listToWire,
  scheduleFromWire,
  scheduleToWire,
} from './schedule-request-codec.ts';
import type { SchedulerCall, SchedulerResponse, SchedulerHost, Usage } from './requests.ts';
import { COMMIT_MS_MAX } from './scheduler-log.ts';
import type { BrokerQuery } from '../../cluster/broker-query.ts';

const { SchedulerCall: WireCall, SchedulerResponse: WireResponse } = flotilla.cluster.v1;

interface CallContext {
  readonly scheduling: Pick<SchedulerHost, 'handle'>;
}

export const schedulerCall: BrokerQuery<SchedulerCall, SchedulerResponse, CallContext> = {
  // Twice the commit timeout, because the leader may have to finish loading the scheduled records
  // before it can commit.
  waitMsMax: 2 * COMMIT_MS_MAX,
  asked: {
    toWire: (call) => ({ scheduler: encodeCall(call) }),
    fromWire: ({ scheduler }) => (scheduler == null ? undefined : decodeCall(scheduler)),
  },
  own: {
    toWire: ({
      cancelled = [],
      list,
      conflict,
      found = [],
      isStoredById,
      versions = [],
      usage,
    }) => ({
      scheduler: WireResponse.encode({
        cancelled: [...cancelled],
        list: list === undefined ? null : listToWire(list),
        conflict: conflict ?? null,
        found: [...found],
        isStoredById: isStoredById || null,
        versions: [...versions],
        usage: usage ?? null,
      }).finish(),
    }),
    fromWire: ({ scheduler }) => {
      if (scheduler == null) return undefined;
      const wire = guarded('a response', () => WireResponse.decode(scheduler));
      return {
        cancelled: wire.cancelled,
        list: wire.list == null ? undefined : listFromWire(wire.list),
        conflict: wire.conflict ?? undefined,
        found: wire.found.map(({ id, bytes }) => ({ id: id ?? '', bytes: bytes ?? 0 })),
        isStoredById: wire.isStoredById,
        versions: wire.versions,
        usage: usageFromWire(wire.usage),
      };
    },
  },
  answer: (broker, call) => broker.scheduling.handle(call),
};

function encodeCall(call: SchedulerCall): Uint8Array {
  const { allowedKeys } = 'request' in call ? call.request : { allowedKeys: undefined };
  return WireCall.encode({
    partition: call.partition,
    topicId: call.topicId,
    allowsAllKeys: allowedKeys === undefined,
    keyPrefixes: [...(allowedKeys?.prefixes ?? [])],
    exactKeys: [...(allowedKeys?.exact ?? [])],
    ...fieldsOf(call),
  }).finish();
}

function fieldsOf(call: SchedulerCall): flotilla.cluster.v1.SchedulerCall.$Properties {
  switch (call.kind) {
    case 'schedule': {
      const { request, version, replaced } = call;
      return { schedule: scheduleToWire(request), version, replaced };
    }
    case 'reserve': {
      const [ownIds, otherRequestIds] = [[...call.ownIds], [...call.otherRequestIds]];
      return {
        reserve: cancelToWire(call.request),
        version: call.version,
        ownIds,
        otherRequestIds,
      };
    }
    case 'fence':
      return { fence: [...call.ids], version: call.version };
    case 'remove':
      return { remove: [...call.records] };
    case 'cancel':
      return { cancel: cancelToWire(call.request), onlyUnversioned: call.onlyUnversioned };
    case 'list':
      return { list: listRequestToWire(call.request) };
    case 'usage':
      return { usage: true };
    default:
      return unreachable(call);
  }
}

function decodeCall(bytes: Uint8Array): SchedulerCall | undefined {
  const wire = guarded('a request', () => WireCall.decode(bytes));
  const { partition, topicId, schedule, reserve, remove, cancel, list, version } = wire;
  const place = { partition, topicId };
  const allowedKeys = wire.allowsAllKeys
    ? undefined
    : { prefixes: wire.keyPrefixes, exact: wire.exactKeys };
  if (schedule != null) {
    const request = { ...scheduleFromWire(schedule), allowedKeys };
    return { kind: 'schedule', ...place, request, version, replaced: usageFromWire(wire.replaced) };
  }
  if (reserve != null) {
    const request = { ...cancelFromWire(reserve), allowedKeys };
    const { ownIds, otherRequestIds } = wire;
    return { kind: 'reserve', ...place, request, version, ownIds, otherRequestIds };
  }
  if (wire.fence.length > 0) return { kind: 'fence', ...place, ids: wire.fence, version };
  if (remove.length > 0) {
    const records = remove.map((one) => ({ id: one.id ?? '', version: one.version ?? 0 }));
    return { kind: 'remove', ...place, records };
  }
  if (cancel != null) {
    const request = { ...cancelFromWire(cancel), allowedKeys };
    return { kind: 'cancel', ...place, request, onlyUnversioned: wire.onlyUnversioned };
  }
  if (wire.usage) return { kind: 'usage', ...place };
  if (list == null) return undefined;
  return { kind: 'list', ...place, request: { ...listRequestFromWire(list), allowedKeys } };
}

function usageFromWire(wire?: flotilla.cluster.v1.SchedulerUsage.$Properties | null): Usage {
  return { records: wire?.records ?? 0, bytes: wire?.bytes ?? 0 };
}
