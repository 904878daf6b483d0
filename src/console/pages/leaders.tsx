/** `#/leaders`: which broker leads and follows each partition. */
import { useMemo } from 'preact/hooks';
import type { LeaderMap } from '../../api/views/partition-leader-map.ts';
import { countOf } from '../../base/format-units.ts';
import { Badge, type Tone } from '../components/badge.tsx';
import { partitionColumn } from '../components/partition-column.tsx';
import { Empty, Show } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { now } from '../components/time.tsx';
import { LeaderChanges, type Changes } from '../leaders/leader-changes.ts';
import { LeaderMatrix } from '../leaders/leader-matrix.tsx';
import { Summary } from '../leaders/summary.tsx';
import {
  brokersOf,
  isIn,
  matching,
  nameOf,
  rowsOf,
  STATES,
  stateOf,
  type MapRow,
  type MapState,
} from '../leaders/partition-leadership-rows.ts';
import { useView } from '../broker-client/use-api-subscription.ts';
import type { ClusterView } from '../response-types.ts';
import { href, parameter, setParameter } from '../router.ts';
import { count, UNKNOWN } from '../format-values.ts';
import '../leaders/leaders.css';

const ROWS_AT_FIRST = 40;
const FILTERS = [...STATES, 'changed'] as const;
type Filter = (typeof FILTERS)[number];

const LABELS: Readonly<Record<Filter, string>> = {
  changed: 'New leader',
  'no-leader': 'No leader',
  'under-replicated': 'Under-replicated',
  moving: 'Moving',
  'not-preferred': 'Not on preferred leader',
};
const TONES: Readonly<Record<MapState, Tone>> = {
  'no-leader': 'bad',
  'under-replicated': 'wait',
  moving: 'accent',
  'not-preferred': 'plain',
};

export function Leaders() {
  const map = useView<LeaderMap>('/v1/leaders');
  return <Show view={map}>{(value) => <LeadershipMap map={value} />}</Show>;
}

function LeadershipMap({ map }: { readonly map: LeaderMap }) {
  const topic = parameter('topic') ?? '';
  const broker = Number(parameter('broker')) || undefined;
  const state = FILTERS.find((one) => one === parameter('state'));
  const all = useMemo(() => rowsOf(map), [map]);
  const registered = useView<ClusterView>('/v1/cluster').value.value?.brokers;
  const brokers = useMemo(() => brokersOf(all, registered ?? []), [all, registered]);
  const history = useMemo(() => new LeaderChanges(), []);
  const changes = useMemo(() => history.update(all, Date.now()), [all]);
  const recent = history.recent(now.value);
  const named = useMemo(() => matching(all, { topic, broker }), [all, topic, broker]);
  const shown = useMemo(
    () => (state === undefined ? named : select(named, state, recent)),
    [named, state, recent],
  );
  if (all.length === 0) {
    return <Empty>There are no partitions yet, or none that you may see.</Empty>;
  }
  return (
    <section class="leaders">
      <h1>Leadership map</h1>
      <Summary rows={all} brokers={brokers} changes={changes} />
      <div class="map-filters">
        <input
          type="search"
          aria-label="Filter by topic"
          placeholder="Topic"
          value={topic}
          onInput={({ currentTarget: { value } }) => setParameter('topic', value || undefined)}
        />
        <select
          aria-label="Filter by broker"
          value={broker ?? ''}
          onChange={({ currentTarget: { value } }) => setParameter('broker', value || undefined)}
        >
          <option value="">All brokers</option>
          {brokers.map(({ id }) => (
            <option key={id} value={id}>
              Broker {id}
            </option>
          ))}
        </select>
        <States rows={named} recent={recent} chosen={state} />
      </div>
      {shown.length > 0 && <LeaderMatrix rows={shown} brokers={brokers} recent={recent} />}
      <Table
        label="Partitions"
        rows={shown}
        rowsAtFirst={ROWS_AT_FIRST}
        columns={registered ? COLUMNS : WITHOUT_LAG}
        keyOf={nameOf}
        hrefOf={({ topic: name, partition }) => href`/topics/${name}/${partition}`}
        empty="No partitions match the filters."
      />
      <p class="map-metadata quiet">
        The cluster stores its topics and settings in{' '}
        <a href="#/topics/__cluster_metadata/0">the metadata partition</a>.
      </p>
    </section>
  );
}

function select(rows: readonly MapRow[], filter: Filter, recent: Changes): MapRow[] {
  return rows.filter((row) =>
    filter === 'changed' ? row.leader !== null && recent.has(nameOf(row)) : isIn(filter, row),
  );
}

function States({
  rows,
  recent,
  chosen,
}: {
  readonly rows: readonly MapRow[];
  readonly recent: Changes;
  readonly chosen: Filter | undefined;
}) {
  const counts = useMemo(
    () => FILTERS.map((state) => [state, select(rows, state, recent).length] as const),
    [rows, recent],
  );
  return (
    <div class="map-states" role="group" aria-label="Filter by state">
      <button
        type="button"
        aria-pressed={chosen === undefined}
        onClick={() => setParameter('state', undefined)}
      >
        {countOf(rows.length, 'partition')}
      </button>
      {counts.map(([state, number]) => (
        <button
          key={state}
          type="button"
          class={number === 0 ? 'none' : undefined}
          aria-pressed={chosen === state}
          onClick={() => setParameter('state', chosen === state ? undefined : state)}
        >
          {LABELS[state]} <b>{count(number)}</b>
        </button>
      ))}
    </div>
  );
}

const COLUMNS: readonly Column<MapRow>[] = [
  partitionColumn(4.6),
  { title: 'Leader', value: ({ leader }) => leader, isNumber: true, weight: 1.8 },
  { title: 'Epoch', value: ({ term }) => term, isNumber: true, isExtra: true },
  {
    title: 'Followers',
    value: ({ replicas, leader }) => replicas.filter((id) => id !== leader).join(', '),
    isExtra: true,
    weight: 1.5,
  },
  {
    title: 'In sync',
    value: ({ inSync }) => inSync.length,
    cell: ({ leader, inSync, replicas }) =>
      leader === null ? UNKNOWN : `${inSync.length} of ${replicas.length}`,
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'Lag',
    value: ({ leader, lag }) => (leader === null ? null : lag),
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'State',
    value: (row) => labelOf(stateOf(row)),
    cell: (row) => <State row={row} />,
    weight: 2.6,
  },
];

/** Only a user who may describe the cluster is told the lag. */
const WITHOUT_LAG = COLUMNS.filter(({ title }) => title !== 'Lag');

function State({ row }: { readonly row: MapRow }) {
  const state = stateOf(row);
  if (state === undefined) return <Badge tone="good">healthy</Badge>;
  const details: Partial<Record<MapState, string>> = {
    moving: ` to ${row.target?.join(', ')}`,
    'not-preferred': ` ${row.replicas[0]}`,
  };
  return (
    <Badge tone={TONES[state]}>
      {labelOf(state)}
      {details[state]}
    </Badge>
  );
}

function labelOf(state: MapState | undefined): string {
  return state === undefined ? 'healthy' : LABELS[state].toLowerCase();
}
