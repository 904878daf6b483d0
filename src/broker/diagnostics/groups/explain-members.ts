/** Explains problems of members that are still in the group. */
import type { BrokerEvent, Leadership } from '../../../api/views/history.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import type { GroupMemberDescription, MemberSigns } from '../../../api/group/requests.ts';
import { TREND_WINDOW_MS } from '../../../api/group/lag-trend.ts';
import { countOf, showDuration } from '../../../base/format-units.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import { explainTakeover } from './explain-coordinator-failover.ts';
import { waitsForTransaction } from './explain-blocking-transactions.ts';
import {
  clockTime,
  memberAt,
  showPartitions,
  type Finding,
} from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupView, PartitionView } from './group-view.ts';
import { missingOf } from '../../../api/views/group-rebalance-progress.ts';

/**
 * A member that has records waiting and commits nothing for this long is reported as stuck. Clients
 * commit every 5 s or after each batch, so a healthy member rarely takes this long.
 */
const STUCK_MS = 15_000;
/**
 * A member is reported as delaying a rebalance only after this long, because a normal rebalance
 * finishes sooner.
 */
const REBALANCE_MS = 5000;
/**
 * A member is reported as silent only after this long without a heartbeat, because some clients
 * send a heartbeat only every 5 s, regardless of their settings.
 */
const SILENT_MS_MIN = 8000;

interface Present extends MemberSigns {
  readonly who: string;
  readonly reads: readonly PartitionView[];
}

export function explainMembers(
  view: GroupView,
  {
    events,
    coordinators,
  }: { readonly events: readonly BrokerEvent[]; readonly coordinators: readonly Leadership[] },
): Finding[] {
  const { group, signs, partitions } = view;
  if (signs === undefined) return [];
  const { atMs: nowMs } = signs;
  const described = new Map(group.members.map((member) => [member.memberId, member]));
  const present = signs.members.map((member): Present => {
    const reads = partitions.filter(({ memberId }) => memberId === member.memberId);
    return {
      ...member,
      reads,
      who: describeMember(member.memberId, described.get(member.memberId)),
    };
  });
  const rebalanceBeganMs = events.findLast(({ kind }) => kind === 'rebalance-began')?.atMs;
  return present.flatMap((member): Finding[] => {
    const finding =
      explainConnection(member, nowMs) ??
      explainAbsence(member, nowMs, coordinators) ??
      (group.type === 'consumer'
        ? explainSlowRevocation(member, view, nowMs)
        : explainAwaited(member, nowMs, rebalanceBeganMs)) ??
      explainStalledMember(member, nowMs);
    return finding === undefined ? [] : [{ ...finding, memberId: member.memberId }];
  });
}

function describeMember(memberId: string, member: GroupMemberDescription | undefined): string {
  return memberAt(memberId, member?.clientHost);
}

function explainConnection(member: Present, nowMs: number): Finding | undefined {
  const { connection, who, heardAtMs, sessionTimeoutMs } = member;
  if (connection === undefined) return undefined;
  const at = clockTime(connection.atMs, nowMs);
  const until = clockTime(member.expiresAtMs ?? heardAtMs + sessionTimeoutMs, nowMs);
  const wait = `Its partitions stay assigned to it until ${until}, when its session expires.`;
  if (connection.how === 'closed') {
    return {
      kind: 'process-ended',
      level: 'problem',
      atMs: connection.atMs,
      text: `${who} disconnected at ${at} without leaving the group. The client closed the connection, as happens when a process crashes, is killed, or closes while a handler still runs. ${wait}`,
      next: 'Check the logs of the process and its host for the cause (out of memory, for example), and restart it.',
    };
  }
  return {
    kind: 'network-lost',
    level: 'problem',
    atMs: connection.atMs,
    text: `${who} is not responding: its connection has been silent since ${clockTime(heardAtMs, nowMs)} but was never closed. Its network or its host is down. ${wait}`,
    next: 'Check the host and the network. The consumer rejoins automatically once it can reach a broker.',
  };
}

function explainAbsence(
  member: Present,
  nowMs: number,
  coordinators: readonly Leadership[],
): Finding | undefined {
  const { who, heardAtMs, sessionTimeoutMs } = member;
  const silentMs = nowMs - heardAtMs;
  // Report a member that has been silent for more than half of its session timeout, but not for
  // more than the full timeout. The coordinator removes dead members at the timeout. So a member
  // that is still in the group after that is not dead: it is waiting for a response that other
  // members are holding up.
  if (silentMs <= Math.max(SILENT_MS_MIN, sessionTimeoutMs / 2) || silentMs > sessionTimeoutMs) {
    return undefined;
  }
  const takeover = explainTakeover(who, coordinators, { heardAtMs, atMs: nowMs, nowMs });
  if (takeover !== undefined) return { ...takeover, atMs: heardAtMs };
  return {
    kind: 'member-silent',
    level: 'problem',
    atMs: heardAtMs,
    text: `${who} has sent no heartbeat for ${showDuration(silentMs)}, and its connection is still open. Either its handler is blocking the process (some clients, such as kafkajs, send heartbeats only between records), or its network is down. The group removes it after ${showDuration(sessionTimeoutMs)}.`,
    next: "Check what this consumer's handler is doing, and whether its host is reachable.",
  };
}

