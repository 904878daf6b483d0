/** Explains problems with records that a share group has delivered but not finished. */
import { shellOperand } from '../../../base/shell-quoting.ts';
import { countOf, showCount, showDuration } from '../../../base/format-units.ts';
import { createDeadLetterTopic } from '../../../model/dead-letter-topic.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type { UnfinishedRecords, Obstacle } from '../../../api/share/requests.ts';
import {
  memberAt,
  showPartitions,
  type Finding,
} from '../../../api/views/group-diagnostic-finding.ts';
import type { GroupView, PartitionView } from './group-view.ts';
import { recordsIn, undeliveredOf } from './describe-share-group.ts';
import { problemOf } from '../../../model/problem.ts';

type Range = UnfinishedRecords & TopicPartition;

/**
 * The diagnosis reports a member that has held a record's lock for this long. The value is half of
 * the default lock duration for Kafka clients.
 */
const HELD_LONG_MS = 15_000;
/**
 * A record is reported only after this many failures. A single failure is normal, and is handled by
 * a retry.
 */
const FAILURES_MIN = 2;
/**
 * The maximum number of members to report for holding records too long. These findings are nearly
 * identical, so a few are enough.
 */
const HOLDERS_MAX = 5;

export function explainRecords(view: GroupView): Finding[] {
  const ranges = view.partitions.flatMap(rangesOf);
  const failing = ranges.filter(
    (one) => one.state !== 'archiving' && failuresOf(one) >= FAILURES_MIN,
  );
  return [
    ...blockedLetters(view),
    ...otherBlocker(view),
    ...locksTaken(view),
    ...failures(view, failing),
    ...longHolders(view, ranges),
    ...noDeadLetters(view, failing.length > 0),
  ];
}

function rangesOf({ topic, partition, delivery }: PartitionView): Range[] {
  return delivery?.records.map((range) => ({ ...range, topic, partition })) ?? [];
}

function failuresOf({ state, attempts }: UnfinishedRecords): number {
  return state === 'acquired' ? attempts - 1 : attempts;
}

function heldUpBy({ partitions }: GroupView, kind: Obstacle['obstacleKind']): PartitionView[] {
  return partitions.filter(({ delivery }) => delivery?.obstacleKind === kind);
}

function blockedLetters(view: GroupView): Finding[] {
  const blocked = heldUpBy(view, 'dead-letters');
  if (blocked.length === 0) return [];
  const partitions = blocked.map(showTopicPartition);
  const waiting = recordsIn(blocked.flatMap(rangesOf).filter(({ state }) => state === 'archiving'));
  const { obstacle, obstacleNext } = blocked[0]!.delivery!;
  const { text: why, next: command } = problemOf({ message: obstacle, next: obstacleNext });
  return [
    {
      kind: 'dead-letters-blocked',
      level: 'problem',
      partitions,
      text: `${sentence(why)} ${countOf(waiting, 'record')} of ${showPartitions(partitions)} ${waiting === 1 ? 'is' : 'are'} waiting to be written there. Nothing is lost, but each holds a lock, and a partition stalls when all its locks are in use.`,
      next: 'Fix the dead-letter topic. The brokers retry every few seconds.',
      command: command ?? configOf(view),
    },
  ];
}

function otherBlocker({ partitions: all }: GroupView): Finding[] {
  const held = all.filter(
    ({ delivery, fault }) => fault === undefined && delivery?.obstacleKind === 'coordinator',
  );
  if (held.length === 0) return [];
  const partitions = held.map(showTopicPartition);
  return [
    {
      kind: 'delivery-blocked',
      level: 'problem',
      partitions,
      text: `Delivery is blocked on ${showPartitions(partitions)}: ${sentence(held[0]!.delivery!.obstacle!)}`,
      next: 'Check the brokers.',
      command: 'npx flotilla cluster health',
    },
  ];
}

/**
 * Reports partitions that have reached their limit on record locks. This is not always a problem.
 * If busy members keep acquiring records and finishing them quickly, the limit only caps their
 * throughput.
 */
function locksTaken(view: GroupView): Finding[] {
  const full = heldUpBy(view, 'record-locks');
  if (full.length === 0) return [];
  const partitions = full.map(showTopicPartition);
  const ranges = full.flatMap(rangesOf);
  const delayed = recordsIn(ranges.filter(({ state }) => state === 'delayed'));
  const held = recordsIn(ranges.filter(({ heldMs = 0 }) => heldMs >= HELD_LONG_MS));
  const behind = full.reduce(
    (sum, { lag = 0, delivery }) => sum + undeliveredOf(lag, delivery!),
    0,
  );
  const locks = view.rules?.locksMax ?? full[0]!.delivery!.unfinished;
  const causes = [
    delayed > 0
      ? ` At least ${countOf(delayed, 'record')} ${delayed === 1 ? 'is' : 'are'} waiting for a retry; beyond 10,000, such records use locks too.`
      : '',
    held > 0 ? ` Long-held records use at least ${held}.` : '',
  ].join('');
  return [
    {
      kind: 'locks-taken',
      partitions,
      level: behind > 0 && causes !== '' ? 'problem' : 'notice',
      text: `All locks of ${showPartitions(partitions)} are in use (${showCount(locks)} per partition), and ${countOf(behind, 'new record')} cannot be delivered.${causes}`,
      next: 'Find out why records fail or take so long. If that is expected, allow more locks.',
      command: configOf(view, `--set share.partition.max.record.locks=${2 * locks}`),
    },
  ];
}

