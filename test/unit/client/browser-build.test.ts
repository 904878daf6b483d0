// Goal: the client's browser bundles stay within their size budgets, and contain no Node code.
// Method: esbuild builds each bundle. The `browser` field of src/protocol/package.json swaps the
// generated protobuf code for a smaller, table-driven version. Sizes are measured after
// minification and gzip.
import { describe, expect, it } from 'vitest';
import {
  type BrowserEntry,
  modulesForBrowser,
  scriptForBrowser,
} from '../../support/browser-bundle.ts';
import { bytesMaxOf } from '../../support/size-limits.ts';

const KIB = 1024;

/**
 * The size limit of each build. The project guarantees the limit for `core`. The other two limits
 * only catch accidental growth.
 *
 * Some code is loaded on demand: the login code in `core`, and the group protocol messages in
 * the `core` and `light` builds. The error classes for authentication and authorization are always
 * included.
 */
const BYTES_MAX: Record<BrowserEntry, number> = {
  core: 25 * KIB,
  light: bytesMaxOf('light'),
  browser: bytesMaxOf('browser'),
};

describe.each(Object.entries(BYTES_MAX))('the %s build', (entry, bytesMax) => {
  it(`is at most ${bytesMax} bytes in size, and contains no code from Node, protobufjs or Long`, async () => {
    const { gzippedBytes, inputs } = await modulesForBrowser(entry as BrowserEntry);
    console.log(`The size of ${entry} is ${gzippedBytes} bytes.`);
    expect(gzippedBytes).toBeLessThanOrEqual(bytesMax);
    expect(
      inputs.filter((file) => /node_modules|protocol\/generated\/\w+\.js|\/node\//.test(file)),
    ).toEqual([]);
    expect(inputs.length).toBeGreaterThan(20);
    // The bundle may include only the share consumer's entry module, which validates the options.
    // The rest of the share consumer is loaded on first use.
    const ofQueues = inputs.filter((file) => /\/share[/-]/.test(file));
    expect(ofQueues).toEqual(entry === 'browser' ? ['src/client/share/consumer.ts'] : []);
    // A failed download of this code would end the reads that are starting.
    expect(inputs.includes('src/client/login/authenticator.ts')).toBe(entry !== 'core');
    if (entry === 'core')
      expect(inputs.filter((file) => /client\/(admin|consumer|producer)\//.test(file))).toEqual([]);
  });
});

// The type check allows these methods, because brokers use them.
it('calls no method of Node 26 that the oldest supported browsers lack', async () => {
  const script = await scriptForBrowser('browser', 'flotilla');
  expect(script.match(/\.getOrInsert\w*|Math\.sumPrecise|Iterator\.concat/g)).toBeNull();
});
