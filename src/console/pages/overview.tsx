/** `#/`: the cluster's health, with suggested fixes. */
import { Show } from '../components/states.tsx';
import { useView } from '../live/use-view.ts';
import { Brokers } from '../overview/brokers.tsx';
import { GroupsBehind } from '../overview/groups-behind.tsx';
import { Health } from '../overview/health.tsx';
import { Tiles } from '../overview/tiles.tsx';
import '../overview/overview.css';
import type { BrokersView, ClusterView } from '../shapes.ts';

export function Overview() {
  const cluster = useView<ClusterView>('/v1/cluster');
  const brokers = useView<BrokersView>('/v1/brokers').value.value?.brokers;
  return (
    <Show view={cluster}>
      {({ health, controller, brokers: known }) => (
        <>
          <Health health={health} />
          <GroupsBehind />
          <Tiles />
          <Brokers brokers={brokers ?? known.map(withoutLoad)} controller={controller} />
        </>
      )}
    </Show>
  );
}

/** A placeholder row until `/v1/brokers` has responded. */
function withoutLoad(broker: ClusterView['brokers'][number]): BrokersView['brokers'][number] {
  return { ...broker, state: null, replicas: null, leads: null, traffic: null, problem: null };
}
