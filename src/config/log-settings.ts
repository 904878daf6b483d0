/** The settings for storing records on disk; part of `SETTINGS`. */
import { z } from 'zod';
import type { Setting } from './setting.ts';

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
    doc: 'A partition starts a new segment file at this size, for topics without `segment.bytes`.',
  },
  'log.roll.ms': {
    schema: z.int().min(1),
    default: 7 * DAY_MS,
    unit: 'ms',
    doc: 'A partition starts a new segment file when the current one reaches this age, for topics without `segment.ms`.',
  },
  'log.retention.ms': {
    schema: unlimited,
    default: 7 * DAY_MS,
    unit: 'ms',
    doc: 'Segments whose newest record is older than this are deleted, for topics without `retention.ms`. -1 means no limit.',
  },
  'log.retention.bytes': {
    schema: unlimited,
    default: -1,
    unit: 'bytes',
    doc: 'The oldest segments of a partition are deleted while it is larger than this, for topics without `retention.bytes`. -1 means no limit.',
  },
  'log.retention.check.interval.ms': {
    schema: milliseconds,
    default: 300_000,
    unit: 'ms',
    doc: 'How often the broker checks for segments to delete.',
  },
  'log.cleanup.policy': {
    schema: z.array(z.enum(['delete', 'compact'])).describe('a list of delete and compact'),
    default: ['delete'],
    doc: 'What happens to old records, for topics without `cleanup.policy`. In an upgraded cluster, change it after `cluster upgrade --finalize`: older brokers know only delete.',
  },
  'log.cleaner.min.cleanable.ratio': {
    schema: z.number().min(0).max(1),
    default: 0.5,
    doc: 'A log is compacted when more than this share of its closed segments is new since it was compacted last, for topics without `min.cleanable.dirty.ratio`.',
  },
  'log.cleaner.min.compaction.lag.ms': {
    schema: z.int().min(0),
    default: 0,
    unit: 'ms',
    doc: 'How long a record stays as it is, for topics without `min.compaction.lag.ms`.',
  },
  'log.cleaner.max.compaction.lag.ms': {
    schema: z.int().min(1),
    default: Number.MAX_SAFE_INTEGER,
    unit: 'ms',
    doc: 'After how long a record is compacted at the latest, for topics without `max.compaction.lag.ms`.',
  },
  'log.cleaner.delete.retention.ms': {
    schema: z.int().min(0),
    default: DAY_MS,
    unit: 'ms',
    doc: 'How long the deletion of a key stays readable, for topics without `delete.retention.ms`.',
  },
  'log.cleaner.backoff.ms': {
    schema: milliseconds,
    default: 15_000,
    unit: 'ms',
    doc: 'How long the broker waits when no log is to be compacted, before it looks again.',
  },
  'log.cleaner.dedupe.buffer.size': {
    schema: z.int().min(24),
    default: 128 * MIB,
    unit: 'bytes',
    doc: 'The most memory for the keys of a log that is compacted, at 27 bytes a key. A log with more keys takes several passes. Memory is taken only while a log is compacted, and no more than it needs.',
  },
  'log.cleaner.io.max.bytes.per.second': {
    schema: z.int().min(1024),
    default: Number.MAX_SAFE_INTEGER,
    unit: 'bytes',
    doc: 'How much compaction reads and writes at most in a second, for all logs of the broker together.',
  },
  'log.durability': {
    schema: z.enum(['fsync']),
    default: 'fsync',
    doc: 'When a record counts as written: after it is synced to disk. An acknowledged record survives even if all brokers lose power at once. Acknowledging from the page cache is not supported yet.',
  },
  'journal.bytes': {
    schema: z.int().min(0).max(INT32_MAX),
    default: 64 * MIB,
    unit: 'bytes',
    doc: 'Small writes of all partitions go to one journal and share its syncs; later they move to the files of their partitions, many at once. This is roughly how much the journal holds, on disk and in memory. With 0, every partition syncs its own files.',
  },
  'disk.reserve.bytes': {
    schema: z.int().min(0).max(INT32_MAX),
    default: 16 * MIB,
    unit: 'bytes',
    doc: 'The size of a file that the broker gives up when its disk is full, so that there is room for what frees some: retention, deletions and what it has to hear of them. Records wait until twice as much is free. With 0 there is no such file, and somebody has to make room by hand.',
  },
  threads: {
    schema: z.int().min(1).max(64),
    default: 1,
    doc: 'Has no effect: a broker runs one thread, and logs a warning if this is above 1. To use more cores, run several brokers on the machine with `flotilla broker start --brokers N`.',
  },
  'flush.concurrency': {
    schema: z.int().min(1).max(128),
    default: 4,
    doc: 'How many log files are synced at the same time. Each sync occupies a libuv thread. `flotilla broker` starts 32 threads unless UV_THREADPOOL_SIZE is set, and then defaults to four fewer than there are threads (28), but at least 4. A broker embedded in another program defaults to 4.',
  },
} as const satisfies Record<string, Setting>;
