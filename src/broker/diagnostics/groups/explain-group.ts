/**
 * Explains why a group is not consuming, or reports that it is healthy. It works only from the
 * given facts and sends no requests, so every case can be tested. Findings are ordered by
 * usefulness: current problems first, then notices.
 */
import { shellOperand } from '../../../base/shell-quoting.ts';
import { countOf, showDuration } from '../../../base/format-units.ts';
import { retryDelayOf } from '../../../model/retry-topic.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import { explainLosses, lossesOf, type Loss } from './explain-removed-members.ts';
import { explainMembers } from './explain-members.ts';
import { explainPartitions, explainQuota } from './explain-partitions.ts';
import { explainQueue, healthyQueue } from './explain-share-group.ts';
import { explainTransactions } from './explain-blocking-transactions.ts';
import { areOthersBehind, explainWaitingKeys } from './explain-waiting-keys.ts';
import {
  clockTime,
  showPartitions,
  type Finding,
} from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupFacts } from './group-diagnosis-input.ts';
import type { GroupView, PartitionView } from './group-view.ts';

const RANK: Readonly<Record<Finding['level'], number>> = { problem: 0, notice: 1, fine: 2 };
const RECENT_MS = 600_000;
/** A group that has not committed for this long counts as idle. */
const IDLE_MS = 60_000;
const REBALANCES_MAX = 15;
const REPEATED_LOSSES = 3;

export function explainGroup(facts: GroupFacts): Finding[] {
  const { view } = facts;
  const isQueue = view.group.type === 'share';
  const findings = isQueue ? explainQueue(facts) : explainConsumers(facts);
  const sorted = findings.toSorted((a, b) => RANK[a.level] - RANK[b.level]);
  // A growing lag has the level 'notice' rather than 'problem', but a group whose lag is growing
  // must not be reported as healthy either.
  if (sorted.some(({ level, kind }) => level === 'problem' || kind === 'falls-behind'))
    return sorted;
  return [...sorted, isQueue ? healthyQueue(view) : healthyGroup(facts)];
}

function explainConsumers(facts: GroupFacts): Finding[] {
  const { nowMs, view, events } = facts;
  const hasMembers = view.group.members.length > 0;
  const losses = lossesOf(events);
  const lost = explainLosses(losses, {
    nowMs,
    hasMembers,
    isMissed: !hasMembers && lagOf(view) > 0,
    wasAllReadAt: (ms) => wasAllReadAt(view, ms),
    coordinators: facts.coordinators,
  });
  const findings = [
    ...explainPartitions(view, facts, nowMs),
    ...explainTransactions(view, facts, nowMs),
    ...expired(facts),
    ...explainMembers(view, facts),
    ...repeatedLosses(losses, facts),
    ...lost,
    ...frequentRebalances(facts),
    ...idleMembers(view),
    ...unassigned(view),
    ...unreadRetries(view),
    ...waitingRetries(facts),
    ...growingLag(facts),
  ];
  if (!hasMembers && !lost.some(({ level }) => level === 'problem')) findings.push(noMembers(view));
  return [...findings, ...explainWaitingKeys(facts)];
}

function lagOf({ partitions }: Pick<GroupView, 'partitions'>): number {
  return partitions.reduce((sum, { lag = 0 }) => sum + lag, 0);
}

/**
 * A safety margin for deciding whether a member had processed all records when it stopped sending
 * heartbeats.
 *
 * Suppose that its last heartbeat was at 12:00:00. The member might still have received a record
 * from 12:00:05 and become stuck on it. So the member counts as caught up only if the oldest
 * unprocessed record is from after 12:00:10.
 */
const IN_FLIGHT_MS = 10_000;

function wasAllReadAt({ partitions }: GroupView, ms: number): boolean {
  if (partitions.length === 0) return false;
  return partitions.every(({ lag, heldAt, unreadSinceMs, committedAtMs = 0 }) => {
    // If there was a commit after `ms`, other members have consumed the partition since then. The
    // current lag then says nothing about the lag at `ms`.
    if (committedAtMs > ms) return false;
    if (lag === 0 || heldAt !== undefined) return true;
    return unreadSinceMs !== undefined && unreadSinceMs > ms + IN_FLIGHT_MS;
  });
}

function expired({ events, view, nowMs }: GroupFacts): Finding[] {
  const last = events.findLast(({ kind }) => kind === 'offsets-expired');
  const isRepaired = view.partitions.some(
    ({ committedAtMs = 0 }) => committedAtMs > (last?.atMs ?? 0),
  );
  if (last === undefined || isRepaired) return [];
  return [
    {
      kind: 'offsets-expired',
      level: 'problem',
      atMs: last.atMs,
      text: `${countOf(last.offsets ?? 0, 'committed offset')} of the group expired at ${clockTime(last.atMs, nowMs)}, because it had no members for offsets.retention.minutes, or was idle when a limit was reached. Its next consumer starts wherever its reset policy says (auto.offset.reset, fromBeginning).`,
      next: 'Set the offsets explicitly. This command previews the change.',
      command: `npx flotilla group seek ${shellOperand(view.group.groupId, '-t TOPIC --to start')}`,
    },
  ];
}

