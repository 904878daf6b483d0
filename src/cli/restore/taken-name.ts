/** Lets the undo of a deletion work although another topic has taken the name. */
import type { BrokerApi, TopicDescription } from '../../api/broker-api.ts';
import { countOf } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { beginRestore } from '../../broker/admin-operations/restore.ts';
import { deleteForUndo } from '../../broker/admin-operations/deleted-topics.ts';
import { undoCommandOf } from '../../metadata/deleted-topics.ts';
import { STREAMS_CONFIG } from '../../metadata/durable-stream-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import { DELETE_ENABLE, liftCommand, protectionIn } from '../../model/protection.ts';
import { TOPIC_NAME_LENGTH_MAX } from '../../model/topic-partition.ts';
import { isBrokerError, unlessRefused } from '../connect/retry-rules.ts';
import type { ArchivedTopic, RestoreJob } from './restore-context.ts';
import {
  beginRequests,
  planRestore,
  type RestorePlan,
  type RestoreRequest,
} from './restore-plan.ts';
import { checkUndoCanFinish } from './undo-checks.ts';

/** How many names are tried for a copy next to a topic that has taken the name. */
const COPY_NAMES_MAX = 9;

/** The topic that has the name by now. */
interface Holder {
  readonly isEmpty: boolean;
  readonly isProtected: boolean;
  /** Its partition count and configs, where the deleted topic has others. */
  readonly differences: readonly string[];
  readonly hasDroppedRecords: boolean;
}

/**
 * Returns the plan under a name that the restore can use. The undo of a deletion, which names the
 * topic's ID, replaces the topic that has the name, and appends its records. If they do not fit, it
 * goes next to that topic.
 */
export async function withFreeName(
  job: RestoreJob,
  plan: RestorePlan,
  request: RestoreRequest,
  { isDryRun = false, onReplaced = (_name: string): void => undefined } = {},
): Promise<RestorePlan> {
  const topic = plan.topics[0];
  if (topic === undefined || !isUndo(topic, request) || (await isUsable(job, plan, request)))
    return plan;
  const { name, archived } = topic;
  const [described] = await job.use((broker) => broker.describeTopics([name]));
  const { topicId, error } = described!;
  if (error?.name === 'TOPIC_AUTHORIZATION_FAILED') throw new BrokerError(error.name, error);
  if (topicId === undefined || topicId === archived.topicId) return plan;
  const holder = await job.use((broker) => inspect(broker, described!, topic));
  const mayAppend =
    topic.isWhole === true &&
    !archived.configs.has(STREAMS_CONFIG) &&
    holder.differences.length === 0 &&
    !holder.hasDroppedRecords;
  let isReplaced = false;
  if (!holder.isProtected && (holder.isEmpty || mayAppend)) {
    const asked = { topic: name, topicId, ...(mayAppend && { appendsTo: archived.topicId }) };
    if (isDryRun) {
      warnOfReplacement(job, name, holder);
      return { ...plan, replacesTopic: true };
    }
    await checkUndoCanFinish(job, plan, request, { topicId, isEmpty: holder.isEmpty });
    if (!holder.isEmpty) {
      await job.confirm?.(
        `A later topic ${name} has records. Close it until the deleted one is restored, and append its records at new offsets?`,
      );
    }
    if (await unlessRefused(job.use((broker) => broker.ask(deleteForUndo, asked)))) {
      isReplaced = true;
      onReplaced(name);
      warnOfReplacement(job, name, holder);
    }
  }
  // Only now does the cluster list the replaced topic as a successor.
  const current = await planRestore({ ...job, warn: () => undefined }, request);
  if (await isUsable(job, current, request)) return current;
  // A client has created the topic once more. The caller's check finds that, and starts over.
  return isReplaced ? current : asCopy(job, current, request, holder);
}

export function isNameTaken(error: unknown): boolean {
  return isBrokerError(error) && error.errorName === 'TOPIC_ALREADY_EXISTS';
}

function isUndo({ archived }: ArchivedTopic, { topic, as, atMs }: RestoreRequest): boolean {
  return topic === archived.topicId && as === undefined && atMs === undefined;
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

/** The broker checks again whether it is empty. Asking first spares it from being closed in vain. */
async function inspect(
  broker: BrokerApi,
  { name: topic, partitions }: TopicDescription,
  { archived }: ArchivedTopic,
): Promise<Holder> {
  const hasOffsets = async (kind: 'earliest' | 'latest'): Promise<boolean> => {
    for (const { partition } of partitions)
      if ((await broker.listOffsets({ topic, partition, at: { kind } })).offset !== 0) return true;
    return false;
  };
  const configs = await broker.describeTopicConfig(topic);
  const own = configs.filter(({ name, value, source }) => {
    return source === 'topic' && name !== DELETE_ENABLE && archived.configs.get(name) !== value;
  });
  return {
    isEmpty: !(await hasOffsets('latest')),
    hasDroppedRecords: await hasOffsets('earliest'),
    isProtected: protectionIn(configs) !== undefined,
    differences: [
      ...(partitions.length === archived.partitions.length
        ? []
        : [countOf(partitions.length, 'partition')]),
      ...own.map(({ name, value }) => `${name}=${value}`),
    ],
  };
}

function warnOfReplacement(
  { warn }: RestoreJob,
  name: string,
  { isEmpty, differences }: Holder,
): void {
  const settings = differences.length === 0 ? '' : `, which had ${differences.join(', ')}`;
  const what = isEmpty
    ? `The restore replaces the empty topic that has taken the name ${name}${settings}.`
    : `Another topic has taken the name ${name}. The restore replaces it, and appends its records at new offsets.`;
  warn(`${what} Its reads and tables must be opened again.`);
}

async function asCopy(
  job: RestoreJob,
  plan: RestorePlan,
  request: RestoreRequest,
  { isProtected, differences }: Holder,
): Promise<RestorePlan> {
  const topic = plan.topics[0]!;
  for (let count = 1; count <= COPY_NAMES_MAX; count += 1) {
    const suffix = count === 1 ? '-before' : `-before-${count}`;
    const name = topic.name.slice(0, TOPIC_NAME_LENGTH_MAX - suffix.length) + suffix;
    const copy = { ...plan, topics: [{ ...topic, name }] };
    if (!(await isUsable(job, copy, request))) continue;
    const why = isProtected
      ? 'is protected'
      : differences.length > 0
        ? `has ${differences.join(', ')}`
        : 'cannot be merged with the deleted one';
    job.warn(
      `Another topic has taken the name ${topic.name}, and it ${why}. The deleted topic and its scheduled records come back as ${name}, which your applications do not read.`,
    );
    const remove = (one: string): string => `\`npx flotilla topic delete ${shellOperand(one)}\``;
    const steps =
      isProtected && differences.length === 0
        ? `To have the records of both in ${topic.name}, lift its protection with \`${liftCommand(topic.name)}\`, delete the copy with ${remove(name)}`
        : `If the other topic's records and scheduled records may go, delete both topics with ${remove(topic.name)} and ${remove(name)}`;
    job.warn(`${steps}, and then run: ${undoCommandOf(topic.archived.topicId)}`);
    return copy;
  }
  return plan;
}
