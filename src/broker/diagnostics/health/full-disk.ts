/** What fills a broker's disk, and a command that frees some of it. */
import { showBytes } from '../../../base/format-units.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import { isDeletedByRetention } from '../../../metadata/cleanup-policy.ts';
import { topicConfigOf } from '../../../metadata/topic-configs.ts';
import type { NodeId, Uuid } from '../../../model/ids.ts';
import { isOwnTopic } from '../../../model/topic-partition.ts';
import type { Log } from '../../../storage/log.ts';
import { newestMsOf, SEGMENT_BYTES_FLOOR } from '../../../storage/retention.ts';
import type { OperationContext } from '../../admin-operations/operation-context.ts';
import type { Reason } from './unhealthy-partitions.ts';

export interface LargeTopic {
  readonly name: string;
  /** The size of the topic's replicas on one broker. */
  readonly bytes: number;
  /** A config, as `name=value`, that frees about half of that. Absent if none would. */
  readonly limit?: string;
  /** Set instead, if much of it is older than this date and only kept because of skipped time. */
  readonly expiredBefore?: string;
}

const TOPICS_SHOWN = 3;
/** A little under half, because up to a tenth more stays in the first segment. */
const KEPT_SHARE = 0.4;
/** Up to a fifth of a log is normally past its retention. */
const EXPIRED_SHARE_MIN = 0.2;

/** Largest first. Undefined unless the disk is full. */
export function largestTopicsIfFull(
  broker: Pick<OperationContext, 'host' | 'image' | 'config' | 'settings' | 'clock'>,
): LargeTopic[] | undefined {
  const replicas = [...broker.host.allReplicas()];
  if (replicas.every(({ log }) => log.obstacle === undefined)) return undefined;
  const logs = new Map<Uuid, Log[]>();
  for (const { options, log } of replicas) {
    const { topicId } = options.id;
    if (!logs.has(topicId)) logs.set(topicId, []);
    logs.get(topicId)!.push(log);
  }
  const topics = [...logs].flatMap(([topicId, own]) => {
    const topic = broker.image().topicById(topicId);
    if (topic === undefined) return [];
    const bytes = own.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    const largest = own.reduce((a, b) => (b.sizeBytes > a.sizeBytes ? b : a));
    const { closed, open } = largest.rewriter;
    // A full disk has no room to rewrite a large segment.
    const hasSmallSegments =
      ((closed[0] ?? open)?.bytes ?? 0) <= Math.max(SEGMENT_BYTES_FLOOR, largest.sizeBytes / 2);
    const config = topicConfigOf(topic.configs, broker.config);
    const hasRetention = !isOwnTopic(topic.name) && isDeletedByRetention(config);
    const isTiered = broker.settings.archive(topicId)?.isTiered === true;
    const keptFromMs = broker.clock.now() - config.retentionMs;
    const expires = hasRetention && !isTiered && config.retentionMs >= 0;
    // A size limit would also delete records that have not expired, on all brokers.
    if (expires && bytesBefore(largest, keptFromMs) > EXPIRED_SHARE_MIN * largest.sizeBytes)
      return { name: topic.name, bytes, expiredBefore: new Date(keptFromMs).toISOString() };
    const limit = `${isTiered ? 'local.' : ''}retention.bytes=${Math.floor(KEPT_SHARE * largest.sizeBytes)}`;
    return { name: topic.name, bytes, ...(hasRetention && hasSmallSegments && { limit }) };
  });
  return topics.toSorted((a, b) => b.bytes - a.bytes).slice(0, TOPICS_SHOWN);
}

/** The size of the oldest segments whose records are all older than `dateMs`. */
function bytesBefore({ rewriter: { closed, open } }: Log, dateMs: number): number {
  let bytes = 0;
  for (const [at, segment] of closed.entries()) {
    if (newestMsOf(segment, closed[at + 1] ?? open) >= dateMs) break;
    bytes += segment.bytes;
  }
  return bytes;
}

/** Brokers usually fill up together, so those with the same largest topic share one reason. */
export function fullDiskReasons(disks: ReadonlyMap<NodeId, readonly LargeTopic[]>): Reason[] {
  const reasons = new Map<string, Reason>();
  for (const [nodeId, topics] of [...disks].toSorted(([a], [b]) => a - b)) {
    const [largest] = topics;
    if (largest === undefined || reasons.has(largest.name)) continue;
    const { name, limit, expiredBefore } = largest;
    const listed = topics.map((one) => `${one.name} (${showBytes(one.bytes)})`).join(', ');
    const text = `The largest topics on the full disk of broker ${nodeId} are: ${listed}.`;
    if (expiredBefore !== undefined) {
      reasons.set(name, {
        text: `${text} It still holds expired records of ${name}, as a broker may for a day after an outage or a clock jump. If the brokers' clocks are right, delete those now.`,
        command: `npx flotilla topic trim ${shellOperand(name)} --before ${expiredBefore}`,
      });
      continue;
    }
    // A tiered topic usually fills a disk because its uploads fail.
    const caveat = limit?.startsWith('local.')
      ? ' That frees only uploaded records, so first fix any problem that `archive status` shows.'
      : '';
    reasons.set(
      name,
      limit === undefined
        ? {
            text: `${text} Enlarge the disk, or delete or trim one; \`topic trim\` first says what it would free.`,
            command: `npx flotilla topic describe ${shellOperand(name)}`,
          }
        : {
            text: `${text} Enlarge the disk, or remove the older half of ${name} from it with a size limit.${caveat}`,
            command: `npx flotilla topic config ${shellOperand(name)} --set ${limit}`,
          },
    );
  }
  return [...reasons.values()];
}
