/** The settings for storing records on disk; part of `SETTINGS`. */
import { z } from 'zod';
import { defaultOf } from './memory-shares.ts';
import type { Setting } from './setting-definition.ts';

const INT32_MAX = 0x7fff_ffff;
const MIB = 1024 * 1024;
const DAY_MS = 24 * 60 * 60 * 1000;

const milliseconds = z.int().min(1).max(INT32_MAX);
/** -1 means no limit. */
const unlimited = z.int().min(-1);

export const LOG_SETTINGS = {
  'log.segment.bytes': {
    schema: z.int().min(1024).max(INT32_MAX),
    default: 1024 * MIB,
    unit: 'bytes',
    doc: 'A partition starts a new segment file at this size, for topics without `segment.bytes`. Setting this or `log.roll.ms` keeps segments from following the retention.',
  },
  'log.roll.ms': {
    schema: z.int().min(1),
    default: 7 * DAY_MS,
    unit: 'ms',
    doc: 'A partition starts a new segment file when the current one reaches this age, for topics without `segment.ms`.',
  },
  'log.retention.ms': {
    schema: unlimited,
    default: -1,
    unit: 'ms',
    doc: 'Segments whose newest record is older than this are deleted, for topics without `retention.ms`. -1 means no limit.',
  },
  'log.retention.bytes': {
    schema: unlimited,
    default: -1,
    unit: 'bytes',
    doc: 'The oldest segment of a partition is deleted if the others still have this size, for topics without `retention.bytes`. -1 means no limit.',
  },
  'log.retention.check.interval.ms': {
    schema: milliseconds,
    default: 300_000,
    unit: 'ms',
    doc: 'How often the broker checks for segments to delete. Partitions whose segments follow the retention are checked more often if their limits need it.',
  },
  'log.cleanup.policy': {
    schema: z.array(z.enum(['delete', 'compact'])).describe('a list of delete and compact'),
    default: ['delete'],
    doc: 'The cleanup policy for topics without `cleanup.policy`.',
  },
  'log.cleaner.min.cleanable.ratio': {
    schema: z.number().min(0).max(1),
    default: 0.5,
    doc: 'A log is compacted when the uncompacted fraction of its closed segments exceeds this ratio, for topics without `min.cleanable.dirty.ratio`.',
  },
  'log.cleaner.min.compaction.lag.ms': {
    schema: z.int().min(0),
    default: 0,
    unit: 'ms',
    doc: 'The minimum time before a record can be compacted, for topics without `min.compaction.lag.ms`.',
  },
  'log.cleaner.max.compaction.lag.ms': {
    schema: z.int().min(1),
    default: 7 * DAY_MS,
    unit: 'ms',
    doc: 'The maximum time that a record remains uncompacted, for topics without `max.compaction.lag.ms`.',
  },
  'log.cleaner.delete.retention.ms': {
    schema: z.int().min(0),
    default: DAY_MS,
    unit: 'ms',
    doc: 'How long tombstones are retained, for topics without `delete.retention.ms`.',
  },
  'log.cleaner.backoff.ms': {
    schema: milliseconds,
    default: 15_000,
    unit: 'ms',
    doc: 'How long the broker waits before it checks again when no log needs compaction.',
  },
  'log.cleaner.dedupe.buffer.size': {
    schema: z.int().min(24),
    ...defaultOf('keyMap'),
    unit: 'bytes',
    doc: 'The maximum memory for the key map during compaction, at 27 bytes per key. A log with more keys takes several passes. The memory is allocated only as needed during a pass.',
  },
  'log.cleaner.io.max.bytes.per.second': {
    schema: z.int().min(1024),
    default: Number.MAX_SAFE_INTEGER,
    unit: 'bytes',
    doc: 'The maximum number of bytes that compaction reads and writes per second, across all logs on the broker. It also limits the rewrite of a first segment that is mostly deleted.',
  },
  'log.durability': {
    schema: z.enum(['fsync']),
    default: 'fsync',
    doc: 'The durability of acknowledged writes. With `fsync`, a record counts as written once it is synced to disk, so it survives even if all brokers lose power at once. Acknowledging from the page cache is not supported.',
  },
  'journal.bytes': {
    schema: z.int().min(0).max(INT32_MAX),
    ...defaultOf('journal'),
    unit: 'bytes',
    doc: "The approximate size of the journal, on disk and in memory. Small writes from all partitions go to the journal first so that they can share a sync, and are later moved to the partitions' own files in bulk. With 0, every partition syncs its own files.",
  },
  'disk.reserve.bytes': {
    schema: z.int().min(0).max(INT32_MAX),
    default: 16 * MIB,
    unit: 'bytes',
    doc: 'The size of a reserve file that the broker releases when its disk is full, so that retention, topic deletion and metadata updates can still run. Writes resume when twice this amount is free. With 0, there is no reserve, and you have to free space manually.',
  },
  'flush.concurrency': {
    schema: z.int().min(1).max(128),
    default: 4,
    defaultDoc: '`28`, or `4` in a broker that is embedded in another application',
    doc: 'The maximum number of concurrent file syncs. Each sync occupies a libuv thread. `flotilla broker` starts 32 threads unless UV_THREADPOOL_SIZE is set, and then defaults to the number of threads minus four, but at least 4.',
  },
} as const satisfies Record<string, Setting>;
