/** Replays the archive of the internal schedule topic, and schedules its pending records again. */
import { scheduleRecords } from '../../broker/admin-operations/scheduled-records.ts';
import {
  decodeClaim,
  decodeStored,
  idOfPending,
  isClaimKey,
  messageOf,
  partitionOfClaim,
  topicIdOf,
  type Claim,
  type Stored,
} from '../../features/scheduling/records.ts';
import { COUNT_MAX } from '../../features/scheduling/validate-schedule-requests.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { SCHEDULE_TOPIC } from '../../model/topic-partition.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { producerEpochAt, producerIdAt } from '../../record/batch-header.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import type { DamageReport } from './damage-report.ts';
import { orDamage, PartitionReader } from './partition-reader.ts';
import type { ArchivedTopic, RestoredTopic, RestoreJob } from './restore-context.ts';

interface Pending {
  readonly topic: RestoredTopic;
  readonly stored: Stored;
  /** The record's key in the internal topic. */
  readonly name: string;
  readonly firstOffset: number;
}

const REQUESTS_AT_ONCE = 32;
const REQUEST_BYTES = 128 * 1024;
/**
 * The errors that mean that the topic no longer accepts a record, for example after a config
 * change.
 */
const REJECTED: ReadonlySet<string> = new Set(['MESSAGE_TOO_LARGE', 'INVALID_RECORD']);

interface Schedule {
  readonly topics: readonly RestoredTopic[];
  readonly store: ArchivedTopic | undefined;
}

/** The IDs of scheduled records in a topic's successors (successors.ts), which replace its own. */
interface Ids {
  readonly later: ReadonlySet<string>;
  /** Collects those of the topic, unless nothing precedes it. */
  readonly own: Set<string> | undefined;
}

/**
 * Schedules the archived pending records again, and returns how many there were. They keep their
 * ids, so repeating the restore replaces them instead of creating duplicates. Returns undefined if
 * damage has stopped it, which may concern any of the topics.
 */
export async function restoreSchedules(
  job: RestoreJob,
  [first, ...successors]: readonly [Schedule, ...Schedule[]],
  damage: DamageReport,
): Promise<number | undefined> {
  const later = new Set<string>();
  let total = 0;
  for (const one of [...successors.toReversed(), first]) {
    const own = one === first ? undefined : new Set<string>();
    const count = await restoreScheduled(job, one, { later, own }, damage);
    if (count === undefined) return undefined;
    total += count;
    for (const id of own ?? []) later.add(id);
  }
  return total;
}

async function restoreScheduled(
  job: RestoreJob,
  { topics, store }: Schedule,
  ids: Ids,
  damage: DamageReport,
): Promise<number | undefined> {
  if (topics.length === 0 || store === undefined) return 0;
  const byId = new Map<string, RestoredTopic>(topics.map((one) => [one.archived.topicId, one]));
  const { archived, heads, headDamage, atMs } = store;
  // If the key of an id has changed, two partitions can have a record for it. The later one wins.
  const versions = new Map<string, number>();
  for (const [partition, head] of heads.entries()) {
    const stored = job.source.partition({ topicId: archived.topicId, partition });
    let pending: readonly Pending[] = [];
    const isRead = await damage.tolerate(`${SCHEDULE_TOPIC}/${partition}`, async (onDamage) => {
      const reason = headDamage.get(partition);
      if (reason !== undefined) onDamage({ from: 0, to: undefined, reason });
      pending = await pendingIn(
        job,
        new PartitionReader(stored, { head, atMs }, onDamage),
        byId,
        ids,
      );
    });
    if (!isRead) return undefined;
    const latest = pending.filter((one) => one.stored.version >= (versions.get(one.name) ?? 0));
    for (const one of latest) versions.set(one.name, one.stored.version);
    await mapConcurrently(byDueTime(latest), REQUESTS_AT_ONCE, (group) => schedule(job, group));
  }
  return versions.size;
}

/**
 * Returns the scheduled records that the restore must schedule again. These include all records
 * that were never delivered. They also include records that were delivered after the target
 * partition was last archived, because the restored partition might not have them.
 *
 * See features/scheduling/due-record-delivery.ts for how a delivery is recorded in the log.
 */
