// Goal: the sentence about a topic's retention follows its policy. Method: a table of configs.
import { expect, test } from 'vitest';
import { retentionText } from '../../../src/model/retention-text.ts';

test.each([
  ['delete', '-1', '-1', 'Keeps records forever.'],
  ['delete', '604800000', '-1', 'Keeps records for 7 d.'],
  ['delete', '60000', '5000000', 'Keeps records for 1 min, up to 5.0 MB per partition.'],
  ['compact', '60000', '-1', "Keeps each key's latest record."],
  ['compact,delete', '60000', '-1', "Keeps each key's latest record for 1 min."],
  ['delete', undefined, '-1', undefined],
])('%s with retention.ms=%s and retention.bytes=%s: %s', (policy, ms, bytes, text) => {
  const configs: Record<string, string | undefined> = {
    'cleanup.policy': policy,
    'retention.ms': ms,
    'retention.bytes': bytes,
  };
  expect(retentionText((name) => configs[name])).toBe(text);
});
