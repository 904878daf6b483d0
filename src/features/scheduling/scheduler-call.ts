/**
 * Forwards scheduling requests between brokers. Scheduled records are stored in an internal topic,
 * so a client's request is split by partition of that topic, and each part is sent to that
 * partition's leader.
 */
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
import type { SchedulerCall, SchedulerResponse, SchedulerHost } from './requests.ts';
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
    toWire: ({ cancelled = [], list, found }) => ({
      scheduler: WireResponse.encode({
        cancelled: [...cancelled],
        list: list === undefined ? null : listToWire(list),
        found: found === undefined ? null : { ...found, ids: [...found.ids] },
      }).finish(),
    }),
    fromWire: ({ scheduler }) => {
      if (scheduler == null) return undefined;
      const { cancelled, list, found } = guarded('a response', () =>
        WireResponse.decode(scheduler),
      );
      return {
        cancelled,
        list: list == null ? undefined : listFromWire(list),
        found:
          found == null
            ? undefined
            : {
                ids: found.ids ?? [],
                beforeOffset: found.beforeOffset ?? 0,
                isStoredById: found.isStoredById ?? false,
              },
      };
    },
  },
  answer: (broker, call) => broker.scheduling.handle(call),
};

function encodeCall(call: SchedulerCall): Uint8Array {
  const { allowedKeys } = call.request;
  return WireCall.encode({
    partition: call.partition,
    topicId: call.topicId,
    allowsAllKeys: allowedKeys === undefined,
    keyPrefixes: [...(allowedKeys?.prefixes ?? [])],
    exactKeys: [...(allowedKeys?.exact ?? [])],
    schedule: call.kind === 'schedule' ? scheduleToWire(call.request) : null,
    cancel: call.kind === 'cancel' ? cancelToWire(call.request) : null,
    beforeOffset: call.kind === 'cancel' ? (call.beforeOffset ?? null) : null,
    find: call.kind === 'find' ? cancelToWire(call.request) : null,
    list: call.kind === 'list' ? listRequestToWire(call.request) : null,
  }).finish();
}

function decodeCall(bytes: Uint8Array): SchedulerCall | undefined {
  const wire = guarded('a request', () => WireCall.decode(bytes));
  const { partition, topicId, schedule, cancel, find, list } = wire;
  const allowedKeys = wire.allowsAllKeys
    ? undefined
    : { prefixes: wire.keyPrefixes, exact: wire.exactKeys };
  if (schedule != null) {
    const request = { ...scheduleFromWire(schedule), allowedKeys };
    return { kind: 'schedule', partition, topicId, request };
  }
  if (cancel != null) {
    const request = { ...cancelFromWire(cancel), allowedKeys };
    return {
      kind: 'cancel',
      partition,
      topicId,
      request,
      beforeOffset: wire.beforeOffset ?? undefined,
    };
  }
  if (find != null) {
    return { kind: 'find', partition, topicId, request: { ...cancelFromWire(find), allowedKeys } };
  }
  if (list == null) return undefined;
  const request = { ...listRequestFromWire(list), allowedKeys };
  return { kind: 'list', partition, topicId, request };
}
