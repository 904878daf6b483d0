/** The settings of groups with the new consumer protocol, and of share groups; part of `SETTINGS`. */
import { z } from 'zod';
import type { Setting } from './setting-definition.ts';

const INT32_MAX = 0x7fff_ffff;

const milliseconds = z.int().min(1).max(INT32_MAX);
const pause = z.int().min(0).max(INT32_MAX);
/** The maximum is 32,767, because the wire format stores the delivery count as an int16. */
const deliveries = z.int().min(1).max(0x7fff);
const locks = z.int().min(1).max(100_000);

function time(value: number, doc: string, schema = milliseconds) {
  return { schema, default: value, unit: 'ms', doc };
}

function least(config: string, kafka: string): string {
  return `The lowest \`${config}\` that a group may set. The default in Kafka is ${kafka}.`;
}

function most(config: string, kafka: string): string {
  return `The highest \`${config}\` that a group may set. The default in Kafka is ${kafka}.`;
}

export const GROUP_KIND_SETTINGS = {
  'group.consumer.session.timeout.ms': time(
    45_000,
    'A member without a heartbeat for this long is removed, in groups without `consumer.session.timeout.ms`.',
  ),
  'group.consumer.min.session.timeout.ms': time(
    6000,
    least('consumer.session.timeout.ms', '45,000'),
  ),
  'group.consumer.max.session.timeout.ms': time(
    1_800_000,
    most('consumer.session.timeout.ms', '60,000'),
  ),
  'group.consumer.heartbeat.interval.ms': time(
    5000,
    'How often members send heartbeats, in groups without `consumer.heartbeat.interval.ms`.',
  ),
  'group.consumer.min.heartbeat.interval.ms': time(
    500,
    least('consumer.heartbeat.interval.ms', '5,000'),
  ),
  'group.consumer.max.heartbeat.interval.ms': time(
    60_000,
    most('consumer.heartbeat.interval.ms', '15,000'),
  ),
  'group.consumer.assignment.interval.ms': time(
    1000,
    'The shortest time between two assignments of a group without `consumer.assignment.interval.ms`.',
    pause,
  ),
  'group.consumer.min.assignment.interval.ms': time(
    0,
    'The lowest `consumer.assignment.interval.ms` that a group may set.',
    pause,
  ),
  'group.consumer.max.assignment.interval.ms': time(
    15_000,
    'The highest `consumer.assignment.interval.ms` that a group may set.',
    pause,
  ),
  'group.consumer.migration.policy': {
    schema: z.enum(['bidirectional', 'upgrade', 'downgrade', 'disabled']),
    default: 'bidirectional',
    doc: 'Whether a group with active members may switch from the classic protocol to the new one (upgrade), back (downgrade), or both. An empty group always adopts the protocol of its next member.',
  },

  'group.share.session.timeout.ms': time(
    45_000,
    'A member without a heartbeat for this long is removed, in share groups without `share.session.timeout.ms`.',
  ),
  'group.share.min.session.timeout.ms': time(6000, least('share.session.timeout.ms', '45,000')),
  'group.share.max.session.timeout.ms': time(1_800_000, most('share.session.timeout.ms', '60,000')),
  'group.share.heartbeat.interval.ms': time(
    5000,
    'How often members send heartbeats, in share groups without `share.heartbeat.interval.ms`.',
  ),
  'group.share.min.heartbeat.interval.ms': time(500, least('share.heartbeat.interval.ms', '5,000')),
  'group.share.max.heartbeat.interval.ms': time(
    60_000,
    most('share.heartbeat.interval.ms', '15,000'),
  ),
  'group.share.record.lock.duration.ms': time(
    30_000,
    "How long a Kafka client's lock on a record lasts, in share groups without `share.record.lock.duration.ms`.",
  ),
  'group.share.min.record.lock.duration.ms': time(
    1000,
    least('share.record.lock.duration.ms', '15,000'),
  ),
  'group.share.max.record.lock.duration.ms': time(
    3_600_000,
    most('share.record.lock.duration.ms', '60,000'),
  ),
  'group.share.delivery.count.limit': {
    schema: deliveries,
    default: 5,
    doc: 'The maximum number of delivery attempts per record, in share groups without `share.delivery.count.limit`.',
  },
  'group.share.min.delivery.count.limit': {
    schema: deliveries,
    default: 1,
    doc: least('share.delivery.count.limit', '2'),
  },
  'group.share.max.delivery.count.limit': {
    schema: deliveries,
    default: 100,
    doc: most('share.delivery.count.limit', '10'),
  },
  'group.share.partition.max.record.locks': {
    schema: locks,
    default: 2000,
    doc: 'The maximum number of unfinished records per partition, in share groups without `share.partition.max.record.locks`.',
  },
  'group.share.min.partition.max.record.locks': {
    schema: locks,
    default: 1,
    doc: least('share.partition.max.record.locks', '100'),
  },
  'group.share.max.partition.max.record.locks': {
    schema: locks,
    default: 10_000,
    doc: most('share.partition.max.record.locks', '4,000'),
  },
  'group.share.max.share.sessions': {
    schema: z.int().min(1).max(1_000_000),
    default: 2000,
    doc: 'The maximum number of Kafka share sessions on this broker. Further consumers get SHARE_SESSION_LIMIT_REACHED and retry.',
  },
  'errors.deadletterqueue.topic.name.prefix': {
    schema: z.string().max(249).describe('text, which may be empty'),
    default: 'dlq.',
    doc: 'The required prefix for the names of dead-letter topics. An empty prefix allows any name.',
  },
  'errors.deadletterqueue.auto.create.topics.enable': {
    schema: z.boolean(),
    default: false,
    doc: 'Whether a share group may use a dead-letter topic that does not exist yet. The broker creates it when it writes the first dead letter.',
  },
} as const satisfies Record<string, Setting>;