/**
 * Reports a group that has lost members several times recently. The problem is easy to overlook,
 * because each client simply rejoins.
 */
function repeatedLosses(losses: readonly Loss[], { nowMs, view }: GroupFacts): Finding[] {
  const recent = losses.filter(({ removed }) => {
    return removed.loss !== 'left' && nowMs - removed.atMs < RECENT_MS;
  });
  const [latest] = recent;
  if (latest === undefined || recent.length < REPEATED_LOSSES) return [];
  const moved = view.group.type === 'consumer' ? 'their partitions' : 'all partitions';
  return [
    {
      kind: 'lost-again',
      level: 'problem',
      atMs: latest.removed.atMs,
      text: `The group lost members ${recent.length} times in the last ${showDuration(nowMs - recent.at(-1)!.removed.atMs)}, most recently at ${clockTime(latest.removed.atMs, nowMs)}. Each time it reassigns ${moved}, and records are processed again.`,
      next: "See the reasons below and in the group's history.",
      command: historyOf(view),
    },
  ];
}

function frequentRebalances({ events, nowMs, view }: GroupFacts): Finding[] {
  const recent = events.filter(
    ({ kind, atMs }) => kind === 'rebalance-began' && nowMs - atMs < RECENT_MS,
  );
  if (recent.length < REBALANCES_MAX) return [];
  // Frequent rebalances are harmless with the new consumer protocol (KIP-848), because consumption
  // continues during a rebalance. They are normal during a rolling restart of a large group, for
  // example.
  const isHarmless = view.group.type === 'consumer';
  const effect = isHarmless
    ? 'which pauses only the partitions that move'
    : 'which leaves little time for consuming';
  return [
    {
      kind: 'many-rebalances',
      level: isHarmless ? 'notice' : 'problem',
      atMs: recent.at(-1)!.atMs,
      text: `The group has rebalanced ${recent.length} times in ${showDuration(nowMs - recent[0]!.atMs)}, ${effect}. The last reason: ${recent.at(-1)!.reason}.`,
      next: 'Check which members are joining and leaving.',
      command: historyOf(view),
    },
  ];
}

function historyOf({ group }: GroupView): string {
  return `npx flotilla group history ${shellOperand(group.groupId)}`;
}

function idleMembers({ group, partitions }: GroupView): Finding[] {
  if (group.state !== 'Stable') return [];
  const readers = new Set(partitions.flatMap(({ memberId }) => memberId ?? []));
  const idle = group.members.length - readers.size;
  if (idle <= 0) return [];
  if (readers.size === 0 && group.protocolType === 'consumer' && !group.hasHiddenTopics) {
    return [
      {
        kind: 'no-partitions',
        level: 'problem',
        text: `Group ${group.groupId} is not consuming: it has ${countOf(idle, 'member')}, but no partitions.`,
        next: 'If a topic was created after they joined, restart the consumers, or wait for their next metadata refresh.',
      },
    ];
  }
  const read = partitions.filter(({ memberId }) => memberId !== undefined).length;
  return [
    {
      kind: 'spare-members',
      level: 'notice',
      text: `${idle} of ${countOf(group.members.length, 'member')} ${idle === 1 ? 'has' : 'have'} no partitions: the group reads ${countOf(read, 'partition')}, and each is assigned to one member.`,
      next: 'This is fine for standby members. To spread the work further, add partitions.',
    },
  ];
}

/** Reports the partitions of subscribed topics that were added after the last assignment. */
function unassigned({ group, signs, partitions }: GroupView): Finding[] {
  if (group.state !== 'Stable' || !partitions.some(({ memberId }) => memberId)) return [];
  const subscribed = new Set(signs?.members.flatMap(({ topics }) => topics));
  const unread = partitions.filter(({ topic, memberId }) => !memberId && subscribed.has(topic));
  if (unread.length === 0) return [];
  const names = unread.map(showTopicPartition);
  return [
    {
      kind: 'unassigned-partitions',
      level: lagOf({ partitions: unread }) > 0 ? 'problem' : 'notice',
      partitions: names,
      text: `No member reads ${showPartitions(names)}, although the group subscribes to ${names.length === 1 ? 'its topic' : 'their topics'}.`,
      next: "If the partitions are new, restart a consumer, or wait until the group's leader refreshes its metadata. Kafka's clients do that every five minutes.",
    },
  ];
}

