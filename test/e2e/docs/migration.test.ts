// Goal: a kafkajs program can be migrated to flotilla/client by changing only its import and broker
// URL.
//
// Method: compare the two versions of the program in docs/examples, and run the migrated one
// against real brokers.
import { execFile } from 'node:child_process';
import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const EXAMPLES = join(ROOT, 'docs/examples');
const OURS = 'orders-flotilla.mjs';
const THEIRS = 'orders-kafkajs.mjs';

describe('migrating from kafkajs', () => {
  it('requires changing only the import and the URL of a program', () => {
    const [ours, theirs] = [OURS, THEIRS].map((file) =>
      readFileSync(join(EXAMPLES, file), 'utf8').split('\n'),
    );
    expect(ours).toHaveLength(theirs!.length);
    const changed = theirs!.flatMap((line, at) => (line === ours![at] ? [] : [[line, ours![at]]]));
    expect(changed).toEqual([
      ["import { Kafka } from 'kafkajs';", "import { Kafka } from 'flotilla/client';"],
      [
        "  brokers: [process.env.BROKER ?? 'localhost:9092'],",
        "  brokers: [process.env.BROKER ?? 'ws://localhost:8081'],",
      ],
    ]);
    const page = readFileSync(join(ROOT, 'docs/guides/from-kafkajs.md'), 'utf8');
    for (const [before, after] of changed) {
      expect(page).toContain(`-${before}`);
      expect(page).toContain(`+${after}`);
    }
  });

  it('the migrated example program processes all orders and commits their offsets', async () => {
    await using cluster = await startCluster({ brokers: 3 });
    // Run inside the built package, where the package can import itself by name.
    const dist = dirname(dirname(await builtCommand()));
    const program = join(dirname(dist), `${process.pid}-${OURS}`);
    copyFileSync(join(EXAMPLES, OURS), program);
    try {
      const { stdout, stderr } = await promisify(execFile)(process.execPath, [program], {
        env: { ...process.env, BROKER: cluster.url },
        timeout: WAIT_MS_MAX,
      });
      expect([stderr, stdout.trim().split('\n')]).toEqual([
        '',
        [
          'ada owes 62.5',
          'grace owes 62.5',
          'edsger owes 62.5',
          'barbara owes 62.5',
          'committed 100 of 100 orders',
        ],
      ]);
    } finally {
      rmSync(program);
    }
  });
});
