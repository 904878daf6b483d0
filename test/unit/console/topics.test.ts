// Goal: topic rates and settings are displayed in a readable form. Method: examples.
import { expect, it } from 'vitest';
import { Rates } from '../../../src/console/topics/rates.ts';
import { settingText } from '../../../src/console/topics/format-setting-value.ts';

it('the throughput shown for a topic is available after the second sample, tracks changes, and drops to zero when the topic is idle', () => {
  const rates = new Rates();
  const at = (ms: number, value: number | null): number | undefined => {
    rates.add('orders', value, ms);
    return rates.of('orders', ms);
  };
  expect(at(0, 100)).toBeUndefined();
  expect(at(5000, 600)).toBe(100);
  expect(at(10_000, 1100)).toBe(100);
  expect(at(20_000, 1100)).toBe(0);
  // The topic was deleted and recreated.
  expect(at(21_000, 5)).toBeUndefined();
  expect(at(22_000, null)).toBeUndefined();
});

it.each([
  ['retention.ms', '604800000', '7 d'],
  ['retention.ms', '-1', 'no limit'],
  ['flush.ms', '9223372036854775807', 'no limit'],
  ['segment.bytes', '1073741824', '1.07 GB'],
  ['min.insync.replicas', '2', '2'],
  ['cleanup.policy', 'delete', 'delete'],
  ['leader.replication.throttled.replicas', '', ''],
])(
  'topic config values are shown in a human-readable form (here %s=%s is shown as %s)',
  (name, value, text) => {
    expect(settingText(name, value)).toBe(text);
  },
);
