/** Explains problems with the partitions that a group reads, and with its offsets. */
import type { MovingPartition } from '../../../api/views/reassignments.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import { countOf } from '../../../base/format-units.ts';
import type { Quota } from '../../../model/quotas.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import {
  clockTime,
  showPartitions,
  type Finding,
} from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupView, PartitionView } from './group-view.ts';

const WITHOUT_LEADER: ReadonlySet<string | undefined> = new Set([
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'NETWORK_EXCEPTION',
]);

export interface ExplainContext {
  /** `undo` is the command that restores a deleted one. */
  readonly unknownTopics: readonly { readonly name: string; readonly undo?: string | undefined }[];
  readonly moves: readonly MovingPartition[];
  readonly quotas: readonly Quota[];
}

export function explainPartitions(
  { group, partitions }: GroupView,
  { unknownTopics, moves }: ExplainContext,
  nowMs: number,
): Finding[] {
  const findings: (Finding | undefined)[] = [
    leaderless(partitions),
    ...partitions.map((one) => misplaced(group.groupId, one, nowMs)).slice(0, MISPLACED_MAX),
    ...unknownTopics.map(unknownTopic),
    moving(partitions, moves),
  ];
  return findings.filter((one) => one !== undefined);
}

function unknownTopic({ name, undo }: ExplainContext['unknownTopics'][number]): Finding {
  const finding = { kind: 'unknown-topic', level: 'problem' } as const;
  if (undo !== undefined) {
    const text = `A member subscribes to topic ${name}, which was deleted.`;
    return { ...finding, text, next: 'Restore the topic, or stop the consumer.', command: undo };
  }
  return {
    ...finding,
    text: `A member subscribes to topic ${name}, which does not exist.`,
    next: 'Correct the name in the consumer, or create the topic.',
    command: `npx flotilla topic create ${shellOperand(name)}`,
  };
}

/**
 * The maximum number of out-of-range offsets to report. These findings are nearly identical, so a
 * few are enough.
 */
const MISPLACED_MAX = 5;

function leaderless(partitions: readonly PartitionView[]): Finding | undefined {
  const names = partitions.filter(({ fault }) => WITHOUT_LEADER.has(fault)).map(showTopicPartition);
  if (names.length === 0) return undefined;
  return {
    kind: 'no-leader',
    level: 'problem',
    partitions: names,
    text: `${showPartitions(names)} ${names.length === 1 ? 'has' : 'have'} no reachable leader and cannot be read.`,
    next: 'Start the brokers that are down.',
    command: 'npx flotilla cluster health',
  };
}

/** Reports a committed offset that is before the log start or beyond the log end. */
function misplaced(groupId: string, one: PartitionView, nowMs: number): Finding | undefined {
  const { topic, partition, offset, start, end, committedAtMs } = one;
  if (offset === undefined || start === undefined || end === undefined) return undefined;
  // Report nothing for a share group (only its partitions have `delivery`). A share group continues
  // with the records that remain in the log, so no offset reset policy applies.
  if (one.delivery !== undefined) return undefined;
  const name = showTopicPartition(one);
  const at = committedAtMs === undefined ? '' : ` at ${clockTime(committedAtMs, nowMs)}`;
  const seek = `npx flotilla group seek ${shellOperand(groupId, `-t ${topic} -p ${partition} --to start`)}`;
  // A committed offset of 0 is harmless, even if the log starts later. The coordinator returns the
  // log start offset to the consumer in that case.
  if (offset > 0 && offset < start) {
    return {
      kind: 'offset-deleted',
      level: 'problem',
      partitions: [name],
      text: `The group committed offset ${offset} of ${name}${at}, but the log now starts at ${start}: retention removed ${countOf(start - offset, 'record')} that the group had not read. Depending on its reset policy (auto.offset.reset, fromBeginning), a consumer resumes at the earliest record, skips to the end, or fails.`,
      next: `Stop the consumers and set the offset explicitly. This command previews the change. Raise retention.ms of ${topic} if its consumers can be down for that long.`,
      command: seek,
    };
  }
  if (offset <= end) return undefined;
  return {
    kind: 'offset-beyond-end',
    level: 'problem',
    partitions: [name],
    text: `The group committed offset ${offset} of ${name}${at}, but the log ends at ${end}: it no longer contains the records that the group read.`,
    next: 'Stop the consumers and set the offset explicitly. This command previews the change.',
    command: seek,
  };
}

function moving(
  partitions: readonly PartitionView[],
  moves: readonly MovingPartition[],
): Finding | undefined {
  const moved = new Set(moves.map(showTopicPartition));
  const names = partitions.map(showTopicPartition).filter((name) => moved.has(name));
  if (names.length === 0) return undefined;
  return {
    kind: 'partitions-move',
    level: 'notice',
    partitions: names,
    text: `${showPartitions(names)} ${names.length === 1 ? 'is' : 'are'} moving to other brokers. Consumers keep reading, but may be slower.`,
  };
}

/** Reports a quota that may be the reason why the group is falling behind. */
export function explainQuota(
  { group }: GroupView,
  { quotas }: Pick<ExplainContext, 'quotas'>,
): Finding | undefined {
  const clients = new Set(group.members.map(({ clientId }) => clientId));
  const quota = quotas.find(({ clientId, limits }) => {
    const applies = clientId === null || (clientId !== undefined && clients.has(clientId));
    return applies && limits.consumer_byte_rate !== undefined;
  });
  const rate = quota?.limits.consumer_byte_rate;
  if (quota === undefined || rate === undefined) return undefined;
  const who = quota.clientId === null ? 'each client' : `client ${quota.clientId}`;
  return {
    kind: 'quota',
    level: 'notice',
    text: `A quota limits ${who} to ${countOf(rate, 'byte')} per second from each broker, which may be why the group is falling behind.`,
    next: 'Raise the quota if the group needs more.',
    command: 'npx flotilla quota list',
  };
}
