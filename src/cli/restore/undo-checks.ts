/** Finds out, without changing anything, whether an undo would fail after it has replaced a topic. */
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { beginRestore } from '../../broker/admin-operations/restore.ts';
import { cancelScheduled, listScheduled } from '../../broker/admin-operations/scheduled-records.ts';
import { flushArchive } from '../../broker/admin-operations/flush-archive.ts';
import { planGroups } from '../../features/archive/format/safe-offsets.ts';
import { isBrokerError, unlessRefused } from '../connect/retry-rules.ts';
import type { RestoreJob } from './restore-context.ts';
import {
  beginRequests,
  planRestore,
  type RestorePlan,
  type RestoreRequest,
} from './restore-plan.ts';

const GROUPS_AT_ONCE = 8;

/** `holder` is the topic that has the name. Its records are appended unless it `isEmpty`. */
export async function checkUndoCanFinish(
  job: RestoreJob,
  plan: RestorePlan,
  request: RestoreRequest,
  holder: { readonly topicId: string; readonly isEmpty: boolean },
): Promise<void> {
  const { name: topic, archived } = plan.topics[0]!;
  // A taken name is reported before anything else, so validate under one that is free.
  const { requests } = await beginRequests(job, plan, request);
  const name = `undo-${archived.topicId}`;
  await job.use((broker) => broker.ask(beginRestore, { ...requests[0]!, name }));

  const plans = [plan, ...plan.successors];
  if (!holder.isEmpty) {
    // The archive knows the holder's groups only after an upload.
    const partitions = [...archived.partitions.keys()];
    const flush = { topic, partitions, skipsOpenTransactions: true };
    await unlessRefused(job.use((broker) => broker.ask(flushArchive, flush)));
    plans.push(await planRestore({ ...job, warn: () => undefined }, { topic: holder.topicId }));
  }
  const groups = plans.flatMap(({ topics, newest }) => planGroups(topics, newest, newest));
  await mapConcurrently(groups, GROUPS_AT_ONCE, ({ groupId }) =>
    requireAllowed(job.use((broker) => broker.group({ kind: 'leave', groupId, members: [] }))),
  );
  if (groups.length > 0) {
    await requireAllowed(job.use((broker) => broker.ask(listScheduled, { topic, limit: 1 })));
  }
  if (plans.some(({ schedule }) => schedule !== undefined)) {
    await requireAllowed(
      job.use((broker) => broker.ask(cancelScheduled, { topic, requestId: '', ids: [] })),
    );
  }
}

/** These requests do nothing, but need the same permissions as setting offsets and scheduling. */
async function requireAllowed(request: Promise<unknown>): Promise<void> {
  try {
    await request;
  } catch (error) {
    if (!isBrokerError(error) || error.errorName.endsWith('_AUTHORIZATION_FAILED')) throw error;
  }
}
