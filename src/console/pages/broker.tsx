/** `#/brokers/N`: one broker's settings and disk usage. */
import { countOf, showBytes, showDuration } from '../../base/format-units.ts';
import { LIMIT_WARNING_RATIO } from '../../api/views/limits.ts';
import { largestKindOf, totalOf, type StateUsage } from '../../model/state-limit.ts';
import { Disk } from '../brokers/disk-usage.tsx';
import { BrokerSettings } from '../brokers/settings.tsx';
import { Badge } from '../components/badge.tsx';
import { Tabs } from '../components/tabs.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { stateOf } from '../overview/brokers-table.tsx';
import type { BrokersView } from '../response-types.ts';

export function Broker({ nodeId }: { readonly nodeId: string }) {
  const brokers = useView<BrokersView>('/v1/brokers').value.value?.brokers;
  const broker = brokers?.find((one) => String(one.nodeId) === nodeId);
  if (!/^\d{1,10}$/.test(nodeId) || (brokers !== undefined && broker === undefined)) {
    return (
      <div class="state">
        <h1>There is no broker {nodeId}.</h1>
        <a href="#/">All brokers</a>
      </div>
    );
  }
  return (
    <>
      <div>
        <a href="#/">Overview</a>
        <h1>Broker {nodeId}</h1>
        {broker !== undefined && <Sum broker={broker} />}
        {broker?.memory != null && <Memory {...broker.memory} />}
      </div>
      <section>
        <Tabs
          label="Broker sections"
          tabs={[
            {
              id: 'settings',
              label: 'Settings',
              content: () => <BrokerSettings nodeId={nodeId} />,
            },
            { id: 'disk', label: 'Disk', content: () => <Disk nodeId={nodeId} /> },
          ]}
        />
      </section>
    </>
  );
}

function Memory({ bytes, state }: { readonly bytes: number; readonly state: StateUsage }) {
  const ratio = totalOf(state) / state.bytesMax;
  return (
    <p class="quiet">
      {ratio >= LIMIT_WARNING_RATIO && (
        <Badge tone={ratio < 1 ? 'wait' : 'bad'}>{ratio < 1 ? 'Nearly full' : 'Full'}</Badge>
      )}{' '}
      memory budget {showBytes(bytes)} · replicated state {showBytes(totalOf(state))} of{' '}
      {showBytes(state.bytesMax)} · largest: {largestKindOf(state)}
    </p>
  );
}

function backupStateOf({
  lagMs,
  problem,
}: NonNullable<BrokersView['brokers'][number]['archive']>): string {
  if (lagMs > 0) return `backup ${showDuration(lagMs)} behind`;
  return problem == null ? 'backup up to date' : 'backup failing';
}

function Sum({ broker }: { readonly broker: BrokersView['brokers'][number] }) {
  const { host, httpPort, rack, leads, replicas, problem, archive } = broker;
  const [tone, word] = stateOf(broker);
  const parts = [
    `${host}:${httpPort}`,
    ...(rack == null ? [] : [`rack ${rack}`]),
    ...(replicas == null ? [] : [countOf(replicas, 'replica')]),
    ...(leads == null ? [] : [`leads ${countOf(leads, 'partition')}`]),
    ...(archive == null ? [] : [backupStateOf(archive)]),
  ];
  return (
    <p class="quiet">
      <Badge tone={tone} title={problem ?? undefined}>
        {word}
      </Badge>{' '}
      {parts.join(' · ')}
    </p>
  );
}
