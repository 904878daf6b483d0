/** The limits on things that accumulate in a broker, which the broker and `doctor` warn about. */

/** A limit is reported once this fraction of it is used. */
export const LIMIT_WARNING_RATIO = 0.8;

export const LIMIT_USAGE_METRIC = 'flotilla_limit_usage_ratio';

/** What each limit counts, what happens when it is reached, and how to get below it again. */
export const LIMITS = {
  producers: {
    subject: 'idempotent producers',
    effect: 'idle producers are evicted before they expire',
    advice: 'reuse producers, lower producer.id.expiration.ms, or raise broker.producers.max',
  },
  'partition-producers': {
    subject: 'recently active idempotent producers in one partition',
    effect: 'producers that may still retry a batch are evicted',
    advice: 'reuse producers',
  },
  groups: {
    subject: 'consumer groups of one coordinator',
    effect: 'new groups cannot start',
    advice:
      'delete unused groups, lower offsets.retention.minutes, or raise coordinator.groups.max',
  },
  'share-groups': {
    subject: 'share groups of one coordinator',
    effect: 'new share groups cannot start',
    advice: 'delete unused share groups, or raise coordinator.groups.max',
  },
  'group-state': {
    subject: 'the state of one group coordinator',
    effect: 'new groups and the offsets of new partitions are rejected',
    advice: 'delete unused groups, or raise peer.frame.max.bytes',
  },
  'transaction-state': {
    subject: 'the state of one transaction coordinator',
    effect: 'new transactional IDs are rejected',
    advice:
      'reuse transactional IDs, lower transactional.id.expiration.ms, or raise peer.frame.max.bytes',
  },
  replicas: {
    subject: 'partition replicas',
    effect: 'new topics and partitions are rejected',
    advice: 'delete topics, add brokers, or raise broker.partitions.max',
  },
  streams: {
    subject: 'durable streams',
    effect: 'new streams are rejected',
    advice: 'delete streams, or raise streams.max',
  },
  'stream-state': {
    subject: 'the state of durable streams',
    effect: 'new streams are rejected',
    advice: 'delete streams, or raise streams.max',
  },
  'scheduled-records': {
    subject: 'scheduled records',
    effect: 'new scheduled records are rejected',
    advice: 'cancel scheduled records, or raise scheduled.records.max',
  },
  subscriptions: {
    subject: 'subscriptions',
    effect: 'new readers and consumers wait',
    advice: 'close readers, add brokers, or raise subscriptions.max',
  },
} as const;

export type LimitName = keyof typeof LIMITS;
