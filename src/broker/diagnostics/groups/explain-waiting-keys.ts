/** Explains a commit that stays behind because keys wait, and says whether the others go on. */
import { TREND_WINDOW_MS } from '../../../api/group/lag-trend.ts';
import {
  clockTime,
  showPartitions,
  type Finding,
} from '../../../api/views/group-diagnostic-finding.ts';
import { countOf, showDuration } from '../../../base/format-units.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import type { GroupFacts } from './group-diagnosis-input.ts';
import type { PartitionView } from './group-view.ts';
import { withWaitingKeys } from './waiting-keys.ts';

/** Retries take care of a shorter wait, so it needs no action. */
const PATIENCE_MS = 60_000;

/** True if records that come after the finished ones have been unread for long. */
export function areOthersBehind(one: PartitionView, { othersSinceMs, nowMs }: GroupFacts): boolean {
  return nowMs - (othersSinceMs?.get(showTopicPartition(one)) ?? nowMs) > PATIENCE_MS;
}

export function explainWaitingKeys(facts: GroupFacts): Finding[] {
  const { view, nowMs, namedKeys = [] } = facts;
  const all = withWaitingKeys(view.partitions);
  const [first] = all;
  if (first === undefined) return [];
  const partitions = view.partitions.filter(({ waiting }) => waiting).map(showTopicPartition);
  const keys = all.reduce((sum, { waiting }) => sum + waiting.keys, 0);
  const offsetsBehind = all.reduce((most, one) => Math.max(most, one.waiting.offsetsBehind), 0);
  // The producer chose the timestamp, which may be missing or beyond the range of dates.
  const sinceMs = Math.min(first.waiting.sinceMs, nowMs);
  const isStuck = all.some(
    (one) => nowMs - one.waiting.sinceMs > PATIENCE_MS && !moves(one, nowMs),
  );
  const [wait, their, they] =
    keys === 1 ? ['waits', 'its', 'It is'] : ['wait', 'their', 'They are up to'];
  const since =
    sinceMs === 0
      ? ''
      : `, with records since ${clockTime(sinceMs, nowMs)} (${showDuration(nowMs - sinceMs)} ago)`;
  const sentences = [
    `${countOf(keys, 'key')} ${wait} on ${showPartitions(partitions)}${since}.`,
    `${they} ${countOf(offsetsBehind, 'offset')} behind the other keys.`,
    `The committed offset stays at ${their} oldest record, so the lag includes finished records.`,
    ...failuresOf(facts, partitions),
    ...othersOf(facts, all),
  ];
  const { topic, partition, waiting } = first;
  return [
    {
      kind: 'waiting-keys',
      level: isStuck ? 'problem' : 'notice',
      atMs: sinceMs,
      partitions,
      waitingKeys: { keys, sinceMs, offsetsBehind, oldest: namedKeys },
      text: sentences.join(' '),
      next: "Find the cause in the consumers' logs. A key catches up in order once its handler succeeds.",
      command: `npx flotilla consume ${shellOperand(topic, `-p ${partition} -o ${waiting.oldest[0]!.offset} -n 1`)}`,
    },
  ];
}

/** Without commits there are no new samples, so the trend can be that of long ago. */
function moves({ trend, committedAtMs = 0 }: PartitionView, nowMs: number): boolean {
  return (
    (trend === 'draining' || trend === 'keeping-up') && nowMs - committedAtMs < TREND_WINDOW_MS
  );
}

function failuresOf({ view }: GroupFacts, partitions: readonly string[]): string[] {
  const failing = view.signs?.members
    .flatMap(({ retrying }) => retrying ?? [])
    .find((one) => partitions.includes(showTopicPartition(one)));
  if (failing === undefined) return [];
  return [
    `The handler has failed ${countOf(failing.failures, 'time')} on offset ${failing.offset} of ${showTopicPartition(failing)}.`,
  ];
}

function othersOf(facts: GroupFacts, all: readonly PartitionView[]): string[] {
  const behind = all.filter((one) => areOthersBehind(one, facts));
  if (behind.length === 0) return [];
  const unread = behind.reduce(
    (sum, { end = 0, waiting }) => sum + Math.max(end - waiting!.othersOffset, 0),
    0,
  );
  return [
    `The other keys of ${showPartitions(behind.map(showTopicPartition))} are behind too, by ${countOf(unread, 'record')}. A consumer stops reading ahead if every call fails, or if too many keys wait.`,
  ];
}
