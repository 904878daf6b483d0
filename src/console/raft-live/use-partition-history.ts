/**
 * Loads a partition's history. It is refreshed only every 10 seconds, because the brokers have to
 * read it from disk. A leader change triggers an immediate refresh.
 */
import { useMemo, useRef } from 'preact/hooks';
import type { PartitionHistory } from '../../api/views/history.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import { parameter } from '../router.ts';
import type { HistoryPoint } from './partition-history-timeline.ts';
import { historyPointsOf } from './partition-history-timeline.ts';

const INTERVAL_MS = 10_000;

export interface KnownPast extends Pick<PartitionHistory, 'leaderships' | 'notAsked'> {
  readonly moments: readonly HistoryPoint[];
}

const NOTHING: KnownPast = { leaderships: [], notAsked: [], moments: [] };

export function useHistory(
  path: string,
  { term, members }: { readonly term: number; readonly members: readonly number[] },
): KnownPast {
  // If the URL has an `at` parameter, load the events around that time, because they may be too old
  // to be among the latest events.
  const around = useMemo(() => parameter('at'), []);
  const at = around === undefined ? '' : `at=${around}&`;
  const view = useView<PartitionHistory>(`${path}/history?${at}term=${term}`, INTERVAL_MS);
  const latest = useRef<PartitionHistory | undefined>(undefined);
  latest.current = view.value.value ?? latest.current;
  const history = latest.current;
  const ids = members.join(',');
  return useMemo(
    () =>
      history === undefined
        ? NOTHING
        : { ...history, moments: historyPointsOf(history.events, members) },
    [history, ids],
  );
}