async function pendingIn(
  job: RestoreJob,
  reader: PartitionReader,
  topics: ReadonlyMap<string, RestoredTopic>,
  { later, own }: Ids,
): Promise<Pending[]> {
  const decoder = new TextDecoder();
  const pending = new Map<string, Pending>();
  /**
   * The scheduled records that are being delivered, grouped by the key of their claim. A claim is
   * the record that the scheduler writes to the schedule topic before it delivers a batch. A
   * tombstone removes the claim once the batch is in its target partition.
   */
  const claims = new Map<
    string,
    { topic: RestoredTopic; claim: Claim; records: Map<string, Pending> }
  >();
  const delivered = (name: string): void => {
    for (const [id, one] of claims.get(name)?.records ?? []) {
      if (pending.get(id) === one) pending.delete(id);
    }
  };
  for await (const object of reader.entries()) {
    for (const batch of await reader.batchesOf(object)) {
      let claimed: Map<string, Pending> | undefined;
      for (const { key, value, offset, timestampMs } of iterateRecords(batch)) {
        if (key === null) continue;
        const topic = topics.get(topicIdOf(key));
        if (topic === undefined) continue;
        const name = decoder.decode(key);
        if (!isClaimKey(key)) {
          own?.add(idOfPending(key));
          if (later.size > 0 && later.has(idOfPending(key))) continue;
          const before = pending.get(name);
          if (value !== null) {
            // Copy the value, so that the buffer of the whole archive object can be garbage
            // collected.
            const stored = decodeStored(value.slice());
            pending.set(name, { topic, stored, name, firstOffset: stored.firstOffset ?? offset });
          } else if (claimed !== undefined && before !== undefined) claimed.set(name, before);
          else pending.delete(name);
        } else if (value !== null) {
          claimed = claims.get(name)?.records ?? new Map<string, Pending>();
          claims.set(name, { topic, claim: decodeClaim(value.slice()), records: claimed });
        } else {
          const completeAtMs = topic.heads[partitionOfClaim(key)]?.completeAtMs ?? Infinity;
          if (topic.isWhole === true || timestampMs < completeAtMs) delivered(name);
          claims.delete(name);
        }
      }
    }
  }
  for (const [name, { topic, claim }] of claims) {
    if (topic.isWhole === true && (await orDamage(isArchived(job, topic, claim))) === true)
      delivered(name);
  }
  return [...pending.values()].toSorted((a, b) => a.firstOffset - b.firstOffset);
}

/** Searches the target partition for the batch of a claim that was unfinished at the deletion. */
async function isArchived(
  { source }: RestoreJob,
  { archived: { topicId }, heads }: RestoredTopic,
  { partition, fromOffset, batch }: Claim,
): Promise<boolean> {
  const stored = source.partition({ topicId, partition });
  const isClaimed = (one: Uint8Array): boolean =>
    producerIdAt(one) === producerIdAt(batch) && producerEpochAt(one) === producerEpochAt(batch);
  for await (const object of stored.objectsOf(heads[partition]?.entries ?? [], fromOffset)) {
    if ((await stored.readObject(object)).some(isClaimed)) return true;
  }
  return false;
}

/** Groups the records by topic and due time, and keeps their order within each group. */
function byDueTime(pending: readonly Pending[]): Pending[][] {
  const groups = new Map<string, Pending[]>();
  for (const one of pending) {
    const name = `${one.stored.dueMs}:${one.topic.name}`;
    if (!groups.has(name)) groups.set(name, []);
    groups.get(name)!.push(one);
  }
  return [...groups.values()];
}

/**
 * Schedules records of one topic and due time, in order. If a request is too large or has a record
 * that the topic rejects, its halves are sent one after the other.
 */
async function schedule(job: RestoreJob, records: readonly Pending[]): Promise<void> {
  const { topic, stored } = records[0]!;
  const bytes = records.reduce((sum, one) => sum + one.stored.message.length, 0);
  if (records.length === 1 || (records.length <= COUNT_MAX && bytes <= REQUEST_BYTES)) {
    const messages = records.map((one) => messageOf(one.stored));
    try {
      const request = { topic: topic.name, requestId: '', time: { atMs: stored.dueMs }, messages };
      return await job.use((broker) => broker.ask(scheduleRecords, request));
    } catch (error) {
      if (!isBrokerError(error) || !REJECTED.has(error.errorName)) throw error;
      if (records.length === 1) {
        const { id } = messages[0]!;
        return job.warn(
          `The scheduled record ${id} of ${topic.name} was not restored: ${error.message}`,
        );
      }
    }
  }
  const half = records.length >> 1;
  await schedule(job, records.slice(0, half));
  await schedule(job, records.slice(half));
}
