import { expect, test } from 'vitest';
import { fullDiskReasons } from '../../../../../src/broker/diagnostics/health/full-disk.ts';
import { nodeId } from '../../../../../src/model/ids.ts';

function adviceFor(limit: string): string {
  return fullDiskReasons(new Map([[nodeId(1), [{ name: 't', bytes: 1000, limit }]]]))[0]!.text;
}

test('the advice for a tiered topic says that its limit frees only uploaded records', () => {
  expect(adviceFor('local.retention.bytes=400')).toContain('archive status');
  expect(adviceFor('retention.bytes=400')).not.toContain('archive status');
});
