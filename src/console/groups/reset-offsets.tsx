/** A form that resets a group's offsets, with a preview of the change. */
import { useSignal, type Signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { itemError } from '../../api/group/item-error.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Table, type Column } from '../components/table.tsx';
import { connection } from '../broker-client/broker-connection.ts';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { canWrite, write } from '../broker-client/send-mutating-request.ts';
import { count } from '../format-values.ts';
import {
  chosenFrom,
  effectOf,
  planMoves,
  seekCommand,
  type Move,
  type MoveTo,
} from './plan-offset-reset.ts';
import { nameOf, type GroupView, type PartitionRow } from './response-types.ts';

type Kind = MoveTo['kind'];

const KINDS: Readonly<Record<Kind, string>> = {
  start: 'the first record',
  end: 'the end, skipping unread records',
  last: 'a number of records before the end',
  offset: 'an offset',
  time: 'a time',
};

const COLUMNS: readonly Column<Move>[] = [
  { title: 'Partition', value: nameOf, weight: 2 },
  { title: 'From', value: ({ from }) => from, cell: ({ from }) => count(from), isNumber: true },
  { title: 'To', value: ({ to }) => to, cell: ({ to }) => count(to), isNumber: true },
  { title: 'The group', value: effectOf, weight: 2 },
];

export function MoveOffsets({ group }: { readonly group: GroupView }) {
  const { members, partitions } = group;
  if (partitions.length === 0) {
    return (
      <p class="quiet">The group has no committed offsets yet, so there is nothing to move.</p>
    );
  }
  if (members.length > 0) {
    return (
      <p class="quiet">
        Offsets can be moved only while the group has no members. It has{' '}
        {countOf(members.length, 'member')}: stop its consumers first.
      </p>
    );
  }
  return <MoveForm group={group} />;
}

function MoveForm({ group }: { readonly group: GroupView }) {
  // No target position is preselected, because a wrong choice would reread or skip everything.
  const kind = useSignal<Kind | ''>('');
  const number = useSignal(0);
  const time = useSignal(localMinute(Date.now() - 3_600_000));
  const topic = useSignal('');
  const partition = useSignal('');
  const outcome = useSignal<{ readonly text: string; readonly isError: boolean } | undefined>(
    undefined,
  );
  const topics = [...new Set(group.partitions.map((one) => one.topic))];
  const ofTopic = group.partitions.filter((one) => topic.value === '' || one.topic === topic.value);
  // Offer no choice of partition until a topic is selected, because a partition number alone is
  // ambiguous if the group reads several topics.
  const numbers =
    topics.length > 1 && topic.value === '' ? [] : ofTopic.map((one) => one.partition);
  const place = { topic: topic.value, partition: partition.value };
  const chosen = chosenFrom(group, place);
  const timestampMs = new Date(time.value).getTime();
  const found = useOffsetsAt(chosen, kind.value === 'time' ? timestampMs : undefined);
  const to = targetOf(kind.value, { count: number.value, timestampMs, found: found.value });
  const { moves, refusal } = to === undefined ? { moves: [] } : planMoves(chosen, to);
  const apply = async (): Promise<void> => {
    outcome.value = undefined;
    try {
      await commit(group.groupId, moves);
      outcome.value = {
        text: `Moved ${countOf(moves.length, 'partition')}. The group will resume from the new offsets.`,
        isError: false,
      };
    } catch (error) {
      outcome.value = { text: (error as Error).message, isError: true };
    }
  };
  return (
    <div class="move-offsets">
      <div class="fields">
        <label>
          Resume from
          <select
            value={kind.value}
            onChange={({ currentTarget }) => (kind.value = currentTarget.value as Kind)}
          >
            <option value="" disabled>
              choose a position
            </option>
            {Object.entries(KINDS).map(([value, words]) => (
              <option key={value} value={value}>
                {words}
              </option>
            ))}
          </select>
        </label>
        {(kind.value === 'last' || kind.value === 'offset') && (
          <label>
            {kind.value === 'last' ? 'Records' : 'Offset'}
            <input
              type="number"
              min={0}
              value={number.value}
              onInput={({ currentTarget }) => (number.value = wholeNumber(currentTarget.value))}
            />
          </label>
        )}
        {kind.value === 'time' && (
          <label>
            Time
            <input
              type="datetime-local"
              value={time.value}
              onInput={({ currentTarget }) => (time.value = currentTarget.value || time.value)}
            />
          </label>
        )}
        {(topics.length > 1 || !['', ...topics].includes(topic.value)) && (
          <label>
            Topic
            <select
              value={topic.value}
              onChange={({ currentTarget }) => {
                topic.value = currentTarget.value;
                partition.value = '';
              }}
            >
              <option value="">
                {topics.some((name) => retryDelayOf(group.groupId, name) !== undefined)
                  ? 'all except retry topics'
                  : `all ${count(topics.length)} topics`}
              </option>
              {topics.map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </select>
          </label>
        )}
        {(numbers.length > 1 || partition.value !== '') && (
          <label>
            Partition
            <select
              value={partition.value}
              onChange={({ currentTarget }) => {
                // Select the partition's topic too. The group may start reading other topics while
                // the form is open, and the partition number alone would then be ambiguous.
                topic.value = ofTopic[0]?.topic ?? topic.value;
                partition.value = currentTarget.value;
              }}
            >
              <option value="">all {count(numbers.length)} partitions</option>
              {numbers
                .toSorted((a, b) => a - b)
                .map((number) => (
                  <option key={number} value={number}>
                    {number}
                  </option>
                ))}
            </select>
          </label>
        )}
      </div>
      {refusal !== undefined && (
        <p class="failure" role="alert">
          {refusal}
        </p>
      )}
      {to !== undefined && refusal === undefined && (
        <>
          <Table label="Preview" rows={moves} columns={COLUMNS} keyOf={nameOf} />
          <p class="quiet">Nothing has changed yet: this is a preview.</p>
        </>
      )}
      {canWrite.value || connection.value === undefined ? (
        <Button
          kind="main"
          isDisabled={moves.length === 0}
          whyNot={blockedReason('read', `group ${shellWord(group.groupId)}`, group.allowed)}
          onClick={() => void apply()}
        >
          Move {countOf(moves.length, 'offset')}
          {consequenceOf(moves)}
        </Button>
      ) : (
        to !== undefined && (
          <p>
            This console is read-only. Use a terminal instead:{' '}
            <Command line={seekCommand(group.groupId, to, topicPartitionOf(place))} />
          </p>
        )
      )}
      {outcome.value && (
        <p
          class={outcome.value.isError ? 'failure' : 'done'}
          role={outcome.value.isError ? 'alert' : 'status'}
        >
          {outcome.value.text}
        </p>
      )}
    </div>
  );
}

interface Inputs {
  readonly count: number;
  readonly timestampMs: number;
  readonly found: ReadonlyMap<string, number | null>;
}

function topicPartitionOf({
  topic,
  partition,
}: {
  readonly topic: string;
  readonly partition: string;
}): Partial<TopicPartition> {
  if (topic === '') return {};
  return partition === '' ? { topic } : { topic, partition: Number(partition) };
}

/** Summarizes the effect over all partitions, for the button's label. */
function consequenceOf(moves: readonly Move[]): string {
  const sum = (distance: (move: Move) => number): number =>
    moves.reduce((total, move) => total + Math.max(0, distance(move)), 0);
  const again = sum(({ from, to }) => (from ?? to) - to);
  const skipped = sum(({ from, to }) => to - (from ?? to));
  return [
    ...(again > 0 ? [`, read ${countOf(again, 'record')} again`] : []),
    ...(skipped > 0 ? [`, skip ${countOf(skipped, 'record')}`] : []),
  ].join('');
}

function targetOf(
  kind: Kind | '',
  { count: records, timestampMs, found }: Inputs,
): MoveTo | undefined {
  if (kind === '') return undefined;
  if (kind === 'time') return { kind, timestampMs, found };
  return kind === 'last' || kind === 'offset' ? { kind, count: records } : { kind };
}

/**
 * Looks up the offsets for a timestamp from the leaders, whenever the timestamp or the partitions
 * change.
 */
function useOffsetsAt(
  partitions: readonly PartitionRow[],
  timestampMs: number | undefined,
): Signal<ReadonlyMap<string, number | null>> {
  const found = useSignal<ReadonlyMap<string, number | null>>(new Map());
  const names = partitions.map(nameOf).join(' ');
  useEffect(() => {
    const broker = connection.peek();
    if (timestampMs === undefined || Number.isNaN(timestampMs) || broker === undefined) return;
    let isWanted = true;
    const at = { kind: 'timestamp', timestampMs } as const;
    const asked = partitions.map(async ({ topic, partition }) => {
      const { offset } = await broker.listOffsets({ topic, partition, at });
      return [nameOf({ topic, partition }), offset ?? null] as const;
    });
    void Promise.allSettled(asked).then((answers) => {
      if (!isWanted) return;
      found.value = new Map(
        answers.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : [])),
      );
    });
    return () => void (isWanted = false);
  }, [names, timestampMs]);
  return found;
}

/**
 * Commits as an administrator. The coordinator rejects the commit if a member has joined in the
 * meantime.
 */
async function commit(groupId: string, moves: readonly Move[]): Promise<void> {
  const offsets = moves.map(({ topic, partition, to }) => {
    return { topic, partition, offset: to, metadata: '' };
  });
  const { partitions } = await write((broker) =>
    broker.group<'commit-offsets'>({
      kind: 'commit-offsets',
      groupId,
      generationId: -1,
      memberId: '',
      offsets,
    }),
  );
  const refused = partitions.find(({ error }) => error !== undefined);
  if (refused?.error === undefined) return;
  const { message } = itemError(refused.error, 'read', refused.topic);
  throw new Error(`${nameOf(refused)} was not moved: ${message}`);
}

function wholeNumber(text: string): number {
  const value = Math.floor(Number(text));
  return Number.isSafeInteger(value) && value >= 0 ? value : 0;
}

/** Formats a time for a `datetime-local` input. */
function localMinute(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offsetMs).toISOString().slice(0, 16);
}
