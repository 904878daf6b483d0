/** The admin client's methods for the dead letters of consumer groups and share groups. */
import type { ShareApi } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import { groupEntries } from '../admin/group-configs.ts';
import { checkName, checkNames } from '../admin/validate-arguments.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { requireTopicMetadata } from '../cluster/topic-requests.ts';
import { decompressBatch } from '../codecs/batch-compression.ts';
import { parkedTopicOf } from '../consumer/retries/retry-headers.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { askShare } from '../share/send-request.ts';
import type { Admin } from '../types/admin.ts';
import type { DeadLetterGroup, ListedDeadLetter, RetriedDeadLetters } from '../types/share.ts';
import { checkSubscribed, discard, putBack } from './actions.ts';
import { DeadLetterReader } from './dead-letter-reader.ts';
import { findDeadLetterTopic } from './find-topic.ts';
import { idsOf, type DeadLetter } from './formats.ts';
import { listDeadLetters as list, type DeadLetterQueue } from './list-dead-letters.ts';
import type { Writer } from './receipt-writer.ts';

export async function listDeadLetters(
  cluster: Cluster,
  { withRecords = false, ...group }: Parameters<Admin['listDeadLetters']>[0],
): Promise<ListedDeadLetter[]> {
  const { queue, letters } = await find(cluster, group);
  const listed = letters.map(({ id, source, atMs, attempts, reason }): ListedDeadLetter => {
    return { id, ...source, offset: String(source.offset), failedAt: atMs, attempts, reason };
  });
  if (!withRecords) return listed;
  const { toBytes } = cluster.options.platform;
  await cluster.request('Fetch', async (broker) => {
    const records = new DeadLetterReader(broker, queue.decompress);
    for (const [at, letter] of letters.entries()) {
      const record = await records.failedRecordOf(queue.groupType, letter);
      if (record === undefined) continue;
      const [key, value] = [
        record.key && toBytes(record.key),
        record.value && toBytes(record.value),
      ];
      listed[at]!.record = { key, value };
    }
  });
  return listed;
}

export async function retryDeadLetters(
  cluster: Cluster,
  {
    ids,
    trustCopies = false,
    appendToSource = false,
    ...group
  }: Parameters<Admin['retryDeadLetters']>[0],
): Promise<RetriedDeadLetters> {
  if (ids !== undefined) checkNames('id', ids);
  const { queue: found, letters } = await find(cluster, group, ids);
  const queue = { ...found, trustsCopies: trustCopies, appendsToSource: appendToSource };
  const refusal = await cluster.request('DescribeGroups', (one) =>
    checkSubscribed(one, queue, letters),
  );
  if (refusal) throw new KafkaJSNonRetriableError(`${refusal.problem} Next: ${refusal.next}`);
  const broker = brokerOf(cluster, queue);
  const outcome: RetriedDeadLetters = { retried: [], skipped: [] };
  for await (const step of putBack(broker, queue, letters)) {
    for (const { id } of step.settled) outcome.retried.push(id);
    for (const skipped of step.skipped) outcome.skipped.push(skipped);
  }
  return outcome;
}

export async function deleteDeadLetters(
  cluster: Cluster,
  { ids, ...group }: Parameters<Admin['deleteDeadLetters']>[0],
): Promise<{ deleted: string[] }> {
  checkNames('id', ids);
  const { queue, letters } = await find(cluster, group, ids);
  try {
    for await (const _ of discard(brokerOf(cluster, queue), queue, letters));
  } catch (error) {
    throw toKafkaJSError(error);
  }
  return { deleted: letters.map(({ id }) => id) };
}

async function find(
  cluster: Cluster,
  { groupId, deadLetterTopic: topic }: DeadLetterGroup,
  ids?: readonly string[],
): Promise<{ queue: DeadLetterQueue; letters: DeadLetter[] }> {
  checkName('groupId', groupId);
  if (topic !== undefined) checkName('deadLetterTopic', topic);
  const { clock, toBytes } = cluster.options.platform;
  const decompress = (batch: Uint8Array) => decompressBatch(batch, toBytes);
  const groupConfigs = () => groupEntries(cluster, groupId);
  const source = await cluster.request('DescribeGroups', (broker) =>
    findDeadLetterTopic(broker, { groupId, topic, groupConfigs, decompress }),
  );
  if (source.topic === undefined) {
    const hint = ` If its consumers set parkIn to another topic than ${parkedTopicOf(groupId)}, pass that as deadLetterTopic.`;
    throw new KafkaJSNonRetriableError(
      `Group ${groupId} has no topic for dead letters.${source.groupType === 'share' ? '' : hint}`,
    );
  }
  const queue = { ...source, decompress, now: () => Math.floor(clock.now()) };
  const all = await cluster.request('Fetch', (broker) => list(broker, queue));
  const wanted = ids && new Set(ids);
  return {
    queue,
    letters: wanted ? all.filter((one) => idsOf(one).some((id) => wanted.has(id))) : all,
  };
}

/**
 * Sends each request on the current connection, because the client may switch brokers during a long
 * call. Reads and receipts are retried. A record is not, because it may have been written.
 */
function brokerOf(cluster: Cluster, { topic }: DeadLetterQueue): Writer & ShareApi {
  const request: Cluster['request'] = (...all) =>
    cluster.request(...all).catch((error: unknown) => {
      throw brokerErrorIn(error) ?? error;
    });
  return {
    describeTopics: (names) =>
      request('Metadata', (broker) => broker.describeTopics(names).then(requireTopicMetadata)),
    listOffsets: (wanted) => request('ListOffsets', (broker) => broker.listOffsets(wanted)),
    fetch: (wanted) => request('Fetch', (broker) => broker.fetch(wanted)),
    share: (wanted) => request('DescribeShareGroupOffsets', (broker) => askShare(broker, wanted)),
    produce: (wanted) =>
      request(
        'Produce',
        (broker) => broker.produce(wanted),
        wanted.topic === topic ? {} : { retry: false },
      ),
  };
}

function brokerErrorIn(error: unknown): BrokerError | undefined {
  if (error instanceof BrokerError) return error;
  return error instanceof Error ? brokerErrorIn(error.cause) : undefined;
}
