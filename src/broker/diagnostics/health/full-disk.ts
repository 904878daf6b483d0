/** What fills a broker's disk, and a command that frees some of it. */
import type { HealthWarning, HealthProblem } from '../../../api/broker-api.ts';
import { showBytes } from '../../../base/format-units.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import { isCompacted, isDeletedByRetention } from '../../../metadata/cleanup-policy.ts';
import { isManagedByStreams } from '../../../metadata/durable-stream-topics.ts';
import { topicConfigOf } from '../../../metadata/topic-configs.ts';
import type { NodeId, Uuid } from '../../../model/ids.ts';
import { isOwnTopic } from '../../../model/topic-partition.ts';
import type { Log, Retention } from '../../../storage/log.ts';
import { newestMsOf, SEGMENT_BYTES_FLOOR } from '../../../storage/retention.ts';
import type { OperationContext } from '../../admin-operations/operation-context.ts';
import { brokerSubject } from '../../../model/problem.ts';

export interface LargeTopic {
  readonly name: string;
  /** The size of the topic's replicas on one broker. */
  readonly bytes: number;
  /** A config, as `name=value`, that frees about half of that. Absent if none would. */
  readonly limit?: string;
  /** Set instead, if much of it is older than this date and only kept because of skipped time. */
  readonly expiredBefore?: string;
}

export interface FillingDisk {
  readonly usedShare: number;
  /** The largest topics without a limit. Each `limit` keeps about what the topic has now. */
  readonly topics: readonly (LargeTopic & { readonly limit: string })[];
}

const TOPICS_SHOWN = 3;
/** A little under half, because up to a tenth more stays in the first segment. */
const KEPT_SHARE = 0.4;
/** Up to a fifth of a log is normally past its retention. */
const EXPIRED_SHARE_MIN = 0.2;
/** From this share of a disk on, health names the topics that can fill the rest. */
const FILLING_SHARE = 0.8;
/** Topics that together have less than a segment, and less than this share, are not what fills it. */
const NEGLIGIBLE_SHARE = 0.01;

type DiskOwner = Pick<OperationContext, 'host' | 'image' | 'config' | 'settings' | 'clock'>;

/** The topics on this broker's disk, largest first, each with its largest log. */
function topicsBySize(broker: DiskOwner) {
  const logs = new Map<Uuid, Log[]>();
  for (const { options, log } of broker.host.allReplicas()) {
    const { topicId } = options.id;
    if (!logs.has(topicId)) logs.set(topicId, []);
    logs.get(topicId)!.push(log);
  }
  const topics = [...logs].flatMap(([topicId, own]) => {
    const topic = broker.image().topicById(topicId);
    if (topic === undefined) return [];
    const config = topicConfigOf(topic.configs, broker.config);
    const archive = broker.settings.archive(topicId);
    return {
      name: topic.name,
      bytes: own.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      largest: own.reduce((a, b) => (b.sizeBytes > a.sizeBytes ? b : a)),
      config,
      localRetention: archive?.isTiered === true ? archive.localRetention : undefined,
      isOwn: isOwnTopic(topic.name),
      // A size limit would delete state, such as keys or streams, and not only old events.
      holdsState: isOwnTopic(topic.name) || isManagedByStreams(topic) || isCompacted(config),
    };
  });
  return topics.toSorted((a, b) => b.bytes - a.bytes);
}

/** Undefined unless the disk is at least 80% full, and has topics that grow without a limit. */
export function unlimitedTopicsIfFilling(
  broker: DiskOwner,
  space: { readonly size: number; readonly available: number } | undefined,
): FillingDisk | undefined {
  if (space === undefined || space.size === 0) return undefined;
  const usedShare = (space.size - space.available) / space.size;
  if (usedShare < FILLING_SHARE) return undefined;
  const unlimited = topicsBySize(broker).filter(({ holdsState, config, localRetention }) => {
    const limits = [config, localRetention ?? config];
    return !holdsState && limits.every((one) => one.retentionMs < 0 && one.retentionBytes < 0);
  });
  const total = unlimited.reduce((sum, { bytes }) => sum + bytes, 0);
  if (total < Math.min(SEGMENT_BYTES_FLOOR, NEGLIGIBLE_SHARE * space.size)) return undefined;
  const topics = unlimited
    .slice(0, TOPICS_SHOWN)
    .map(({ name, bytes, largest, localRetention }) => ({
      name,
      bytes,
      limit: sizeLimit(localRetention, roundUp(largest.sizeBytes)),
    }));
  return { usedShare, topics };
}

