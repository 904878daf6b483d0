/**
 * Explains why a share group is not finishing its records, or reports that it is healthy. Unlike
 * consumer group members, share group members own no partitions and commit no offsets.
 */
import { shellOperand } from '../../../base/shell-quoting.ts';
import { countOf, showDuration } from '../../../base/format-units.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import { undeliveredOf } from './describe-share-group.ts';
import { explainPartitions } from './explain-partitions.ts';
import { explainRecords } from './explain-records.ts';
import { explainRemovals } from './explain-removals.ts';
import { explainTransactions } from './explain-blocking-transactions.ts';
import {
  clockTime,
  memberAt,
  showPartitions,
  type Finding,
} from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupFacts } from './group-diagnosis-input.ts';
import type { GroupView, PartitionView } from './group-view.ts';

/**
 * If a record has not been delivered after this long, the members are probably not fetching. A
 * member that is fetching would have received it immediately.
 */
const WAITING_MS = 15_000;
const RECENT_MS = 600_000;
/**
 * The maximum number of members to report for missing heartbeats. These findings are nearly
 * identical, so a few are enough.
 */
const SILENT_MAX = 5;

/** Returns the diagnostic findings for a share group. They are not sorted by severity. */
export function explainQueue(facts: GroupFacts): Finding[] {
  const { view, nowMs } = facts;
  return [
    ...explainPartitions(view, facts, nowMs),
    ...noMembers(view),
    ...explainRemovals(view, nowMs),
    ...explainRecords(view),
    ...explainTransactions(view, facts, nowMs),
    ...silent(view, nowMs),
    ...notFetched(view, nowMs),
    ...lost(facts),
  ];
}

export function healthyQueue({ group, partitions, rules }: GroupView): Finding {
  const members = countOf(group.members.length, 'member');
  const lag = lagOf(partitions);
  const delayed = delayedIn(partitions);
  const letters = rules?.deadLetterTopic !== undefined && {
    next: `Records that the group gives up on go to ${rules.deadLetterTopic}. Check whether there are any.`,
    command: `npx flotilla group dead-letters list ${shellOperand(group.groupId)}`,
  };
  if (lag === 0) {
    const text =
      delayed === ''
        ? `The queue is empty and has ${members}.`
        : `The queue has ${members}, and no record is due.${delayed}`;
    return { kind: 'all-read', level: 'fine', text, ...letters };
  }
  const text = `The queue is running with ${members}, and ${countOf(lag, 'record')} ${lag === 1 ? 'is' : 'are'} not finished yet.${delayed}`;
  return { kind: 'reading', level: 'fine', text, ...letters };
}

function lagOf(partitions: readonly PartitionView[]): number {
  return partitions.reduce((sum, { lag = 0 }) => sum + lag, 0);
}

/** A sentence to append, or nothing. */
function delayedIn(partitions: readonly PartitionView[]): string {
  const count = partitions.reduce((sum, { delivery }) => sum + delivery!.delayed, 0);
  if (count === 0) return '';
  return ` Apart from that, ${countOf(count, 'record')} ${count === 1 ? 'is' : 'are'} waiting for a retry.`;
}

function waiting(partitions: readonly PartitionView[]): string {
  const lag = lagOf(partitions);
  return lag === 0
    ? 'no records are waiting'
    : `${countOf(lag, 'record')} ${lag === 1 ? 'is' : 'are'} waiting`;
}

function noMembers({ group, partitions }: GroupView): Finding[] {
  if (group.members.length > 0) return [];
  return [
    {
      kind: 'nobody-reads',
      level: lagOf(partitions) === 0 ? 'notice' : 'problem',
      text: `Share group ${group.groupId} is not consuming: it has no members, and ${waiting(partitions)}.${delayedIn(partitions)}`,
      next: `Start its workers. A share consumer belongs to the group if its groupId (group.id) is ${group.groupId}.`,
    },
  ];
}

