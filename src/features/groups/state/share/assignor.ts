/**
 * The `simple` assignor for share groups. It spreads partitions as evenly as possible. Every
 * partition gets at least one member, and every member gets at least one partition of each topic
 * that it subscribes to.
 *
 * The assignor is not sticky, because moving a partition in a share group does not pause any
 * member. There is therefore no need to store assignments.
 */
import { uuid } from '../../../../model/ids.ts';
import type { TopicShare } from '../../../../api/share/requests.ts';
import type { StoredMember, StoredTopic } from './records.ts';

/** `members` is keyed by member id and `topics` by topic id. The result is deterministic. */
export function assignShares(
  members: ReadonlyMap<string, StoredMember>,
  topics: ReadonlyMap<string, StoredTopic>,
): ReadonlyMap<string, readonly TopicShare[]> {
  const shares = new Map<string, TopicShare[]>();
  const readers = new Map<string, string[]>();
  for (const [memberId, member] of members) {
    shares.set(memberId, []);
    for (const topic of member.topics) {
      if (!readers.has(topic)) readers.set(topic, []);
      readers.get(topic)!.push(memberId);
    }
  }
  // Rotate the members from one topic to the next. Otherwise, the first member would get partition
  // 0 of every topic.
  let shift = 0;
  for (const [id, { name, partitionCount }] of topics) {
    const give = (memberId: string, partitions: readonly number[]): void =>
      void shares.get(memberId)!.push({ topic: name, topicId: uuid(id), partitions });
    const all = Array.from({ length: partitionCount }, (_, partition) => partition);
    const sharing: string[] = [];
    for (const memberId of readers.get(name) ?? []) {
      if (members.get(memberId)!.takesAll) give(memberId, all);
      else sharing.push(memberId);
    }
    const { length } = sharing;
    for (let at = 0; at < length; at += 1) {
      const partitions = [at % partitionCount];
      for (let next = at + length; next < partitionCount; next += length) partitions.push(next);
      give(sharing[(at + shift) % length]!, partitions);
    }
    shift += partitionCount;
  }
  return shares;
}
