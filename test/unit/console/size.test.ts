// Goal: the console's compressed assets stay within their size limit, and the initial load is only
// a small part of that.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { bundleConsole } from '../../../config/tooling/build/bundle-console.mjs';
import { bytesMaxOf } from '../../support/size-limits.ts';

/**
 * The limit on the compressed size of the console's initial load, which is the overview page. The
 * code for the other pages is loaded on demand.
 */
const START_BYTES_MAX = 60_000;

it('the compressed console stays within its size limit, and its initial load is less than half of that', async () => {
  const dist = mkdtempSync(join(tmpdir(), 'flotilla-console-'));
  try {
    await bundleConsole(dist);
    const sizes = new Map(
      readdirSync(join(dist, 'console'))
        .filter((name) => /\.(?:js|css|svg)$/.test(name))
        .map((name) => [name, gzipSync(readFileSync(join(dist, 'console', name))).length]),
    );
    const sum = (names: Iterable<string>): number =>
      [...names].reduce((bytes, name) => bytes + sizes.get(name)!, 0);
    expect(sizes.size).toBeGreaterThan(3);
    console.log(`The size of console is ${sum(sizes.keys())} bytes.`);
    expect(sum(sizes.keys())).toBeLessThanOrEqual(bytesMaxOf('console'));
    const start = JSON.parse(readFileSync(join(dist, 'console/start.json'), 'utf8')) as {
      readonly script: string;
      readonly style: string;
      readonly modules: readonly string[];
    };
    expect(sum([start.script, start.style, ...start.modules])).toBeLessThanOrEqual(START_BYTES_MAX);
  } finally {
    rmSync(dist, { recursive: true });
  }
});
