/**
 * A table with a row for each topic and a column for each broker. A partition appears in the column
 * of its leader, so position identifies the broker and color is free to show the state.
 */
import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { countOf } from '../../base/format-units.ts';
import { Badge } from '../components/badge.tsx';
import { Button } from '../components/button.tsx';
import { count } from '../format-values.ts';
import { useWidth } from '../raft-diagram/use-element-width.ts';
import { href, setParameter } from '../router.ts';
import { balanceOf } from './balance.ts';
import type { Changes } from './leader-changes.ts';
import { isIn, nameOf, type MapBroker, type MapRow } from './partition-leadership-rows.ts';

const TOPICS_AT_FIRST = 12;
const TOPICS_STEP = 50;
/** These sizes follow leaders.css. They only decide between numbered partitions and a bar. */
const TOPIC_COLUMN_PX = 340;
const STACKED_PX_MAX = 696;
const CELL_PADDING_PX = 20;
const PARTITION_PX = 29;
/** If numbered partitions would take more lines than this, the table shows counts and bars. */
const LINES_MAX = 20;

/** How a partition is drawn. If several apply, the first one does. */
const MARKS = {
  leaderless: 'no leader',
  changed: 'new leader in the last minute',
  behind: 'under-replicated',
  displaced: 'not on preferred leader',
  healthy: 'healthy',
} as const;
type Mark = keyof typeof MARKS;
const MARK_ORDER = Object.keys(MARKS) as Mark[];

/** A broker's id, or null for the partitions without a leader. */
type Column = number | null;

interface MatrixProps {
  readonly rows: readonly MapRow[];
  readonly brokers: readonly MapBroker[];
  readonly recent: Changes;
}

export function LeaderMatrix({ rows, brokers, recent }: MatrixProps) {
  const [frame, width] = useWidth<HTMLDivElement>(1200);
  const topicsMax = useSignal(TOPICS_AT_FIRST);
  const table = useMemo(() => {
    const { listed, others } = chooseTopics(rows, recent, topicsMax.value);
    const columns: Column[] = brokers.map(({ id }) => id);
    if (rows.some(({ leader }) => leader === null)) columns.push(null);
    const columnPx = (width > STACKED_PX_MAX ? width - TOPIC_COLUMN_PX : width) / columns.length;
    const perLine = Math.max(1, Math.floor((columnPx - CELL_PADDING_PX) / PARTITION_PX));
    const lines = listed.reduce((sum, topic) => sum + Math.ceil(mostLed(topic) / perLine), 0);
    const isNumbered = lines <= Math.max(LINES_MAX, listed.length);
    const scale = Math.max(...[...listed, others.flat()].map(mostLed));
    const shared = { columns, recent, scale };
    return (
      <table style={{ '--columns': columns.length }}>
        <thead>
          <Totals rows={rows} brokers={brokers} recent={recent} columns={columns} />
        </thead>
        <tbody>
          {listed.map((topic) => (
            <tr key={topic[0]!.topic}>
              <th scope="row">
                <div class="topic-name">
                  <button
                    type="button"
                    title="Filter by this topic"
                    onClick={() => setParameter('topic', topic[0]!.topic)}
                  >
                    {topic[0]!.topic}
                  </button>{' '}
                  <span class="quiet">{count(topic.length)}</span>
                </div>
              </th>
              <Cells {...shared} rows={topic} isNumbered={isNumbered} />
            </tr>
          ))}
          {others.length > 0 && (
            <tr>
              <th scope="row">
                <div class="topic-name">
                  <Button
                    kind="link"
                    title="Show more topics"
                    onClick={() => (topicsMax.value += TOPICS_STEP)}
                  >
                    {countOf(others.length, 'more topic')}
                  </Button>{' '}
                  <span class="quiet">{count(others.flat().length)}</span>
                </div>
              </th>
              <Cells {...shared} rows={others.flat()} isNumbered={false} />
            </tr>
          )}
        </tbody>
      </table>
    );
  }, [rows, brokers, recent, width, topicsMax.value]);
  const marks = useMemo(() => new Set(rows.map((row) => markOf(row, recent))), [rows, recent]);
  return (
    <>
      <div ref={frame} class="matrix" role="region" aria-label="Leaders by topic" tabIndex={0}>
        {table}
      </div>
      <p class="map-legend">
        {MARK_ORDER.toReversed()
          .filter((mark) => marks.has(mark))
          .map((mark) => (
            <span key={mark}>
              <i class={`mark ${mark}`} /> {MARKS[mark]}
            </span>
          ))}
        <span>
          <i class="even-share" /> even share
        </span>
      </p>
    </>
  );
}

function markOf(row: MapRow, recent: Changes): Mark {
  if (row.leader === null) return 'leaderless';
  if (recent.has(nameOf(row))) return 'changed';
  if (isIn('under-replicated', row)) return 'behind';
  return isIn('not-preferred', row) ? 'displaced' : 'healthy';
}

