/** A form that resets a group's offsets, with a preview of the change. */
import { useSignal } from '@preact/signals';
import { itemError } from '../../api/group/item-error.ts';
import { planOffsets, type SeekStep, type SeekTarget } from '../../api/group/seek-plan.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { parsePosition } from '../../model/position.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Refusal } from '../components/form-dialog.tsx';
import { Loading } from '../components/states.tsx';
import { usePreview } from '../broker-client/use-preview.ts';
import { Table, type Column } from '../components/table.tsx';
import { connection } from '../broker-client/broker-connection.ts';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { canWrite, write } from '../broker-client/send-mutating-request.ts';
import { count } from '../format-values.ts';
import { chosenFrom, effectOf, seekCommand } from './plan-offset-reset.ts';
import { nameOf, type GroupView } from './response-types.ts';

type Kind = SeekTarget['kind'];

const KINDS: Readonly<Record<Kind, string>> = {
  start: 'the first record',
  end: 'the end, skipping unread records',
  last: 'a number of records before the end',
  offset: 'an offset',
  time: 'a time',
};

const COLUMNS: readonly Column<SeekStep>[] = [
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
  const number = useSignal('0');
  const time = useSignal(localMinute(Date.now() - 3_600_000));
  const topic = useSignal('');
  const partition = useSignal('');
  const allowsGaps = useSignal(false);
  const isBusy = useSignal(false);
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
  const to = targetOf(kind.value, number.value, time.value);
  const origins = chosen.map((one) => {
    return { topic: one.topic, partition: one.partition, from: one.offset ?? undefined };
  });
  const down = chosen.filter(({ highWatermark }) => highWatermark === null).map(nameOf);
  const { value: plan, error } = usePreview(
    to && down.length === 0
      ? (broker) => planOffsets(broker, origins, to, allowsGaps.value)
      : undefined,
    [to, origins, allowsGaps.value, chosen.map(({ logStartOffset }) => logStartOffset)],
    true,
  );
  const moves = plan?.steps ?? [];
  const refusal =
    down.length > 0
      ? `No offset can be moved while a chosen partition is unavailable: ${showPartitions(down)}.`
      : (plan?.refusal ?? error?.message);
  const apply = async (): Promise<void> => {
    outcome.value = undefined;
    isBusy.value = true;
    try {
      await commit(group.groupId, moves);
      kind.value = '';
      outcome.value = {
        text: `Moved ${countOf(moves.length, 'partition')}. The group will resume from the new offsets.`,
        isError: false,
      };
    } catch (failure) {
      outcome.value = { text: (failure as Error).message, isError: true };
    }
    isBusy.value = false;
  };
  return (
    <div class="move-offsets">
      <div class="fields" onInput={() => (outcome.value = undefined)}>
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
              onInput={({ currentTarget }) => (number.value = currentTarget.value)}
            />
          </label>
        )}
        {kind.value === 'time' && (
          <label>
            Time
            <input
              type="datetime-local"
              defaultValue={time.value}
              onInput={({ currentTarget }) => (time.value = currentTarget.value)}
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
      {to && <Refusal text={refusal} />}
      {to && (allowsGaps.value || error?.errorName === 'OFFSET_OUT_OF_RANGE') && (
        <label class="check">
          <input
            type="checkbox"
            checked={allowsGaps.value}
            onChange={({ currentTarget }) => (allowsGaps.value = currentTarget.checked)}
          />
          Where records were deleted, resume from the first one that is left
        </label>
      )}
      {to &&
        refusal === undefined &&
        (plan ? (
          <>
            <Table label="Preview" rows={moves} columns={COLUMNS} keyOf={nameOf} />
            {!outcome.value && <p class="quiet">Nothing has changed yet: this is a preview.</p>}
          </>
        ) : (
          <Loading />
        ))}
      {canWrite.value || connection.value === undefined ? (
        <Button
          kind="main"
          isDisabled={moves.length === 0 || isBusy.value}
          whyNot={blockedReason('read', `group ${shellWord(group.groupId)}`, group.allowed)}
          onClick={() => void apply()}
        >
          Move {moves.length === 0 ? 'offsets' : countOf(moves.length, 'offset')}
          {consequenceOf(moves)}
        </Button>
      ) : (
        to !== undefined && (
          <p>
            This console is read-only. Use a terminal instead:{' '}
            <Command
              line={seekCommand(group.groupId, to, topicPartitionOf(place), allowsGaps.value)}
            />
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
function consequenceOf(moves: readonly SeekStep[]): string {
  const sum = (distance: (move: SeekStep) => number): number =>
    moves.reduce((total, move) => total + Math.max(0, distance(move)), 0);
  const again = sum(({ from, to }) => (from ?? to) - to);
  const skipped = sum(({ from, to }) => to - (from ?? to));
  return [
    ...(again > 0 ? [`, read ${countOf(again, 'record')} again`] : []),
    ...(skipped > 0 ? [`, skip ${countOf(skipped, 'record')}`] : []),
  ].join('');
}

/** Undefined while the form is incomplete. */
function targetOf(kind: Kind | '', number: string, time: string): SeekTarget | undefined {
  const texts = { offset: number, last: `-${number}`, time, start: kind, end: kind, '': '' };
  const position = parsePosition(texts[kind], Date.now());
  return position?.kind === kind ? position : undefined;
}

/**
 * Commits as an administrator. The coordinator rejects the commit if a member has joined in the
 * meantime, or if an offset is no longer the one in the preview.
 */
async function commit(groupId: string, moves: readonly SeekStep[]): Promise<void> {
  const offsets = moves.map(({ topic, partition, from = -1, to }) => {
    return { topic, partition, offset: to, metadata: '', replaces: from };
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
  const refused = partitions.filter(({ error }) => error !== undefined);
  const [first] = refused;
  if (first === undefined) return;
  const { message } = itemError(first.error!, 'read', first.topic);
  throw new Error(
    `Moved ${count(moves.length - refused.length)} of ${countOf(moves.length, 'partition')}. ${nameOf(first)} was not moved: ${message}`,
  );
}

/** Formats a time for a `datetime-local` input. */
function localMinute(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offsetMs).toISOString().slice(0, 16);
}
