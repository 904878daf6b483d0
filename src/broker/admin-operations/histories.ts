/** Queries all brokers for the event history of a partition or group, and merges the results. */
import type { JoinedHistory } from '../../api/views/history.ts';
import { decodeEvent } from '../diagnostics/history/history-event-codec.ts';
import type { HistoryQuestion } from '../diagnostics/history/history-reader.ts';
import type { OperationContext, AdminQuery } from './operation-context.ts';
import {
  resultsFromWire,
  resultsToWire,
  successesIn,
  failuresIn,
  type BrokerResult,
} from '../../cluster/query-result.ts';
import { responseIn } from './codecs.ts';

/** History events, encoded as text by diagnostics/history/history-event-codec.ts. */
type Events = readonly string[];

export const ownEvents: AdminQuery<HistoryQuestion, Events> = {
  waitMsMax: 5000,
  asked: {
    toWire: ({ atMs, ...subject }) => ({ history: { ...subject, atMs: timeToWire(atMs) } }),
    fromWire: ({ history }) => {
      if (history == null) return undefined;
      const { partition, groupId, atMs } = history;
      const subject = partition ? { partition } : { groupId: groupId ?? '' };
      return { ...subject, atMs: atMs ?? undefined };
    },
  },
  own: {
    toWire: (events) => ({ history: { events: [...events] } }),
    fromWire: ({ history }) => (history == null ? undefined : (history.events ?? [])),
  },
  answer: ({ history }, query) => history.read(query),
};

export const HISTORIES = responseIn(
  'histories',
  ({ brokers }) => resultsFromWire(brokers, ({ events }): Events => events ?? []),
  (responses) => ({ brokers: resultsToWire(responses, (events) => ({ events: [...events] })) }),
);

/**
 * Queries the event history of every broker. Always includes this broker, which has a history even
 * before it knows the other brokers.
 */
export function queryAll(
  { self, image, queryEach }: OperationContext,
  query: HistoryQuestion,
): Promise<readonly BrokerResult<Events>[]> {
  const brokers = new Set([self, ...image().brokers.map(({ nodeId }) => nodeId)]);
  return queryEach(ownEvents, query, [...brokers]);
}

export function joined(responses: readonly BrokerResult<Events>[]): JoinedHistory {
  const events = successesIn(responses).flatMap(({ nodeId, own }) =>
    own.flatMap((text) => {
      const event = decodeEvent(text);
      return event === undefined ? [] : [{ nodeId, ...event }];
    }),
  );
  return { events: events.toSorted((a, b) => a.atMs - b.atMs), notAsked: failuresIn(responses) };
}

/**
 * Encodes a time for a history query, or returns null if there is none. A negative time becomes 0,
 * because there are no events before 1970.
 */
export function timeToWire(atMs: number | undefined): number | null {
  return atMs === undefined ? null : Math.max(0, atMs);
}
