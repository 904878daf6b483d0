/**
 * Lists the dead letters of a group that are not settled yet. A dead-letter topic is append-only,
 * and several groups may share it. Retrying or deleting a dead letter settles it by appending a
 * receipt (receipt-writer.ts).
 */
import { SETTLED_HEADER } from '../../api/share/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import {
  hasLetterHeaders,
  letterIn,
  longIdOf,
  textOf,
  wholeNumber,
  type DeadLetter,
  type GroupType,
} from './formats.ts';
import {
  partitionCountOf,
  recordsOf,
  type Reader,
  type ScanOptions,
} from './scan-partition-records.ts';

export interface DeadLetterQueue extends Pick<ScanOptions, 'decompress'> {
  /** Undefined selects the dead letters of all groups of that type. */
  readonly groupId: string | undefined;
  readonly groupType: GroupType;
  /** The dead-letter topic. */
  readonly topic: string;
  /** The partitions of `topic` that a list leaves out, because they have no leader. */
  readonly skipped?: readonly TopicPartition[];
  /** Makes a share group's retry append to the source topic, where all other groups read it too. */
  readonly appendsToSource?: boolean;
  /**
   * Lets `appendsToSource` use the copy in the dead letter if the original record is deleted or
   * not readable. This is a risk, because anyone who can write to `topic` can forge that copy.
   */
  readonly trustsCopies?: boolean;
  /** Supplies the timestamps of written records. Default: `Date.now`. */
  readonly now?: () => number;
}

const decoder = new TextDecoder();

/**
 * Returns the dead letters by partition, oldest first. `lastOffsets` limits the scan to that many
 * offsets at the end of each partition.
 */
export async function listDeadLetters(
  broker: Reader,
  queue: DeadLetterQueue,
  lastOffsets?: number,
): Promise<DeadLetter[]> {
  const { groupId, groupType, topic } = queue;
  const found: DeadLetter[][] = [];
  const count = await partitionCountOf(broker, topic);
  for (let partition = 0; partition < count; partition += 1) {
    if (queue.skipped?.some((one) => one.partition === partition)) continue;
    const open = await unsettledIn(broker, queue, { topic, partition }, lastOffsets);
    const own = open.filter((letter) => groupId === undefined || letter.groupId === groupId);
    found.push(withoutRepeats(own, groupType));
  }
  const taken = new Set<string>();
  return found.flat().map((letter) => {
    const name = JSON.stringify([letter.groupId, letter.id]);
    if (taken.has(name)) return { ...letter, id: longIdOf(letter) };
    taken.add(name);
    return letter;
  });
}

async function unsettledIn(
  broker: Reader,
  { groupType, decompress }: DeadLetterQueue,
  tp: TopicPartition,
  lastOffsets: number | undefined,
): Promise<DeadLetter[]> {
  const open = new Map<number, DeadLetter>();
  const sinceTombstone = new Map<string, DeadLetter[]>();
  const scan = { decompress, from: lastOffsets && -lastOffsets };
  for await (const record of recordsOf(broker, tp, scan)) {
    const letter = letterIn(groupType, record, tp);
    if (letter !== undefined) {
      open.set(record.offset, letter);
      if (groupType === 'share') continue;
      const key = decoder.decode(record.key!);
      if (!sinceTombstone.has(key)) sinceTombstone.set(key, []);
      sinceTombstone.get(key)!.push(letter);
    }
    // A dead letter is never a receipt. Otherwise, a producer could forge one by putting the
    // receipt header on a record that then fails.
    if (hasLetterHeaders(record)) continue;
    const settled = textOf(record, SETTLED_HEADER);
    if (settled !== undefined) {
      for (const offset of settled.split(',')) open.delete(wholeNumber(offset) ?? -1);
    } else if (record.key !== null && record.value === null) {
      // Older tools write a plain tombstone. They saw only the latest dead letter with that key.
      const id = decoder.decode(record.key);
      const same = sinceTombstone.get(id) ?? [];
      for (const one of same) {
        if (identityOf(one) === identityOf(same.at(-1)!)) open.delete(one.place.offset);
      }
      sinceTombstone.delete(id);
    }
  }
  return [...open.values()];
}

/**
 * Merges the copies of each dead letter. The last copy stands for those of a consumer group,
 * because compaction may remove the earlier ones.
 */
function withoutRepeats(all: readonly DeadLetter[], groupType: GroupType): DeadLetter[] {
  const copies = new Map<string, DeadLetter[]>();
  for (const letter of all) {
    const identity = identityOf(letter);
    if (!copies.has(identity)) copies.set(identity, []);
    copies.get(identity)!.push(letter);
  }
  return [...copies.values()].map((same) => {
    const letter = groupType === 'share' ? same.shift()! : same.pop()!;
    return { ...letter, repeats: same.map(({ place }) => place.offset) };
  });
}

/** The id is not enough, because a recreated topic uses the same offsets for other records. */
function identityOf({ groupId, id, fingerprint }: DeadLetter): string {
  return JSON.stringify([groupId, id, fingerprint]);
}
