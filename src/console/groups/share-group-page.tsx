/**
 * The page of a share group: its members, the progress in each partition, and the records that each
 * member holds.
 */
import { useSignal } from '@preact/signals';
import { shellOperand } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import { Badge, type Tone } from '../components/badge.tsx';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Facts } from '../components/definition-list.tsx';
import { Empty, Incomplete } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { count, duration } from '../format-values.ts';
import { LAST_HEARTBEAT, MEMBER_COLUMNS, partitionColumns } from './columns.tsx';
import { GroupState } from './group-state-badge.tsx';
import { nameOf, type GroupView, type MemberRow, type RecordsRow } from './response-types.ts';

const SHOWN_FIRST = 20;
const PARTITIONS = partitionColumns('Start', {
  title: 'Locks',
  value: ({ unfinished }) => unfinished,
  isNumber: true,
});
const STATES: Readonly<Record<RecordsRow['state'], readonly [word: string, tone: Tone]>> = {
  acquired: ['held', 'accent'],
  available: ['waiting for a member', 'wait'],
  delayed: ['delayed', 'wait'],
  archiving: ['moving to the dead-letter topic', 'bad'],
};

type Range = RecordsRow & { readonly name: string };

export function Queue({ group }: { readonly group: GroupView }) {
  const { groupId, state, members, partitions, lag, rules } = group;
  const ranges = partitions.flatMap(
    (one) => one.records?.map((range) => ({ ...range, name: nameOf(one) })) ?? [],
  );
  // A partition without a leader reports no deliveries.
  const isPartial = lag === null && partitions.length > 0;
  const held = new Map<string | null, number>();
  for (const one of ranges) held.set(one.memberId, (held.get(one.memberId) ?? 0) + sizeOf(one));
  const columns: readonly Column<MemberRow>[] = [
    ...MEMBER_COLUMNS,
    { title: 'Held', value: ({ memberId }) => held.get(memberId) ?? 0, isNumber: true },
    LAST_HEARTBEAT,
  ];
  return (
    <>
      <Facts
        of={{
          Type: 'share group (a queue)',
          State: <GroupState state={state} />,
          Members: count(members.length),
          Lag: count(lag),
          Delayed: `${isPartial ? 'at least ' : ''}${count(partitions.reduce((sum, { delayed = 0 }) => sum + delayed, 0))}`,
          'Attempts per record': count(rules?.attemptsMax),
          'Locks per partition': count(rules?.locksMax),
        }}
      />
      <section>
        <h2>Members</h2>
        {members.length === 0 ? (
          <p class="quiet">This group has no members.</p>
        ) : (
          <Table label="Members" rows={members} columns={columns} keyOf={(one) => one.memberId} />
        )}
      </section>
      <section>
        <h2>Lag</h2>
        <Table
          label="Lag"
          noun="partition"
          rows={partitions}
          columns={PARTITIONS}
          keyOf={nameOf}
          empty={<Empty>The group has not read any topic yet.</Empty>}
        />
      </section>
      <section>
        <h2>Unfinished records</h2>
        {isPartial && <Incomplete notice="Some partitions did not report their records." />}
        {(ranges.length > 0 || !isPartial) && (
          <Unfinished
            ranges={ranges}
            total={partitions.reduce((sum, { unfinished = 0 }) => sum + unfinished, 0)}
          />
        )}
      </section>
      <section>
        <h2>Reset offsets</h2>
        <p>
          Stop the workers first. This command previews the change:{' '}
          <Command line={`npx flotilla group seek ${shellOperand(groupId, '--to start')}`} />
        </p>
      </section>
    </>
  );
}

/**
 * Shows the records that are being processed or waiting for a retry. It uses a list, because a
 * table with long failure reasons would not fit on a phone.
 */
function Unfinished({ ranges, total }: { readonly ranges: readonly Range[]; total: number }) {
  const shownMax = useSignal(SHOWN_FIRST);
  if (ranges.length === 0)
    return <p class="quiet">No records are being processed or waiting for a retry.</p>;
  const shown = ranges
    .toSorted((a, b) => b.attempts - a.attempts || (b.heldMs ?? 0) - (a.heldMs ?? 0))
    .slice(0, shownMax.value);
  const rest = shown.reduce((left, range) => left - sizeOf(range), total);
  return (
    <>
      <ul class="queue-records" aria-label="Unfinished records">
        {shown.map((range) => (
          <Records key={`${range.name} ${range.firstOffset}`} range={range} />
        ))}
      </ul>
      {rest > 0 && (
        <p class="queue-tools">
          And {countOf(rest, 'more record')}.
          {ranges.length > shown.length && (
            <Button onClick={() => (shownMax.value += 100)}>Show more</Button>
          )}
        </p>
      )}
    </>
  );
}

function Records({ range }: { readonly range: Range }) {
  const { name, firstOffset, lastOffset, state, attempts, memberId, heldMs, leftMs } = range;
  const [word, tone] = STATES[state];
  return (
    <li>
      <strong>
        {name}/{firstOffset}
        {lastOffset > firstOffset && `–${lastOffset}`}
      </strong>
      <Badge tone={tone}>{word}</Badge>
      <span class="quiet">
        {memberId === null ? (
          `${countOf(attempts, 'attempt')}${leftMs === null ? '' : `, the next in ${duration(leftMs)}`}`
        ) : (
          <>
            attempt {attempts}, by <UserText text={memberId} /> for {duration(heldMs ?? 0)}; the
            lock expires in {duration(leftMs ?? 0)}
          </>
        )}
      </span>
      {range.reason !== null && (
        <div class="reason">
          <UserText text={range.reason} />
        </div>
      )}
    </li>
  );
}

function sizeOf({ firstOffset, lastOffset }: RecordsRow): number {
  return lastOffset - firstOffset + 1;
}
