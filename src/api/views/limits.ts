/** The limits on things that accumulate in a broker, which the broker and `doctor` warn about. */
import {
  adviceOn,
  largestKindOf,
  showLargest,
  totalOf,
  type StateUsage,
} from '../../model/state-limit.ts';

/** A limit is reported once this fraction of it is used. */
export const LIMIT_WARNING_RATIO = 0.8;

export const LIMIT_USAGE_METRIC = 'flotilla_limit_usage_ratio';
export const STATE_BYTES_METRIC = 'flotilla_state_bytes';
export const STATE_LIMIT_METRIC = 'flotilla_state_limit_bytes';

/** What each limit counts, what happens when it is reached, and how to get below it again. */
const LIMITS = {
  'state-memory': {
    subject: 'memory for replicated state',
    effect: 'new entries of the largest kind are rejected',
    advice: 'give the broker more memory',
  },
  producers: {
    subject: 'idempotent producers',
    effect: 'idle producers are evicted before they expire',
    advice: 'reuse producers, lower producer.id.expiration.ms',
    setting: 'broker.producers.max',
  },
  'partition-producers': {
    subject: 'recently active idempotent producers in one partition',
    effect: 'producers that may still retry a batch are evicted',
    advice: 'reuse producers',
  },
  groups: {
    subject: 'consumer groups of one coordinator',
    effect: 'new groups cannot start',
    advice: 'delete unused groups, lower offsets.retention.minutes',
    setting: 'coordinator.groups.max',
  },
  'share-groups': {
    subject: 'share groups of one coordinator',
    effect: 'new share groups cannot start',
    advice: 'delete unused share groups',
    setting: 'coordinator.groups.max',
  },
  'group-state': {
    subject: 'the state of one group coordinator',
    effect: 'new groups and the offsets of new partitions are rejected',
    advice: 'delete unused groups',
    setting: 'peer.frame.max.bytes',
  },
  'transaction-state': {
    subject: 'the state of one transaction coordinator',
    effect: 'new transactional IDs are rejected',
    advice: 'reuse transactional IDs, lower transactional.id.expiration.ms',
    setting: 'peer.frame.max.bytes',
  },
  replicas: {
    subject: 'partition replicas',
    effect: 'new topics and partitions are rejected',
    advice: 'delete topics, add brokers',
    setting: 'broker.partitions.max',
  },
  streams: {
    subject: 'durable streams',
    effect: 'new streams are rejected',
    advice: 'delete streams',
    setting: 'streams.max',
  },
  'stream-state': {
    subject: 'the state of durable streams',
    effect: 'new streams are rejected',
    advice: 'delete streams',
    setting: 'streams.max',
  },
  'scheduled-records': {
    subject: 'scheduled records',
    effect: 'new scheduled records are rejected',
    advice: 'cancel scheduled records',
    setting: 'scheduled.records.max',
  },
  subscriptions: {
    subject: 'subscriptions',
    effect: 'new readers and consumers wait',
    advice: 'close readers, add brokers, or raise subscriptions.max',
  },
} as const;

export type LimitName = keyof typeof LIMITS;

export const LIMIT_NAMES = Object.keys(LIMITS) as LimitName[];

interface LimitText {
  readonly subject: string;
  readonly effect: string;
  readonly advice: string;
  /** The setting that allows more replicated state. */
  readonly setting?: string;
}

export function describeLimit(limit: LimitName, state: StateUsage | undefined): LimitText {
  const { subject, effect, advice, setting }: LimitText = LIMITS[limit];
  if (limit === 'state-memory' && state !== undefined) {
    const largest = `${subject}, of which ${showLargest(state)}`;
    return { subject: largest, effect, advice: adviceOn(largestKindOf(state)) };
  }
  const isMemoryLow = state !== undefined && totalOf(state) >= LIMIT_WARNING_RATIO * state.bytesMax;
  if (setting === undefined || isMemoryLow) return { subject, effect, advice };
  return { subject, effect, advice: `${advice}, or raise ${setting}` };
}