/** To two digits, so that a command does not change while someone copies it. */
function roundUp(bytes: number): number {
  const step = 10 ** Math.max(0, String(bytes).length - 2);
  return Math.ceil(bytes / step) * step;
}

function sizeLimit(localRetention: Retention | undefined, bytes: number): string {
  return `${localRetention === undefined ? '' : 'local.'}retention.bytes=${bytes}`;
}

/** Largest first. Undefined unless the disk is full. */
export function largestTopicsIfFull(broker: DiskOwner): LargeTopic[] | undefined {
  if ([...broker.host.allReplicas()].every(({ log }) => log.obstacle === undefined))
    return undefined;
  const topics = topicsBySize(broker).slice(0, TOPICS_SHOWN);
  return topics.map(({ name, bytes, largest, config, localRetention, isOwn, holdsState }) => {
    const { closed, open } = largest.rewriter;
    // A full disk has no room to rewrite a large segment.
    const hasSmallSegments =
      ((closed[0] ?? open)?.bytes ?? 0) <= Math.max(SEGMENT_BYTES_FLOOR, largest.sizeBytes / 2);
    const keptFromMs = broker.clock.now() - config.retentionMs;
    const isDeleted = !isOwn && isDeletedByRetention(config) && localRetention === undefined;
    const expires = isDeleted && config.retentionMs >= 0;
    // A size limit would also delete records that have not expired, on all brokers.
    if (expires && bytesBefore(largest, keptFromMs) > EXPIRED_SHARE_MIN * largest.sizeBytes)
      return { name, bytes, expiredBefore: new Date(keptFromMs).toISOString() };
    const limit = sizeLimit(localRetention, Math.floor(KEPT_SHARE * largest.sizeBytes));
    return { name, bytes, ...(!holdsState && hasSmallSegments && { limit }) };
  });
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
export function fullDiskReasons(
  disks: ReadonlyMap<NodeId, readonly LargeTopic[]>,
): HealthProblem[] {
  const reasons = new Map<string, HealthProblem>();
  for (const [nodeId, topics] of [...disks].toSorted(([a], [b]) => a - b)) {
    const [largest] = topics;
    if (largest === undefined || reasons.has(largest.name)) continue;
    const { name, limit, expiredBefore } = largest;
    const text = `The largest topics on the full disk of broker ${nodeId} are: ${showTopics(topics)}.`;
    const problem = { kind: 'largest-topics', subject: brokerSubject(nodeId) } as const;
    if (expiredBefore !== undefined) {
      reasons.set(name, {
        ...problem,
        text: `${text} It still holds expired records of ${name}, as a broker may for a day after an outage or a clock jump. If the brokers' clocks are right, delete those now.`,
        next: `npx flotilla topic trim ${shellOperand(name)} --before ${expiredBefore}`,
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
            ...problem,
            text: `${text} Enlarge the disk, or delete or trim one; \`topic trim\` first says what it would free.`,
            next: `npx flotilla topic describe ${shellOperand(name)}`,
          }
        : {
            ...problem,
            text: `${text} Enlarge the disk, or remove the older half of ${name} from it with a size limit.${caveat}`,
            next: `npx flotilla topic config ${shellOperand(name)} --set ${limit}`,
          },
    );
  }
  return [...reasons.values()];
}

/** As for full disks, brokers with the same largest topic share one warning. The fullest gives it. */
export function fillingDiskWarnings(disks: ReadonlyMap<NodeId, FillingDisk>): HealthWarning[] {
  const warnings = new Map<string, HealthWarning>();
  const fullestFirst = [...disks].toSorted(([a, x], [b, y]) => y.usedShare - x.usedShare || a - b);
  for (const [nodeId, { usedShare, topics }] of fullestFirst) {
    const [largest] = topics;
    if (largest === undefined || warnings.has(largest.name)) continue;
    warnings.set(largest.name, {
      kind: 'disk-filling',
      subject: brokerSubject(nodeId),
      text: `The disk of broker ${nodeId} is ${Math.floor(100 * usedShare)}% full. Its largest topics without a retention limit are: ${showTopics(topics)}. Enlarge the disk, or keep ${largest.name} at its present size, which deletes its oldest records from the disk as new ones arrive.`,
      command: `npx flotilla topic config ${shellOperand(largest.name)} --set ${largest.limit}`,
    });
  }
  return [...warnings.values()];
}

function showTopics(topics: readonly LargeTopic[]): string {
  return topics.map(({ name, bytes }) => `${name} (${showBytes(bytes)})`).join(', ');
}