function silent({ group, signs }: GroupView, nowMs: number): Finding[] {
  const late = signs?.members.filter((one) => nowMs - one.heardAtMs > one.sessionTimeoutMs / 2);
  return (late ?? []).slice(0, SILENT_MAX).map(({ memberId, heardAtMs, sessionTimeoutMs }) => {
    const host = group.members.find((one) => one.memberId === memberId)?.clientHost;
    return {
      kind: 'member-silent',
      level: 'problem',
      memberId,
      atMs: heardAtMs,
      text: `${memberAt(memberId, host)} has sent no heartbeat for ${showDuration(nowMs - heardAtMs)}. Its process has exited or is blocked, or its network is down. The group removes it after ${showDuration(sessionTimeoutMs)}.`,
      next: "Check this worker's log and restart it.",
    };
  });
}

/**
 * Reports records that are ready for delivery, if the members are fetching them too slowly or not
 * at all.
 */
function notFetched(view: GroupView, nowMs: number): Finding[] {
  const { group, signs, partitions } = view;
  if (group.members.length === 0 || signs === undefined) return [];
  const behind = partitions.filter(
    ({ lag = 0, delivery, heldAt }) =>
      undeliveredOf(lag, delivery!) > 0 && delivery!.obstacle === undefined && heldAt === undefined,
  );
  const subscribed = new Set(signs.members.flatMap(({ topics }) => topics));
  const left = behind.filter(({ topic }) => !subscribed.has(topic));
  const read = behind.filter(({ topic }) => subscribed.has(topic));
  return [...abandoned(left), ...slow(view, read, nowMs)];
}

function abandoned(left: readonly PartitionView[]): Finding[] {
  if (left.length === 0) return [];
  const topics = [...new Set(left.map(({ topic }) => topic))];
  return [
    {
      kind: 'topic-not-read',
      level: 'notice',
      partitions: left.map(showTopicPartition),
      text: `No member subscribes to ${showPartitions(topics)} anymore, where ${waiting(left)}.`,
      next: 'Start a worker that subscribes to the topic, if the group still needs these records.',
    },
  ];
}

function slow(view: GroupView, behind: readonly PartitionView[], nowMs: number): Finding[] {
  const isAtWork = view.partitions.some(({ delivery }) =>
    delivery!.records.some(({ state }) => state === 'acquired'),
  );
  const standing = behind.filter(({ trend, unreadSinceMs = nowMs, delivery }) => {
    // Members that finish or postpone their jobs quickly hold none most of the time.
    if ((delivery!.idleMs ?? Infinity) < WAITING_MS) return false;
    return (trend === 'steady' || trend === 'growing') && nowMs - unreadSinceMs > WAITING_MS;
  });
  if (!isAtWork && standing.length > 0) {
    const partitions = standing.map(showTopicPartition);
    return [
      {
        kind: 'members-idle',
        level: 'problem',
        partitions,
        text: `The members hold no records, although ${waiting(standing)} on ${showPartitions(partitions)} and the lag is not falling. They are probably not fetching.`,
        next: "Unless they are paused or waiting for their rateLimit, check the workers' logs. Each must call run or poll, and needs permission to read the topic.",
      },
    ];
  }
  const growing = behind.filter(({ trend }) => trend === 'growing');
  if (growing.length === 0) return [];
  const partitions = growing.map(showTopicPartition);
  return [
    {
      kind: 'falls-behind',
      level: 'notice',
      partitions,
      text: `Lag is growing on ${showPartitions(partitions)}: ${waiting(growing)}.`,
      next: 'Add workers, or raise their concurrency or rateLimit. A share group can have more workers than partitions.',
    },
  ];
}

function lost({ view, events, nowMs }: GroupFacts): Finding[] {
  const recent = events.filter(({ kind, loss, atMs }) => {
    return kind === 'member-removed' && loss === 'session' && nowMs - atMs < RECENT_MS;
  });
  const last = recent.at(-1);
  if (last === undefined) return [];
  const { memberId = '', clientHost, atMs } = last;
  const more = recent.length === 1 ? '' : ` This has happened ${recent.length} times recently.`;
  return [
    {
      kind: 'member-lost',
      level: 'notice',
      memberId,
      atMs,
      text: `${memberAt(memberId, clientHost)} was removed at ${clockTime(atMs, nowMs)} because its heartbeats stopped.${more} Each record that it held used up one attempt.`,
      next: 'Check which members are joining and leaving.',
      command: `npx flotilla group history ${shellOperand(view.group.groupId)}`,
    },
  ];
}
