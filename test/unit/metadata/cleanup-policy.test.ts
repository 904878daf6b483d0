// Goal: a topic cannot use a cleanup.policy other than `delete` until all brokers are upgraded,
// because older brokers would still delete its records by age. Also, max.compaction.lag.ms must not
// be below min.compaction.lag.ms.
import { describe, expect, it } from 'vitest';
import { Metadata } from './samples.ts';

describe('cleanup.policy', () => {
  it.each(['compact', 'compact,delete', 'delete, compact', ''])('can be set to "%s"', (policy) => {
    const configs = { 'cleanup.policy': policy };
    const upgraded = Metadata.upgraded(3);
    upgraded.create('new', 1, 3, configs);
    expect(upgraded.image.topic('new')?.configs.get('cleanup.policy')).toBe(policy);
  });
});

describe('min.compaction.lag.ms and max.compaction.lag.ms', () => {
  it('are rejected if the maximum is below the minimum, even when only one of them changes', () => {
    const metadata = Metadata.upgraded(3);
    metadata.create('demo', 1, 3, { 'min.compaction.lag.ms': '1000' });
    const alter = (changes: Record<string, string | null>) =>
      ({ kind: 'alter-topic-config', name: 'demo', changes }) as const;
    expect(metadata.refusal(alter({ 'max.compaction.lag.ms': '999' }))).toEqual({
      error: 'INVALID_CONFIG',
      message:
        'max.compaction.lag.ms is 999; it must be at least min.compaction.lag.ms, which is 1000.',
    });
    metadata.handle(alter({ 'max.compaction.lag.ms': '1000' }));
    expect(metadata.refusal(alter({ 'min.compaction.lag.ms': '1001' })).error).toBe(
      'INVALID_CONFIG',
    );
    metadata.handle(alter({ 'min.compaction.lag.ms': null, 'max.compaction.lag.ms': '1' }));
  });

  it('accept a minimum above the built-in maximum', () => {
    const metadata = Metadata.upgraded(3);
    metadata.create('demo', 1, 3, { 'min.compaction.lag.ms': '2592000000' });
    expect(metadata.image.topic('demo')?.configs.get('min.compaction.lag.ms')).toBe('2592000000');
  });
});
