/** Says what a recovery would keep and lose, and changes nothing. */
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { messageOf } from '../../base/error-message.ts';
import { isArchivedTopic } from '../../metadata/archive-entries.ts';
import type { EntriesChange, EntryId } from '../../metadata/entries.ts';
import { listenersOf } from '../../model/advertised-listeners.ts';
import type { NodeId } from '../../model/ids.ts';
import { METADATA_TOPIC, TRANSACTIONS_TOPIC } from '../../model/topic-partition.ts';
import { withTimeout } from '../../platform/timers.ts';
import { ACL_KIND, aclOfKey } from '../access-control/acl/acl-entries.ts';
import { showAcl } from '../access-control/acl/format-acl.ts';
import type { OperationContext } from '../admin-operations/operation-context.ts';
import { PARTITIONS_AT_ONCE, Survey } from './survey.ts';

const ENTRIES_SHOWN_MAX = 50;
const ARCHIVE_MS_MAX = 8000;

export async function planRecovery(broker: OperationContext): Promise<RecoveryPlan> {
  const survey = new Survey(broker);
  const plan = survey.planOf(await survey.examineAll(), broker.recovery.isUnfinished);
  const image = broker.storedImage();
  const contacts = image.brokers
    .filter(({ nodeId }) => survey.unfenced.includes(nodeId))
    .map((one) => {
      const { nodeId, host, httpPort } = one;
      return { nodeId, host, httpPort, listeners: listenersOf(one, 'http') };
    });
  if (plan.partitionCount === 0) return { ...plan, contacts };
  return {
    ...plan,
    contacts,
    ...(image.topic(TRANSACTIONS_TOPIC) && { hasTransactions: true }),
    ...(survey.unfenced.length > 0 && { ageMs: ageOf(survey.unfenced, broker) }),
    ...(await compareWithArchive(plan, broker)),
  };
}

function ageOf(lost: readonly NodeId[], { host, clock, lastRanAtMs }: OperationContext): number {
  const ages = lost.flatMap((id) => host.peers.lostMsAgo(id) ?? []);
  return Math.max(0, Math.round(ages.length > 0 ? Math.min(...ages) : clock.now() - lastRanAtMs));
}

async function compareWithArchive(
  { partitions }: RecoveryPlan,
  broker: OperationContext,
): Promise<Partial<RecoveryPlan>> {
  const image = broker.storedImage();
  const archive = broker.archive();
  if (archive === undefined) return {};
  const rows = partitions.filter(({ topic }) => isArchivedTopic(topic) && image.topic(topic));
  const ids = rows.map(({ topic, partition }) => ({
    topicId: image.topic(topic)!.topicId,
    partition,
  }));
  try {
    const comparison = archive.compare(ids, image);
    const { ends, forgotten, configs, entries } = await withTimeout(
      broker.clock,
      ARCHIVE_MS_MAX,
      comparison,
      () => {
        throw new Error('it does not respond in time');
      },
    );
    const withEnd = (row: LostPartition): LostPartition => {
      const archiveEnd = ends[rows.indexOf(row)] ?? 0;
      return archiveEnd > (row.endOffset ?? 0) ? { ...row, archiveEnd } : row;
    };
    const forgottenTopics = forgotten.slice(0, PARTITIONS_AT_ONCE);
    // Metadata that still has its majority has forgotten nothing.
    const isMetadataLost = partitions[0]?.topic === METADATA_TOPIC;
    const forgottenConfigs = isMetadataLost ? configs.slice(0, PARTITIONS_AT_ONCE) : [];
    const changes = isMetadataLost && entries ? describeEntries(entries) : [];
    return {
      partitions: partitions.map(withEnd),
      forgottenTopics,
      forgottenConfigs,
      ...(changes.length > 0 && { forgottenEntries: changes }),
      ...(changes.length > 0 && entries?.isCertain === false && { keepsEntries: true }),
    };
  } catch (error) {
    return { archiveProblem: messageOf(error) };
  }
}

function describeEntries({ set, removed }: EntriesChange): string[] {
  const show = (verb: string, { kind, key }: EntryId): string => {
    const acl = kind === ACL_KIND ? aclOfKey(key) : undefined;
    return `${verb} ${kind} ${acl === undefined ? key : showAcl(acl)}`;
  };
  const all = [...removed.map((id) => show('remove', id)), ...set.map((id) => show('set', id))];
  const more = all.length - ENTRIES_SHOWN_MAX;
  return more > 0 ? [...all.slice(0, ENTRIES_SHOWN_MAX), `and ${more} more`] : all;
}
