/**
 * Implements `admin.retryDeadLetters`, the API equivalent of `flotilla group dead-letters retry`.
 */
import { checkName, checkNames } from '../admin/validate-arguments.ts';
import { groupEntries } from '../admin/group-configs.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { decompressBatch } from '../codecs/batch-compression.ts';
import { listDeadLetters, topicsRead } from '../dead-letters/list-dead-letters.ts';
import { putBack } from '../dead-letters/actions.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Admin } from '../types/admin.ts';
import type { RetriedDeadLetters } from '../types/share.ts';
import { askShare } from './send-request.ts';

export async function retryDeadLetters(
  cluster: Cluster,
  { groupId, ids, trustCopies = false }: Parameters<Admin['retryDeadLetters']>[0],
): Promise<RetriedDeadLetters> {
  checkName('groupId', groupId);
  if (ids !== undefined) checkNames('id', ids);
  const entries = await groupEntries(cluster, groupId);
  const topic = entries.find(({ name }) => name === 'errors.deadletterqueue.topic.name')?.value;
  if (!topic) throw new KafkaJSNonRetriableError(`Group ${groupId} has no topic for dead letters.`);
  const { clock, toBytes } = cluster.options.platform;
  const queue = {
    groupId,
    topic,
    trustsCopies: trustCopies,
    now: () => Math.floor(clock.now()),
    decompress: (batch: Uint8Array) => decompressBatch(batch, toBytes),
  };
  const [all, { partitions }] = await cluster.request('Fetch', (broker) =>
    Promise.all([
      listDeadLetters(broker, queue),
      askShare<'offsets'>(broker, { kind: 'offsets', groupId }),
    ]),
  );
  const wanted = ids && new Set(ids);
  const letters = all.filter(({ id }) => wanted?.has(id) ?? true);
  const read = topicsRead(partitions);
  const outcome: RetriedDeadLetters = { retried: [], skipped: [] };
  const skip = (id: string, reason: RetriedDeadLetters['skipped'][number]['reason']): void =>
    void outcome.skipped.push({ id, reason });
  for (const { id, source } of letters) if (!read.has(source.topic)) skip(id, 'foreign');
  const own = letters.filter(({ source }) => read.has(source.topic));
  // Errors are not retried, because the failed attempt may already have written its records.
  for await (const step of putBack(await cluster.connection(), queue, own)) {
    for (const { id } of step.settled) outcome.retried.push(id);
    for (const reason of ['lacking', 'unverified', 'mismatched'] as const) {
      for (const { id } of step[reason]) skip(id, reason);
    }
  }
  return outcome;
}