function explainAwaited(
  { isAwaited, who, rebalanceTimeoutMs }: Present,
  nowMs: number,
  beganMs: number | undefined,
): Finding | undefined {
  if (!isAwaited || beganMs === undefined || nowMs - beganMs < REBALANCE_MS) return undefined;
  const until = clockTime(beganMs + rebalanceTimeoutMs, nowMs);
  return {
    kind: 'handler-busy',
    level: 'problem',
    atMs: beganMs,
    text: `The group has been rebalancing since ${clockTime(beganMs, nowMs)} and is waiting for one member. ${who} is sending heartbeats but has not rejoined, because its handler is still busy. The other members cannot consume until it rejoins or is removed at ${until}.`,
    next: 'Check what its handler is doing. Process fewer records at once, so that members can rejoin quickly.',
  };
}

/**
 * Reports a member that is slow to release revoked partitions. With the new consumer protocol
 * (KIP-848), this blocks only those partitions.
 */
function explainSlowRevocation(
  { awaitedSinceMs: sinceMs, who, rebalanceTimeoutMs }: Present,
  { group }: GroupView,
  nowMs: number,
): Finding | undefined {
  if (sinceMs === undefined || nowMs - sinceMs < REBALANCE_MS) return undefined;
  const partitions = group.members.flatMap(({ details }) => (details ? missingOf(details) : []));
  const wanted =
    partitions.length === 0 ? '' : ` Other members are waiting for ${showPartitions(partitions)}.`;
  return {
    kind: 'keeps-partitions',
    level: 'problem',
    atMs: sinceMs,
    partitions,
    text: `${who} was asked to release partitions at ${clockTime(sinceMs, nowMs)}. It is sending heartbeats but has not released them, so its handler is probably still busy.${wanted} All other partitions are consumed as usual. The group removes the member at ${clockTime(sinceMs + rebalanceTimeoutMs, nowMs)}.`,
    next: 'Check what its handler is doing, or stop the member. Process fewer records at once, so that it can release partitions quickly.',
    command: `npx flotilla group describe ${shellOperand(group.groupId)}`,
  };
}

function explainStalledMember(member: Present, nowMs: number): Finding | undefined {
  const { who, joinedAtMs = 0, heardAtMs, reads } = member;
  const standing = reads.filter((one) => {
    if (one.lag === undefined || one.lag === 0 || waitsForTransaction(one)) return false;
    if (one.waiting !== undefined) return false;
    // Without commits there are no new samples, so the trend can be that of long ago.
    const hasMoved = one.trend === 'draining' || one.trend === 'keeping-up';
    const patienceMs = hasMoved && !isFailingOn(member, one) ? TREND_WINDOW_MS : STUCK_MS;
    return nowMs - waitingSince(one, joinedAtMs) > patienceMs;
  });
  const [first] = standing;
  if (first === undefined) return undefined;
  const sinceMs = Math.min(...standing.map((one) => waitingSince(one, joinedAtMs)));
  const lag = standing.reduce((sum, one) => sum + one.lag!, 0);
  const partitions = standing.map(showTopicPartition);
  const alive = `${who} is alive (its last heartbeat came ${showDuration(nowMs - heardAtMs)} ago)`;
  const where = `${showPartitions(partitions)}, where ${countOf(lag, 'record')} ${lag === 1 ? 'is' : 'are'} waiting`;
  const failing = standing.some((one) => isFailingOn(member, one)) ? member.retrying : undefined;
  if (!failing && reads.every(({ offset }) => offset === undefined)) {
    return {
      kind: 'never-commits',
      level: 'problem',
      atMs: sinceMs,
      partitions,
      text: `${alive}, but has never committed an offset on ${where}. It is consuming without committing, or its handler is still busy with the first records.`,
      next: 'Enable auto-commit (autoCommit, enable.auto.commit) or call commitOffsets. Otherwise, it will reprocess or skip these records after a restart.',
    };
  }
  const stuck = failing ?? { ...first, offset: first.offset ?? first.start ?? 0 };
  const record = `offset ${stuck.offset} of ${showTopicPartition(stuck)}`;
  const why = failing
    ? `Its handler has failed ${countOf(failing.failures, 'time')} on ${record}, which it retries in place.`
    : `Its handler is probably still busy with ${record}, or keeps failing on it.`;
  return {
    kind: 'handler-busy',
    level: 'problem',
    ...(!failing && nowMs - sinceMs <= TREND_WINDOW_MS && { mayBeSlow: true }),
    atMs: sinceMs,
    partitions,
    text: `${alive}, but has committed nothing for ${showDuration(nowMs - sinceMs)} on ${where}. ${why}`,
    next: failing
      ? "Find the error in this consumer's log. Fix its cause, or make the handler skip the record. With a concurrency above 1, only the record's key waits."
      : "Check this consumer's log, and the record that it is stuck on.",
    command: `npx flotilla consume ${shellOperand(stuck.topic, `-p ${stuck.partition} -o ${stuck.offset} -n 1`)}`,
  };
}

/** Ignores a report about a record that has been committed since. */
function isFailingOn(
  { retrying }: Present,
  { topic, partition, offset = 0 }: PartitionView,
): boolean {
  return topic === retrying?.topic && partition === retrying.partition && offset <= retrying.offset;
}

/**
 * Returns the time at which the member stopped making progress even though records were available.
 */
function waitingSince(
  { committedAtMs = 0, unreadSinceMs = 0 }: PartitionView,
  joinedAtMs: number,
): number {
  return Math.max(committedAtMs, unreadSinceMs, joinedAtMs);
}