function failures({ rules }: GroupView, failing: readonly Range[]): Finding[] {
  const [worst] = failing.toSorted((a, b) => failuresOf(b) - failuresOf(a));
  if (worst === undefined) return [];
  const count = recordsIn(failing);
  const partitions = [...new Set(failing.map(showTopicPartition))];
  const why = worst.reason === undefined ? '.' : `, most recently with: ${sentence(worst.reason)}`;
  const end =
    rules?.deadLetterTopic === undefined ? 'is dropped' : `goes to ${rules.deadLetterTopic}`;
  const outcome =
    rules === undefined ? '' : ` After ${rules.attemptsMax} attempts, a record ${end}.`;
  return [
    {
      kind: 'records-fail',
      // Report a single failing record as a notice rather than a problem if the group has a
      // dead-letter topic, which exists to handle the occasional bad record.
      level: count === 1 && rules?.deadLetterTopic !== undefined ? 'notice' : 'problem',
      partitions,
      text: `${countOf(count, 'record')} of ${showPartitions(partitions)} ${count === 1 ? 'keeps' : 'keep'} failing. Offset ${worst.firstOffset} of ${showTopicPartition(worst)} has failed ${failuresOf(worst)} times${why}${outcome}`,
      next: "Check the workers' logs and the record.",
      command: consumeCommand(worst),
    },
  ];
}

/**
 * Reports members that have held records for a long time. A job may simply be slow, but one that
 * has used half of its lock duration, or has renewed the lock, is more likely to be stuck.
 */
function longHolders({ group }: GroupView, ranges: readonly Range[]): Finding[] {
  const long = ranges.filter(({ heldMs = 0 }) => heldMs >= HELD_LONG_MS);
  const byMember = new Map<string, Range[]>();
  for (const range of long.toSorted((a, b) => b.heldMs! - a.heldMs!)) {
    const held = byMember.get(range.memberId!) ?? [];
    byMember.set(range.memberId!, held);
    held.push(range);
  }
  return [...byMember].slice(0, HOLDERS_MAX).map(([memberId, held]): Finding => {
    const oldest = held[0]!;
    const { heldMs = 0, leftMs = 0 } = oldest;
    const host = group.members.find((one) => one.memberId === memberId)?.clientHost;
    const others = recordsIn(held) - 1;
    const more =
      others === 0 ? '' : `, and has also held ${countOf(others, 'more record')} for a long time`;
    return {
      kind: 'records-held',
      level: heldMs >= leftMs ? 'problem' : 'notice',
      memberId,
      text: `${memberAt(memberId, host)} has held offset ${oldest.firstOffset} of ${showTopicPartition(oldest)} for ${showDuration(heldMs)}${more}. The lock expires in ${showDuration(leftMs)} unless the member renews it, and the attempt then counts as failed.`,
      next: 'Check what its handler is doing. If you stop the member, its records are redelivered to others.',
      command: consumeCommand(oldest),
    };
  });
}

function noDeadLetters(view: GroupView, isAtRisk: boolean): Finding[] {
  const { rules, group } = view;
  if (rules === undefined || rules.deadLetterTopic !== undefined) return [];
  const topic = `dlq.${group.groupId.replaceAll(/[^\w.-]/g, '_')}`.slice(0, 249);
  const use = configOf(
    view,
    `--set errors.deadletterqueue.topic.name=${topic} --set errors.deadletterqueue.copy.record.enable=true`,
  );
  return [
    {
      kind: 'no-dead-letters',
      level: isAtRisk ? 'problem' : 'notice',
      text: `The group has no dead-letter topic. It drops any record that is rejected or fails ${rules.attemptsMax} times. Only the broker's log shows which records were dropped (share-record-dropped).`,
      next: 'Create a dead-letter topic for it.',
      command: `${createDeadLetterTopic(topic)} && ${use}`,
    },
  ];
}

function configOf({ group }: GroupView, options?: string): string {
  return `npx flotilla group config ${shellOperand(group.groupId, options)}`;
}

function consumeCommand({ topic, partition, firstOffset }: Range): string {
  return `npx flotilla consume ${shellOperand(topic, `-p ${partition} -o ${firstOffset} -n 1`)}`;
}

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
