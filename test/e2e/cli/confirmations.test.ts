// Goal: a person at a terminal is asked before something is destroyed, wherever the output goes.
// Method: real commands on a pseudo-terminal of util-linux's `script`, with all output discarded.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { Kafka } from '../../../src/client/index.ts';

describe.runIf(spawnSync('script', ['-qec', 'true', '/dev/null']).status === 0)(
  'at a terminal',
  () => {
    let cluster: ClusterProcesses;

    async function run(line: string, input = ''): Promise<string> {
      const { code, stdout, stderr } = await flotilla(
        [...line.split(' '), '--broker', cluster.urls[0]!],
        { input },
      );
      expect(code, stderr).toBe(0);
      return stdout.toString();
    }

    /** Each letter of `answers` answers one question. `meanwhile` runs before the first. */
    async function type(
      line: string,
      answers: string,
      meanwhile?: () => Promise<unknown>,
    ): Promise<{ code: number; screen: string }> {
      const command = `'${process.execPath}' '${await builtCommand()}' ${line} --broker ${cluster.urls[0]} > /dev/null 2>&1`;
      const child = spawn('script', ['-qec', command, '/dev/null']);
      let screen = '';
      let asked = 0;
      child.stdout.on('data', (chunk: Buffer) => {
        screen += chunk.toString();
        if (!screen.endsWith('[y/N] ')) return;
        const answer = answers[asked] ?? 'n';
        const waiting = asked === 0 ? meanwhile?.() : undefined;
        asked += 1;
        void Promise.resolve(waiting).finally(() => child.stdin.write(`${answer}\n`));
      });
      const [code] = (await once(child, 'close')) as [number];
      return { code, screen };
    }

    beforeAll(async () => {
      cluster = await ClusterProcesses.start({ settings: { 'log.retention.ms': 1 } });
      await run('topic create orders --config retention.ms=30d');
      await run('topic create empty');
      await run('produce orders', 'a\nb\nc\n');
      const producer = new Kafka({ brokers: cluster.urls }).producer();
      await producer.connect();
      await producer.schedule({ topic: 'orders', messages: [{ value: 'later' }], delay: '1h' });
      await producer.disconnect();
      await run('topic create prices --config cleanup.policy=compact');
      await run('topic create no-prices --like prices');
      await run('produce prices -k tea', '3\n');
      await run('topic create ledger --like orders --config delete.topic.enable=false');
      await run('produce ledger', 'a\n');
      await run('user add ann', 'a long password');
    });
    afterAll(() => cluster.stop());

    it.each([
      ['topic delete orders', 'up to 3 records'],
      ['topic config orders --set retention.ms=1', 'up to 3 records older than 1 ms'],
      ['topic config orders --unset retention.ms', 'up to 3 records older than'],
      ['topic config orders --set retention.bytes=10', 'the oldest of 3 records'],
      ['topic config orders --set cleanup.policy=compact', 'every record without a key'],
      ['topic set-replication-factor orders 1', 'Delete 2 replicas'],
      ['topic reassign orders --to 0:1', 'Delete 2 replicas'],
      ['scheduled cancel orders --all', '1 scheduled record'],
      ['bench produce orders --records 10', 'already has records'],
      ['user remove ann', 'password of ann'],
    ])('%s names the cluster and the loss, and takes no for an answer', async (line, loss) => {
      const { code, screen } = await type(line, 'n');
      expect(screen).toContain(cluster.urls[0]);
      expect(screen).toContain(loss);
      expect(code).toBe(1);
    });

    it.each([
      'topic config orders --set retention.ms=7d --set retention.bytes=1.5GiB',
      'topic config empty --set cleanup.policy=compact',
      'topic add-partitions no-prices --to 2',
      'topic add-partitions ledger --to 2',
      'scheduled cancel empty --all',
      'user remove ann --yes',
    ])('%s asks nothing', async (line) => {
      expect(await type(line, 'n')).toEqual({ code: 0, screen: '' });
    });

    it.each([
      'topic delete ledger',
      'topic trim ledger --before end',
      'topic config ledger --set retention.ms=1',
    ])('%s is refused without a question, and says how to lift the protection', async (line) => {
      expect(await type(line, 'y')).toEqual({ code: 1, screen: '' });
      const { stderr } = await flotilla([...line.split(' '), '--broker', cluster.urls[0]!]);
      expect(stderr).toContain('topic config ledger --set delete.topic.enable=true');
      expect(stderr).not.toContain('undone');
    });

    it('a compacted topic with records gets no more partitions', async () => {
      const line = `topic add-partitions prices --to 3 --broker ${cluster.urls[0]}`;
      const { code, stderr } = await flotilla(line.split(' '));
      expect(code).toBe(1);
      expect(stderr).toContain('topic create NEW --like=prices --partitions 3');
    });

    it('the question before a deletion names the groups that have members', async () => {
      await run('consume orders -g stopped -n 1');
      await using kafka = new Kafka({ brokers: cluster.urls });
      for (const [topic, groupId] of [
        ['orders', 'billing'],
        ['ledger', 'audit'],
      ] as const) {
        const consumer = kafka.consumer({ groupId });
        await consumer.subscribe({ topic, fromBeginning: true });
        await new Promise((resolve, reject) => {
          consumer.run({ eachMessage: async (payload) => resolve(payload) }).catch(reject);
        });
      }
      const { screen } = await type('topic delete orders', 'n');
      expect(screen).toContain('Running groups that read it: billing.');
    });

    it('a yes does not apply to a topic that has changed since the question', async () => {
      const create = async (): Promise<void> => {
        await run('topic create fleeting --config retention.ms=30d');
        await run('produce fleeting', 'a\n');
      };
      await create();
      const recreate = () => run('topic delete fleeting').then(create);
      expect(await type('topic delete fleeting', 'y', recreate)).toMatchObject({ code: 1 });
      const extend = () => run('topic config fleeting --set retention.ms=2weeks');
      const shorten = 'topic config fleeting --set retention.ms=1';
      expect(await type(shorten, 'y', extend)).toMatchObject({ code: 1 });
      expect(await run('topic config fleeting')).toMatch(/\nretention.ms +1209600000 /);
    });

    it('a yes spares the transaction and the scheduled record that came after the question', async () => {
      await using kafka = new Kafka({ brokers: cluster.urls });
      const record = { topic: 'empty', messages: [{ key: 'k', value: 'x' }] };
      const producer = kafka.producer({ transactionalId: 'pay', transactionTimeout: 900_000 });
      await producer.connect();
      let transaction = await producer.transaction();
      await transaction.send(record);
      await type('txn abort pay', 'y', async () => {
        await transaction.commit();
        transaction = await producer.transaction();
        await transaction.send(record);
      });
      await transaction.commit();

      const plain = kafka.producer();
      await plain.connect();
      const schedule = () => plain.schedule({ ...record, delay: '1h' });
      await schedule();
      await type('scheduled cancel empty --all', 'y', schedule);
      expect(JSON.parse(await run('scheduled list empty --json'))).toHaveLength(1);
    });

    it('a yes for more scheduled records than one list holds covers no later ones', async () => {
      await run('topic create mails');
      await using kafka = new Kafka({ brokers: cluster.urls });
      const producer = kafka.producer();
      await producer.connect();
      const schedule = (length: number, delay: '1h' | '2h') =>
        producer.schedule({
          topic: 'mails',
          delay,
          messages: Array.from({ length }, () => ({ value: delay })),
        });
      const pending = async () => JSON.parse(await run('scheduled list mails --limit 1000 --json'));
      const line = 'scheduled cancel mails --all';

      await schedule(1100, '2h');
      const { code, screen } = await type(line, 'yn', () => schedule(5, '1h'));
      expect(await pending()).toHaveLength(105);
      expect(screen).toMatch(/Cancel 1,100 scheduled records [^]* Cancel 105 scheduled records /);
      expect(code).toBe(1);

      await schedule(1000, '2h');
      expect(await type(line, 'y')).toMatchObject({ code: 0 });
      expect(await pending()).toEqual([]);
    });

    it('the topic stays as it was until the answer is yes', async () => {
      expect(await run('topic config orders')).toMatch(
        /policy +delete[^]*\nretention.bytes +1610612736 [^]*\nretention.ms +604800000 /,
      );
      expect(await run('consume orders -e')).toBe('a\nb\nc\n');
      expect(await type('topic delete orders', 'y')).toMatchObject({ code: 0 });
      expect(await run('topic list')).not.toContain('orders');
    });
  },
);
