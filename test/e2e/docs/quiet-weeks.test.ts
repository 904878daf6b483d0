// Goal: the guides' programs that the simulator cannot run handle a record after 40 quiet days.
// Method: they run in Chromium or with PostgreSQL, against a test cluster whose clock jumps.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { Program } from '../../support/program.ts';
import { ROOT } from '../../support/built-command.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { codeBlocks } from '../../support/code-blocks.ts';
import { HAS_POSTGRES, Postgres } from '../../support/postgres.ts';
import { projectDirectory } from '../../support/project-directory.ts';

function codeOf(guide: string, { url }: TestCluster): string[] {
  const page = readFileSync(join(ROOT, `docs/guides/${guide}.md`), 'utf8');
  return codeBlocks(page.replaceAll('127.0.0.1:8081', new URL(url).host)).map(({ code }) => code);
}

async function passWeeks(cluster: TestCluster): Promise<void> {
  for (let days = 0; days < 40; days += 4) await cluster.advance('4d');
}

it.skipIf(chromiumPath === undefined).each([
  ['http', 'snacks'],
  ['json-socket', 'drinks'],
])('the page of the %s guide gets a record after 40 quiet days', async (guide, name) => {
  await using cluster = await startCluster({ brokers: 1, topics: { [name]: 1 } });
  await using browser = await chromium.launch({
    executablePath: chromiumPath!,
    args: ['--no-sandbox'],
  });
  const page = await browser.newPage({ bypassCSP: true });
  const lines: string[] = [];
  page.on('console', (message) => lines.push(message.text()));
  await page.goto(`${cluster.url.replace('ws:', 'http:')}/livez`);
  await page.addScriptTag({
    content: codeOf(guide, cluster).find((code) => code.includes('function follow'))!,
  });
  await using topic = cluster.kafka({ logLevel: 0 }).topic(name);
  // The page starts at the end of the topic, and does not say when.
  await expect.poll(() => topic.send({ value: 1 }).then(() => lines)).toContain('1');
  await topic.send({ value: 2 });
  await expect.poll(() => lines).toContain('2');
  await passWeeks(cluster);
  await topic.send({ value: 3 });
  await expect.poll(() => lines).toContain('3');
});

it.skipIf(!HAS_POSTGRES)(
  'the outbox and the read model apply a row after 40 quiet days',
  async () => {
    await using postgres = await Postgres.start();
    await using cluster = await startCluster({ brokers: 1, topics: { payments: 1 } });
    const directory = await projectDirectory();
    onTestFinished(() => removeSync(directory));
    symlinkSync(join(ROOT, 'node_modules/pg'), join(directory, 'node_modules/pg'));
    for (const code of codeOf('outbox', cluster)) {
      const [, name] = /^(?:\/\/|--) (\S+)\n/.exec(code) ?? [];
      if (name) outputFileSync(join(directory, name), code);
    }
    await postgres.run('psql', '-f', join(directory, 'schema.sql'));
    const { PGHOST: host, PGUSER: user, PGDATABASE: database } = postgres.env;
    const db = new pg.Client({ host, user, database, port: 5432 });
    await db.connect();
    await using _db = { [Symbol.asyncDispose]: () => db.end() };
    const start = (name: string) =>
      new Program([process.execPath, join(directory, name)], join(directory, 'log'), {
        env: postgres.env,
      });
    await using _relay = start('relay.mjs');
    await using _model = start('balances.mjs');
    const pay = async (cents: string): Promise<void> => {
      await db.query("INSERT INTO outbox (account, cents) VALUES ('ann', 5)");
      await expect
        .poll(async () => (await db.query('SELECT cents FROM balances')).rows)
        .toEqual([{ cents }]);
    };
    await pay('5');
    await passWeeks(cluster);
    await pay('10');
  },
);