function waitingRetries({ view, nowMs }: GroupFacts): Finding[] {
  const waiting = view.partitions.filter(({ retries }) => retries !== undefined);
  if (waiting.length === 0) return [];
  const count = waiting.reduce((sum, { retries }) => sum + retries!.count, 0);
  const due = clockTime(Math.min(...waiting.map(({ retries }) => retries!.dueMs)), nowMs);
  const what = count === 1 ? `waits for a retry until` : `wait for a retry, the first until`;
  return [
    {
      kind: 'waiting-retries',
      level: 'notice',
      partitions: waiting.map(showTopicPartition),
      text: `${countOf(count, 'record')} ${what} ${due}.`,
    },
  ];
}

/** True for a retry topic of the group, if the group has members and none subscribes to it. */
function isUnreadRetry({ group, signs }: GroupView, { topic }: PartitionView): boolean {
  if (retryDelayOf(group.groupId, topic) === undefined || !signs?.members.length) return false;
  return !signs.members.some(({ topics }) => topics.includes(topic));
}

function unreadRetries(view: GroupView): Finding[] {
  const unread = view.partitions.filter((one) => Boolean(one.lag) && isUnreadRetry(view, one));
  if (unread.length === 0) return [];
  const lag = lagOf({ partitions: unread });
  const names = unread.map(showTopicPartition);
  return [
    {
      kind: 'unread-retries',
      level: 'problem',
      partitions: names,
      text: `${countOf(lag, 'record')} ${lag === 1 ? 'is' : 'are'} waiting for a retry in ${showPartitions(names)}, which no member subscribes to.`,
      next: "Run a consumer of the records' own topic in this group, with deadLetters or retryLater, and allow it to read the retry topics.",
    },
  ];
}

/** Reports a group that is consuming, but not fast enough. */
function growingLag(facts: GroupFacts): Finding[] {
  const growing = facts.view.partitions.filter((one) => {
    if (one.waiting !== undefined && !areOthersBehind(one, facts)) return false;
    return one.trend === 'growing' && one.heldAt === undefined && !isUnreadRetry(facts.view, one);
  });
  if (growing.length === 0) return [];
  const lag = lagOf({ partitions: growing });
  const names = growing.map(showTopicPartition);
  const quota = explainQuota(facts.view, facts);
  return [
    {
      kind: 'falls-behind',
      level: 'notice',
      partitions: names,
      text: `Lag is growing on ${showPartitions(names)}: ${countOf(lag, 'record')} ${lag === 1 ? 'is' : 'are'} waiting.`,
      next: 'If the members are healthy, add more (up to one per partition), or make the handler faster.',
    },
    ...(quota === undefined ? [] : [quota]),
  ];
}

function hasRetries({ partitions }: GroupView): boolean {
  return partitions.some(({ retries }) => retries !== undefined);
}

function noMembers(view: GroupView): Finding {
  const { group } = view;
  const lag = lagOf(view);
  const waiting =
    lag === 0
      ? `and no records are ${hasRetries(view) ? 'due' : 'waiting'}`
      : `and ${countOf(lag, 'record')} ${lag === 1 ? 'is' : 'are'} waiting`;
  return {
    kind: 'nobody-reads',
    level: lag === 0 ? 'notice' : 'problem',
    text: `Group ${group.groupId} is not consuming: it has no members, ${waiting}.`,
    next: `Start its consumers. A consumer belongs to the group if its groupId (group.id) is ${group.groupId}.`,
  };
}

function healthyGroup({ view, nowMs }: GroupFacts): Finding {
  const { group, partitions } = view;
  const members = countOf(group.members.length, 'member');
  if (group.state !== 'Stable' && group.members.length > 0) {
    return {
      kind: 'rebalancing',
      level: 'fine',
      text: `The group is assigning its partitions to ${members}.`,
    };
  }
  const lag = lagOf(view);
  const read = countOf(partitions.length, 'partition');
  if (lag === 0) {
    return {
      kind: 'all-read',
      level: 'fine',
      text: `${hasRetries(view) ? 'Apart from its retries, the' : 'The'} group is caught up on ${read}${group.members.length === 0 ? '' : `, with ${members}`}.${activityOf(view, nowMs)}`,
    };
  }
  return {
    kind: 'reading',
    level: 'fine',
    text: `The group is reading ${read} with ${members}, and its lag is ${countOf(lag, 'record')}.`,
  };
}

/** A lag of 0 does not tell an idle group from one that keeps up, but its commits do. */
function activityOf({ group, signs, partitions }: GroupView, nowMs: number): string {
  if (signs === undefined || group.members.length === 0) return '';
  const lastMs = partitions.reduce(
    (latest, { committedAtMs = -Infinity }) => Math.max(latest, committedAtMs),
    -Infinity,
  );
  return nowMs - lastMs < IDLE_MS
    ? ` It last committed offsets at ${clockTime(lastMs, nowMs)}.`
    : ' Its consumers are idle because there are no new records.';
}
