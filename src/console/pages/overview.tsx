/** The overview page (route `#/`). It shows the cluster's health and its key metrics. */
import { Show } from '../components/states.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { Brokers } from '../overview/brokers-table.tsx';
import { Health } from '../overview/health.tsx';
import { Tiles } from '../overview/key-metric-tiles.tsx';
import '../overview/overview.css';
import { useDeadLetters } from '../overview/use-dead-letters.ts';
import { warningsOf } from '../overview/warnings.ts';
import type { BrokersView, ClusterView, GroupsView } from '../response-types.ts';
import type { TransactionsView } from '../transactions/response-types.ts';
import { unlistedNotice } from '../../api/views/unknown-lag.ts';

export function Overview() {
  const cluster = useView<ClusterView>('/v1/cluster');
  const brokers = useView<BrokersView>('/v1/brokers').value.value?.brokers;
  const { value: listed, error } = useView<GroupsView>('/v1/groups', 2000).value;
  const warnings = warningsOf({
    brokers: brokers ?? [],
    groups: listed?.groups ?? [],
    missingGroups: listed
      ? unlistedNotice(listed)
      : error && `No group was checked: ${error.message}`,
    transactions:
      useView<TransactionsView>('/v1/transactions', 5000).value.value?.transactions ?? [],
    deadLetters: useDeadLetters(),
  });
  return (
    <Show view={cluster}>
      {({ health, controller, brokers: known }) => (
        <>
          <Health health={health} warnings={warnings} />
          <Tiles />
          <Brokers brokers={brokers ?? known.map(withoutLoad)} controller={controller} />
        </>
      )}
    </Show>
  );
}

/**
 * Builds a broker's table row with empty statistics. It is shown until `/v1/brokers` has responded.
 */
function withoutLoad(broker: ClusterView['brokers'][number]): BrokersView['brokers'][number] {
  return { ...broker, state: null, replicas: null, leads: null, traffic: null, problem: null };
}
