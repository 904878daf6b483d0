/** What `topic delete` and `topic trim` say about getting the records back. */
import type { BrokerApi } from '../../api/broker-api.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { describeDeletedTopic } from '../../broker/admin-operations/deleted-topics.ts';
import { flushArchive } from '../../broker/admin-operations/flush-archive.ts';
import { listLoads } from '../../broker/admin-operations/list-loads.ts';
import type { LastUpload } from '../../metadata/archive-entries.ts';
import { isBrokerError, unlessRefused } from '../connect/retry-rules.ts';

/** Has the records archived that are about to be deleted, and says how to get them back. */
export async function prepareUndo(
  broker: BrokerApi,
  topic: string,
  partitions: readonly number[],
  change: 'delete' | 'trim',
): Promise<string> {
  // A user who may delete need not be allowed to describe the cluster or the configs.
  const configs = await unlessRefused(broker.describeTopicConfig(topic));
  if (configs?.find(({ name }) => name === 'remote.log.copy.disable')?.value === 'true')
    return 'This cannot be undone: remote.log.copy.disable keeps the topic out of the backup.';
  const loads = await unlessRefused(broker.ask(listLoads, {}));
  const url = loads && archiveUrlIn(loads);
  if (loads !== undefined && url === undefined)
    return 'This cannot be undone: the cluster has no backup.';
  const restore = `npx flotilla restore${url === undefined ? '' : ` --from ${shellOperand(url)}`}`;
  // Another topic can take the name of a deleted one.
  const topicId = (await broker.describeTopics([topic]))[0]?.topicId ?? shellOperand(topic);
  const commandAt = (atMs: number): string =>
    change === 'delete'
      ? `${restore} --topic=${topicId}`
      : `${restore} --topic ${shellOperand(topic)} --as ${shellOperand(`${topic}-before`)} --at ${new Date(atMs).toISOString()}`;
  try {
    const atMs = await broker.ask(flushArchive, {
      topic,
      partitions,
      skipsOpenTransactions: change === 'delete',
    });
    return `The backup keeps these records for remote.delete.delay.ms, a day by default. To get them back: ${commandAt(atMs)}`;
  } catch (error) {
    // The deletion may be what frees a full disk, so it has to work without the bucket.
    if (!isBrokerError(error)) throw error;
    if (loads === undefined)
      return 'Only a backup can undo this; check it with: npx flotilla archive status';
    // The archive dates a trim by the brokers' median clock. A later time would not undo it.
    const times = loads.flatMap((load) => ('own' in load && load.own.timeMs) || []);
    const nowMs = times.toSorted((a, b) => a - b)[(times.length - 1) >> 1] ?? Date.now();
    return `Warning: the newest records are not in the backup, so deleting them cannot be undone. ${error.message} To get the others back within remote.delete.delay.ms: ${commandAt(nowMs)}`;
  }
}

/** Says what the undo of a finished deletion may lack. Undefined if it lacks nothing, or nobody knows. */
export async function checkUndo(broker: BrokerApi, topicId: string): Promise<string | undefined> {
  const deleted = await broker
    .ask(describeDeletedTopic, { topic: topicId })
    .catch((error: unknown) => {
      if (isBrokerError(error)) return null;
      throw error;
    });
  return deleted?.upload && gapOf(deleted.upload);
}

export function gapOf({ name, missing, hadOlderLeader }: LastUpload): string | undefined {
  if (missing.length > 0)
    return `The backup may lack the newest ${new Intl.ListFormat('en').format(missing)} of ${name}, because the upload before its deletion failed.`;
  return hadOlderLeader === true ? olderVersionGap(name) : undefined;
}

export function olderVersionGap(name: string): string {
  return `The backup may lack the records that were written to ${name} during its deletion, because a broker ran an older version.`;
}

type Loads = Awaited<ReturnType<typeof listLoads.execute>>;

export function archiveUrlIn(loads: Loads): string | undefined {
  return loads.flatMap((load) => ('own' in load && load.own.archive?.url) || [])[0];
}