/** Lists the topics that most need attention, then the largest, and keeps them in their order. */
function chooseTopics(rows: readonly MapRow[], recent: Changes, topicsMax: number) {
  const topics = [...Map.groupBy(rows, ({ topic }) => topic).values()];
  const ranked = topics
    .map((topic) => ({
      topic,
      rank: topic.reduce(
        (rank, row) => Math.min(rank, MARK_ORDER.indexOf(markOf(row, recent))),
        Infinity,
      ),
    }))
    .toSorted((a, b) => a.rank - b.rank || b.topic.length - a.topic.length);
  const chosen = new Set(ranked.slice(0, topicsMax).map(({ topic }) => topic));
  return {
    listed: topics.filter((topic) => chosen.has(topic)),
    others: topics.filter((topic) => !chosen.has(topic)),
  };
}

/** The number of partitions in the fullest column. */
function mostLed(rows: readonly MapRow[]): number {
  return Math.max(
    ...Array.from(Map.groupBy(rows, ({ leader }) => leader).values(), (led) => led.length),
  );
}

/** The leaders that a broker has gained, less those that it has lost. */
function gainOf(column: Column, rows: readonly MapRow[], recent: Changes): number {
  return rows.reduce((gain, row) => {
    const change = recent.get(nameOf(row));
    return gain + Number(change?.to === column) - Number(change?.from === column);
  }, 0);
}

function Gain({ gain }: { readonly gain: number }) {
  if (gain === 0) return null;
  return (
    <span class="gain" title="In the last minute">
      {gain > 0 ? '+' : '−'}
      {count(Math.abs(gain))}
    </span>
  );
}

function Totals({
  rows,
  brokers,
  recent,
  columns,
}: MatrixProps & { readonly columns: readonly Column[] }) {
  const byLeader = Map.groupBy(rows, ({ leader }) => leader);
  const evenShare = balanceOf(rows, brokers)?.evenShare;
  const scale = Math.max(1.25 * (evenShare ?? 0), mostLed(rows));
  return (
    <tr>
      <th scope="col" class="quiet">
        <div class="topic-name">
          Topic <span class="quiet">Partitions</span>
        </div>
      </th>
      {columns.map((column, at) => {
        const total = byLeader.get(column)?.length ?? 0;
        const status = brokers[at]?.status;
        return (
          <th key={column} scope="col" class={column === null ? 'no-leader' : undefined}>
            <div class="broker-name">
              {column === null ? (
                'No leader'
              ) : (
                <a href={href`/brokers/${column}`}>Broker {column}</a>
              )}
            </div>
            <div class="broker-total">
              <b>{count(total)}</b> <Gain gain={gainOf(column, rows, recent)} />{' '}
              {status && <Badge tone={status === 'down' ? 'bad' : 'wait'}>{status}</Badge>}
            </div>
            <div class="share">
              <i style={{ width: percent(total, scale) }} />
              {column !== null && status === undefined && evenShare !== undefined && (
                <i class="even-share" style={{ left: percent(evenShare, scale) }} />
              )}
            </div>
          </th>
        );
      })}
    </tr>
  );
}

interface CellsProps {
  readonly rows: readonly MapRow[];
  readonly columns: readonly Column[];
  readonly recent: Changes;
  /** The number of partitions that a full bar stands for. It is the same in all rows. */
  readonly scale: number;
  readonly isNumbered: boolean;
}

function Cells({ rows, columns, recent, scale, isNumbered }: CellsProps) {
  const byLeader = Map.groupBy(rows, ({ leader }) => leader);
  return (
    <>
      {columns.map((column) => {
        const led = byLeader.get(column) ?? [];
        return (
          <td key={column}>
            {isNumbered ? (
              <div class="partitions">
                {led.map((row) => (
                  <Partition key={row.partition} row={row} recent={recent} />
                ))}
              </div>
            ) : (
              <Bar rows={led} scale={scale} recent={recent} />
            )}
          </td>
        );
      })}
    </>
  );
}

/** It is left out of the tab order, because the table of partitions has the same links. */
function Partition({ row, recent }: { readonly row: MapRow; readonly recent: Changes }) {
  const mark = markOf(row, recent);
  const from = recent.get(nameOf(row))?.from;
  const label = `${nameOf(row)}: ${MARKS[mark]}${from === undefined ? '' : `, was led by broker ${from}`}`;
  return (
    <a
      class={`mark ${mark}`}
      href={href`/topics/${row.topic}/${row.partition}`}
      title={label}
      aria-label={label}
      tabIndex={-1}
    >
      {row.partition}
    </a>
  );
}

function Bar({
  rows,
  scale,
  recent,
}: {
  readonly rows: readonly MapRow[];
  readonly scale: number;
  readonly recent: Changes;
}) {
  const byMark = Map.groupBy(rows, (row) => markOf(row, recent));
  const marks = MARK_ORDER.toReversed().filter((mark) => byMark.has(mark));
  const label = marks
    .map((mark) => `${MARKS[mark]}: ${count(byMark.get(mark)!.length)}`)
    .join(', ');
  return (
    <div class={rows.length === 0 ? 'leader-bar quiet' : 'leader-bar'}>
      <span>{count(rows.length)}</span>
      {rows.length > 0 && (
        <div role="img" title={label} aria-label={label}>
          {marks.map((mark) => (
            <i
              key={mark}
              class={`mark ${mark}`}
              style={{ width: percent(byMark.get(mark)!.length, scale) }}
            />
          ))}
        </div>
      )}
    </div>
  );
}

function percent(part: number, whole: number): string {
  return `${(100 * part) / whole}%`;
}
