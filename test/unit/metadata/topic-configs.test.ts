// Goal: a topic-level config overrides the broker's setting, which overrides the default.
// Describing a config also reports which of the three its value came from.
// Method: one topic is checked both with and without broker-level settings.
import { describe, expect, it } from 'vitest';
import {
  describeTopicConfig,
  effectiveTopicConfig,
  TOPIC_SETTING_NAMES,
  TOPIC_SETTINGS,
} from '../../../src/metadata/topic-configs.ts';
import { configOf, Metadata } from './samples.ts';

const BROKER = configOf({ 'log.retention.ms': 5000, 'min.insync.replicas': '2' });

function topicWith(configs: Record<string, string>): Metadata {
  const metadata = new Metadata(3);
  metadata.create('demo', 1, 3, configs);
  return metadata;
}

describe('the config of a topic', () => {
  it('has the same defaults as Kafka', () => {
    expect(effectiveTopicConfig(topicWith({}).image, 'demo', configOf())).toEqual({
      cleanupPolicy: ['delete'],
      minCleanableDirtyRatio: 0.5,
      deleteTopicEnable: true,
      deleteRetentionMs: 24 * 3_600_000,
      maxMessageBytes: 1_048_588,
      messageTimestampType: 'CreateTime',
      messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
      messageTimestampAfterMaxMs: 3_600_000,
      minInsyncReplicas: 1,
      minCompactionLagMs: 0,
      maxCompactionLagMs: 604_800_000,
      retentionBytes: -1,
      retentionMs: -1,
      segmentBytes: 1_073_741_824,
      segmentMs: 604_800_000,
      errorsDeadletterqueueGroupEnable: false,
      remoteStorageEnable: false,
      remoteLogCopyDisable: false,
      localRetentionBytes: -2,
      localRetentionMs: -2,
    });
  });

  it('uses the topic-level value in preference to the broker default', () => {
    const { image } = topicWith({
      'retention.ms': '-1',
      'message.timestamp.type': 'LogAppendTime',
    });
    expect(effectiveTopicConfig(image, 'demo', BROKER)).toMatchObject({
      retentionMs: -1,
      minInsyncReplicas: 2,
      messageTimestampType: 'LogAppendTime',
    });
  });

  it('is described with each value exactly as it was set, and with its source (topic, broker or default)', () => {
    const { image } = topicWith({ 'segment.ms': '9223372036854775807', 'flush.messages': '1' });
    const entries = describeTopicConfig(image, 'demo', BROKER);
    expect(entries.map((entry) => entry.name)).toEqual(
      TOPIC_SETTING_NAMES.filter((name) => TOPIC_SETTINGS[name]!.isUnlisted !== true),
    );
    const entry = (name: string) => entries.find((candidate) => candidate.name === name);
    expect(entry('segment.ms')).toMatchObject({ value: '9223372036854775807', source: 'topic' });
    expect(entry('retention.ms')).toMatchObject({
      value: '5000',
      source: 'broker',
      hasEffect: true,
    });
    expect(entry('segment.bytes')).toMatchObject({ value: '1073741824', source: 'default' });
    expect(entry('flush.messages')).toMatchObject({
      value: '1',
      source: 'topic',
      hasEffect: false,
    });
    expect(entry('flush.ms')).toMatchObject({ value: '9223372036854775807', source: 'default' });
    expect(entries.every(({ documentation }) => /^[A-Z].*\.$/s.test(documentation))).toBe(true);
  });

  it('can be described and copied to a new topic without changing any effective value', () => {
    const copied = Object.fromEntries(
      describeTopicConfig(topicWith({}).image, 'demo', BROKER).map((e) => [e.name, e.value]),
    );
    const { image } = topicWith(copied);
    expect(effectiveTopicConfig(image, 'demo', configOf())).toEqual(
      effectiveTopicConfig(topicWith({}).image, 'demo', BROKER),
    );
  });

  it('cannot be read or described if the topic does not exist', () => {
    const { image } = new Metadata(3);
    expect(() => effectiveTopicConfig(image, 'demo', BROKER)).toThrow('no topic');
    expect(() => describeTopicConfig(image, 'demo', BROKER)).toThrow('no topic');
  });
});
