/** `#/topics`: the list of topics. */
import { useMemo } from 'preact/hooks';
import { Badge } from '../components/badge.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Show } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { now } from '../components/time.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { href, parameter, setParameter } from '../router.ts';
import { bytes, count, countOfMessages, UNKNOWN } from '../format-values.ts';
import { CompactedBadge } from '../topics/compacted-badge.tsx';
import { hasGaps } from '../topics/contents.ts';
import { CreateTopic } from '../topics/create-topic.tsx';
import { DeleteFromList } from '../topics/delete-from-list.tsx';
import { ProtectedBadge } from '../topics/protected-badge.tsx';
import { Rates } from '../topics/rates.ts';
import { settingText } from '../topics/format-setting-value.ts';
import type { TopicSummaries, TopicSummary } from '../topics/response-types.ts';

const INTERVAL_MS = 2000;

export function Topics() {
  const view = useView<TopicSummaries>('/v1/topics?summary', INTERVAL_MS);
  return (
    <>
      <header class="topic-head">
        <h1>Topics</h1>
        <CreateTopic />
      </header>
      <Show view={view}>{({ topics }) => <TopicTable topics={topics} />}</Show>
    </>
  );
}

interface Line extends TopicSummary {
  readonly rate: number | undefined;
}

function TopicTable({ topics }: { readonly topics: readonly TopicSummary[] }) {
  const rates = useMemo(() => new Rates(), []);
  const withInternal = parameter('internal') !== undefined;
  const internal = topics.filter(({ isInternal }) => isInternal).length;
  // Recompute the rates as time passes. The topic list is updated only when it changes, but a
  // topic's write rate must also decay while nothing is written.
  const nowMs = now.value;
  const lines = useMemo(() => {
    return topics.map((topic): Line => {
      rates.add(topic.name, topic.written, nowMs);
      return { ...topic, rate: rates.of(topic.name, nowMs) };
    });
  }, [topics, rates, nowMs]);
  const shown = useMemo(
    () => lines.filter(({ isInternal }) => withInternal || !isInternal),
    [lines, withInternal],
  );
  return (
    <section>
      <Table
        label="Topics"
        noun="topic"
        rows={shown}
        columns={COLUMNS}
        keyOf={({ name }) => name}
        hrefOf={({ name }) => href`/topics/${name}`}
        empty={
          <>
            There are no topics yet, or none that you may see.
            <Command line="npx flotilla topic create orders" />
          </>
        }
      />
      {internal > 0 && (
        <label class="check">
          <input
            type="checkbox"
            checked={withInternal}
            onChange={({ currentTarget }) =>
              setParameter('internal', currentTarget.checked ? '1' : undefined)
            }
          />
          Show internal topics
        </label>
      )}
    </section>
  );
}

const COLUMNS: readonly Column<Line>[] = [
  { title: 'Topic', value: ({ name }) => name, weight: 2.5 },
  { title: 'Partitions', value: ({ partitions }) => partitions, isNumber: true, isExtra: true },
  {
    title: 'Replicas',
    value: ({ replicationFactor }) => replicationFactor,
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'Records',
    value: ({ records }) => records,
    cell: (topic) => countOfMessages(topic.records, hasGaps(topic)),
    isNumber: true,
    weight: 1.3,
  },
  {
    title: 'Size',
    value: ({ sizeBytes }) => sizeBytes,
    cell: ({ sizeBytes }) => bytes(sizeBytes),
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'Records/s',
    value: ({ rate }) => rate,
    cell: ({ rate }) => rateText(rate),
    isNumber: true,
    isExtra: true,
  },
  {
    title: 'Retention',
    value: ({ retentionMs }) => (retentionMs === -1 ? Infinity : retentionMs),
    cell: (topic) => (
      <>
        {topic.isProtected && (
          <>
            <ProtectedBadge />{' '}
          </>
        )}
        {topic.isCompacted && (
          <>
            <CompactedBadge />{' '}
          </>
        )}
        {retentionText(topic)}
      </>
    ),
    isExtra: true,
    weight: 1.9,
  },
  {
    title: 'Health',
    value: ({ withoutLeader, underReplicated }) => withoutLeader * 1e6 + underReplicated,
    cell: (topic) => (
      <>
        <Health {...topic} />
        {!topic.isInternal && !topic.isProtected && <DeleteFromList name={topic.name} />}
      </>
    ),
    weight: 1.3,
  },
];

function rateText(rate: number | undefined): string {
  if (rate === undefined) return UNKNOWN;
  return rate > 0 && rate < 10 ? rate.toFixed(1) : count(Math.round(rate));
}

function retentionText({
  retentionMs: ms,
  retentionBytes: sizeBytes,
  isCompacted,
}: Pick<TopicSummary, 'retentionMs' | 'retentionBytes' | 'isCompacted'>): string {
  if (ms === null || sizeBytes === null) return UNKNOWN;
  const time = ms === -1 ? undefined : settingText('retention.ms', String(ms));
  const size = sizeBytes === -1 ? undefined : `${bytes(sizeBytes)} per partition`;
  return (
    [time, size].filter((text) => text !== undefined).join(', ') || (isCompacted ? '' : 'unlimited')
  );
}

function Health({ withoutLeader, underReplicated }: TopicSummary) {
  if (withoutLeader > 0) {
    return (
      <Badge tone="bad" title="These partitions currently cannot be read or written.">
        {count(withoutLeader)} leaderless
      </Badge>
    );
  }
  if (underReplicated > 0) {
    return (
      <Badge tone="wait" title="Some replicas of these partitions are lagging or offline.">
        {count(underReplicated)} out of sync
      </Badge>
    );
  }
  return <Badge tone="good">in sync</Badge>;
}
