// Goal: the programs of docs/guides/outbox.md apply every row exactly once, whatever fails. Method:
// two instances of each run unchanged under a supervisor, with real brokers and a real PostgreSQL.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { Kafka } from '../../../src/client/index.ts';
import { Program } from '../../support/program.ts';
import { ROOT } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { HAS_POSTGRES, Postgres } from '../../support/postgres.ts';
import { projectDirectory } from '../../support/project-directory.ts';

const KILLS = 20;
const ROWS_PER_STEP = 150;
const ACCOUNTS = 30;
/** Sessions of dead members must expire on the way, some of them one after the other. */
const CATCH_UP = { timeout: 240_000, interval: 200 };

/** Restarts its program whenever that has ended. */
class Supervisor implements AsyncDisposable {
  program: Program;
  private readonly timer: NodeJS.Timeout;

  constructor(start: () => Program) {
    this.program = start();
    this.timer = setInterval(() => {
      if (!this.program.isRunning) this.program = start();
    }, 200);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.timer);
    await this.program.kill();
  }
}

it.skipIf(!HAS_POSTGRES)(
  'the outbox and the read model apply every row once through kills, a freeze, a restore and a rebuild',
  { timeout: 900_000 },
  async () => {
    await using postgres = await Postgres.start();
    await using cluster = await ClusterProcesses.start();
    await cluster.createTopic('payments', 3, { 'retention.ms': '-1' });
    const directory = await projectDirectory();
    onTestFinished(() => removeSync(directory));
    symlinkSync(join(ROOT, 'node_modules/pg'), join(directory, 'node_modules/pg'));
    const page = readFileSync(join(ROOT, 'docs/guides/outbox.md'), 'utf8');
    for (const [, name, code] of page.matchAll(/```\w+\n(?:\/\/|--) (\S+)\n([^]*?)```/g)) {
      const brokers = cluster.urls.join("', '");
      outputFileSync(join(directory, name!), code!.replace('ws://127.0.0.1:8081', brokers));
    }
    await postgres.run('psql', '-v', 'ON_ERROR_STOP=1', '-f', join(directory, 'schema.sql'));
    const { PGHOST: host, PGUSER: user, PGDATABASE: database } = postgres.env;
    const db = new pg.Client({ host, user, database, port: 5432 });
    await db.connect();
    await using _db = { [Symbol.asyncDispose]: () => db.end() };
    await using kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const admin = kafka.admin();
    await admin.connect();

    const supervise = (name: string): Supervisor =>
      new Supervisor(() => {
        const command = [process.execPath, join(directory, name)] as const;
        return new Program(command, join(directory, 'log'), { env: postgres.env });
      });
    await using relayA = supervise('relay.mjs');
    await using relayB = supervise('relay.mjs');
    await using modelA = supervise('balances.mjs');
    await using modelB = supervise('balances.mjs');

    const balances: Record<string, number> = {};
    let rows = 0;
    const insert = async (): Promise<void> => {
      const cents = Array.from({ length: ROWS_PER_STEP }, () => (rows += 1));
      const accounts = cents.map((n) => `a${n % ACCOUNTS}`);
      const statement =
        'INSERT INTO outbox (account, cents) SELECT * FROM unnest($1::text[], $2::int[])';
      await db.query(statement, [accounts, cents]);
      for (const [at, account] of accounts.entries()) {
        balances[account] = (balances[account] ?? 0) + cents[at]!;
      }
    };
    const count = async (table: string): Promise<number> =>
      (await db.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${table}`)).rows[0]!.n;
    const expectExact = async (): Promise<void> => {
      await expect.poll(() => count('outbox'), CATCH_UP).toBe(0);
      await expect.poll(() => count('applied'), CATCH_UP).toBe(rows);
      const model = await db.query<{ account: string; cents: string }>('TABLE balances');
      const found = model.rows.map(({ account, cents }) => [account, Number(cents)]);
      expect(Object.fromEntries(found)).toEqual(balances);
    };
    const untilBothRead = (): Promise<void> =>
      expect
        .poll(async () => (await admin.describeGroups(['balances'])).groups[0], CATCH_UP)
        .toMatchObject({ state: 'Stable', members: [{}, {}] });

    await insert();
    await expectExact();
    await postgres.run('pg_dump', '-Fc', '-f', 'backup');

    // A killed member holds its group up for seconds, so most kills come between two catch-ups.
    const victims = [relayA, modelA, relayB, modelB];
    for (let kill = 0; kill < KILLS; kill += 1) {
      await insert();
      await sleep((kill * 37) % 160);
      await victims[kill % victims.length]!.program.kill();
      if (kill % victims.length === victims.length - 1) await expectExact();
    }

    // The rows of a relay that died before its commit are sent again.
    const sent = (await kafka.topic('payments').read({ until: 'now' }).next()).value!;
    await kafka.topic('payments').send({ key: sent.key, value: sent.value });

    // The lock keeps both members inside a transaction, so one freezes with records in its hands.
    await untilBothRead();
    await db.query('BEGIN; LOCK TABLE applied');
    await postgres.run(
      'psql',
      '-c',
      `INSERT INTO outbox (account, cents) SELECT 'a' || n, 0 FROM generate_series(0, ${ACCOUNTS - 1}) n`,
    );
    rows += ACCOUNTS;
    await expect.poll(() => count('pg_locks WHERE NOT granted'), CATCH_UP).toBe(2);
    const frozen = modelA.program;
    frozen.signal('SIGSTOP');
    await db.query('COMMIT');
    await insert();
    await expectExact();
    frozen.signal('SIGCONT');

    await insert();
    const leader = await cluster.leaderOf({ topic: 'payments', partition: 0 });
    await cluster.kill9(leader);
    await insert();
    await expectExact();
    await cluster.restart(leader);

    // The members run on, with positions that the database no longer has.
    await expect
      .poll(() => postgres.run('pg_restore', '--clean', '-1', '-d', 'postgres', 'backup'), CATCH_UP)
      .toBe('');
    await insert();
    await expectExact();

    await db.query('TRUNCATE positions, applied, balances');
    await Promise.all([modelA, modelB].map(({ program }) => program.kill()));
    await expectExact();
    const lags = async (): Promise<number[]> => {
      const [group] = await admin.fetchOffsets({ groupId: 'balances', topics: ['payments'] });
      const ends = await admin.fetchTopicOffsets('payments');
      return group!.partitions.map(
        ({ partition, offset }) =>
          Number(ends.find((end) => end.partition === partition)!.high) - Number(offset),
      );
    };
    await expect.poll(lags, CATCH_UP).toEqual([0, 0, 0]);
  },
);
