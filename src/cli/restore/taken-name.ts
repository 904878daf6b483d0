/** Lets the undo of a deletion work although another topic has taken the name. */
import type { BrokerApi } from '../../api/broker-api.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { beginRestore, deleteEmptyTopic } from '../../broker/admin-operation-registry.ts';
import { TOPIC_NAME_LENGTH_MAX } from '../../model/topic-partition.ts';
import { isBrokerError, unlessRefused } from '../connect/cluster-client.ts';
import type { RestoreJob } from './restore-context.ts';
import { beginRequests, type RestorePlan, type RestoreRequest } from './restore-plan.ts';

/** How many names are tried for a copy next to a topic that has taken the name. */
const COPY_NAMES_MAX = 9;

/**
 * Returns the plan under a name that the restore can use. The undo of a deletion, which names the
 * topic's ID, replaces an empty topic of the same name, and goes next to any other.
 */
export async function withFreeName(
  job: RestoreJob,
  plan: RestorePlan,
  request: RestoreRequest,
  { isDryRun = false } = {},
): Promise<RestorePlan> {
  const topic = plan.topics[0];
  if (topic === undefined || !isUndo(plan, request)) return plan;
  const { name } = topic;
  const named = (as: string): RestorePlan => ({ ...plan, topics: [{ ...topic, name: as }] });
  if (await isUsable(job, plan, request)) return plan;
  const [holder] = await job.use((broker) => broker.describeTopics([name]));
  if (holder!.topicId === topic.archived.topicId) return plan;
  if (await job.use((broker) => hasNoRecords(broker, name, holder!.partitions.length))) {
    const remove = () => job.use((broker) => broker.ask(deleteEmptyTopic, { topic: name }));
    if (isDryRun || (await unlessRefused(remove())) === true) {
      job.warn(`The restore replaces the empty topic that has taken the name ${name}.`);
      if (isDryRun) return { ...plan, replacesEmpty: true };
    }
  }
  if (await isUsable(job, plan, request)) return plan;
  for (let copy = 1; copy <= COPY_NAMES_MAX; copy += 1) {
    const suffix = copy === 1 ? '-before' : `-before-${copy}`;
    const as = name.slice(0, TOPIC_NAME_LENGTH_MAX - suffix.length) + suffix;
    if (!(await isUsable(job, named(as), request))) continue;
    job.warn(
      `Another topic is named ${name} by now, so the deleted one comes back as ${as}, which your applications do not read. To give it its name back, save the other topic's records, delete that topic and its records with \`npx flotilla topic delete ${shellOperand(name)}\`, and run this command again.`,
    );
    return named(as);
  }
  return plan;
}

function isUndo({ topics }: RestorePlan, { topic, as, atMs }: RestoreRequest): boolean {
  return (
    topic !== undefined &&
    topic === topics[0]?.archived.topicId &&
    as === undefined &&
    atMs === undefined
  );
}

export function isNameTaken(error: unknown): boolean {
  return isBrokerError(error) && error.errorName === 'TOPIC_ALREADY_EXISTS';
}

/** True if no topic has the name, or if that topic is an earlier restore of the same one. */
async function isUsable(
  job: RestoreJob,
  plan: RestorePlan,
  request: RestoreRequest,
): Promise<boolean> {
  const { requests } = await beginRequests(job, plan, request);
  try {
    await job.use((broker) => broker.ask(beginRestore, requests[0]!));
    return true;
  } catch (error) {
    if (isNameTaken(error)) return false;
    throw error;
  }
}

/** The broker checks this again. Asking first spares a topic in use from being closed for that. */
async function hasNoRecords(
  broker: BrokerApi,
  topic: string,
  partitionCount: number,
): Promise<boolean> {
  for (let partition = 0; partition < partitionCount; partition += 1) {
    const { offset } = await broker.listOffsets({ topic, partition, at: { kind: 'latest' } });
    if (offset !== 0) return false;
  }
  return partitionCount > 0;
}
