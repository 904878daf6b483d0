/**
 * Tests common uses of kcat: listing cluster metadata (including after a broker dies), looking up
 * offsets by timestamp, and consuming and producing with various options.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { contentsOf, settledContentsOf, valuesOf } from '../../support/partition-contents.ts';
import { codecOfFirstBatch } from './batch-codec.ts';
import { CODECS, type InteropClient } from './client.ts';
import { Kcat, type KcatMetadata, offsetAt } from './kcat.ts';
import { numberedRecords, writeCorpus } from './records.ts';
import type { Results } from './results.ts';

const RECORDS = 40;
const FIRST_MS = 1_700_000_000_000;
const STEP_MS = 10;

const lines = (bytes: Buffer): string[] => String(bytes).split('\n').slice(0, -1);

class KcatCases {
  private readonly cluster: ClusterProcesses;
  private readonly kcat: Kcat;
  /** A second client, used to produce records with explicit timestamps. kcat cannot set them. */
  private readonly reference: InteropClient;
  private readonly topic = 'kcat-cases';
  private readonly values = numberedRecords(RECORDS).map(({ value }) => String(value));

  constructor(cluster: ClusterProcesses, reference: InteropClient) {
    this.cluster = cluster;
    this.kcat = new Kcat(cluster.kafkaAddresses);
    this.reference = reference;
  }

  readonly cases: Readonly<Record<string, () => Promise<string | void>>> = {
    '-L -J shows brokers, leaders, replicas and in-sync replicas': async () => {
      await this.fill();
      const { replicas } = await this.cluster.until('leader and replicas are shown', async () => {
        const shown = await this.partition();
        const leader = await this.cluster.leaderOf({ topic: this.topic, partition: 0 });
        return shown.isrs.length === 3 && shown.leader === leader && shown;
      });
      const { brokers } = await this.kcat.json<KcatMetadata>(['-L', '-J']);
      const names = brokers.map(({ name }) => name).toSorted();
      assert.deepEqual(names, this.cluster.kafkaAddresses.toSorted());
      assert.deepEqual(new Set(replicas.map(({ id }) => id)), new Set([1, 2, 3]));
    },
    '-Q finds the first offset at or after a timestamp': async () => {
      const lastMs = FIRST_MS + (RECORDS - 1) * STEP_MS;
      const times = [0, FIRST_MS - 1, FIRST_MS, FIRST_MS + 1, FIRST_MS + 50, lastMs, lastMs + 1];
      const offsets: number[] = [];
      for (const time of times) offsets.push(await offsetAt(this.kcat, this.topic, time));
      assert.deepEqual(offsets, [0, 0, 0, 1, 5, RECORDS - 1, -1]);
    },
    '-C -e reads to the end and exits': async () => {
      assert.deepEqual(await this.consume('-e'), this.values);
    },
    '-o with beginning, end, an absolute offset, an offset from the end, and timestamps':
      async () => {
        assert.deepEqual(await this.consume('-e', '-o', 'beginning', '-c', '3'), this.sent(0, 3));
        assert.deepEqual(await this.consume('-e', '-o', 'end'), []);
        assert.deepEqual(await this.consume('-e', '-o', '35'), this.sent(35));
        assert.deepEqual(await this.consume('-e', '-o', '-4'), this.sent(RECORDS - 4));
        const [from, to] = [`s@${FIRST_MS + 95}`, `e@${FIRST_MS + 150}`];
        assert.deepEqual(await this.consume('-e', '-o', from), this.sent(10));
        assert.deepEqual(await this.consume('-e', '-o', from, '-o', to), this.sent(10, 15));
      },
    '-G: two members share the partitions of a topic, and a later member resumes from their offsets':
      () => this.balances(),
    '-z compresses with the requested codec, for every codec': async () => {
      for (const codec of CODECS) {
        const topic = `kcat-${codec}`;
        await this.cluster.createTopic(topic);
        // Each line must be compressible on its own. On a busy machine, the first batch can hold
        // just one line, and librdkafka sends a batch uncompressed if compression does not make it
        // smaller.
        const input = Buffer.from(`${'the same words again and again '.repeat(40)}\n`.repeat(200));
        await this.kcat.run(['-P', '-t', topic, '-z', codec], input);
        assert.equal(await codecOfFirstBatch(this.cluster, topic), codec);
        const args = ['-C', '-q', '-e', '-t', topic];
        assert.deepEqual(await this.kcat.run(args), input);
      }
    },
    '-P reads keys and headers from standard input, and -T echoes what it sends': async () => {
      const topic = await this.newTopic('kcat-stdin');
      const args = ['-P', '-T', '-t', topic, '-K', ':', '-H', 'a=1', '-H', 'b=2'];
      const sent = await this.kcat.run(args, Buffer.from('k1:v1\nk2:v2\n'));
      assert.match(String(sent), /v1[^]*v2/);
      const read = ['-C', '-q', '-e', '-t', topic, '-f', '%k %s %h\n'];
      assert.deepEqual(lines(await this.kcat.run(read)), ['k1 v1 a=1,b=2', 'k2 v2 a=1,b=2']);
      const [object] = lines(await this.kcat.run(['-C', '-q', '-e', '-J', '-t', topic]));
      assert.deepEqual(JSON.parse(object!).headers, ['a', '1', 'b', '2']);
    },
    'produces with idempotence, and with acks=0': async () => {
      for (const setting of ['enable.idempotence=true', 'acks=0', 'acks=1']) {
        const topic = await this.newTopic(`kcat-${setting.replace('=', '-')}`);
        await this.kcat.run(['-P', '-t', topic, '-X', setting], Buffer.from('a\nb\nc\n'));
        await this.cluster.until('all three records have arrived', async () => {
          const read = lines(await this.kcat.run(['-C', '-q', '-e', '-t', topic]));
          return read.join() === 'a,b,c';
        });
      }
    },
    'reports readable error messages': () => this.refuses(),
    '-P commits a transaction when its input ends, and the next kcat aborts one that was left open':
      () => this.transacts(),
    'shows the new leader after a kill -9': () => this.showsNewLeader(),
  };

  private sent(from: number, to?: number): string[] {
    return this.values.slice(from, to);
  }

  private async newTopic(name: string, partitions = 1, configs = {}): Promise<string> {
    await this.cluster.createTopic(name, partitions, configs);
    return name;
  }

  private async fill(): Promise<void> {
    const path = join(this.cluster.directory, 'kcat.jsonl');
    writeCorpus(path, numberedRecords(RECORDS, FIRST_MS, STEP_MS));
    await this.newTopic(this.topic);
    await this.reference.call('produce', { topic: this.topic, codec: 'none', path });
  }

  private async consume(...args: string[]): Promise<string[]> {
    return lines(await this.kcat.run(['-C', '-q', '-t', this.topic, ...args]));
  }

  private async partition() {
    const args = ['-L', '-J', '-t', this.topic];
    return (await this.kcat.json<KcatMetadata>(args)).topics[0]!.partitions[0]!;
  }

  private async balances(): Promise<string> {
    const topic = await this.newTopic('kcat-balanced', 6);
    const input = Buffer.from(Array.from({ length: 300 }, (_, at) => `k${at}:v${at}\n`).join(''));
    await this.kcat.run(['-P', '-t', topic, '-K', ':'], input);
    const earliest = ['-q', '-X', 'auto.offset.reset=earliest', '-f', '%p %s\n'];
    const member = (...more: string[]) =>
      this.kcat.run(['-G', 'kcat-group', ...earliest, ...more, topic]).then(lines);
    // With -e, each member exits at the end of its partitions. The second member might join so late
    // that no records are left for it.
    const [first, second] = await Promise.all([member('-e'), member('-e')]);
    // Run a third member to read whatever is left. A member that exits during a rebalance might
    // leave records unread, or fail to commit its offsets.
    const rest = await member('-e');
    const values = new Set([...first, ...second, ...rest].map((line) => line.split(' ')[1]));
    assert.equal(values.size, 300);
    assert.ok(first.length + second.length > 0, 'neither member consumed a record');
    assert.deepEqual(await member('-e'), []);
    return `${first.length} and ${second.length} records`;
  }

  private async refuses(): Promise<void> {
    const small = await this.newTopic('kcat-small', 1, { 'max.message.bytes': '1000' });
    const refusals: [string, RegExp, string[], string?][] = [
      ['an unknown topic', /Unknown topic or partition/, ['-C', '-e', '-t', 'nowhere']],
      ['an unknown partition', /partition 9 does not exist/, ['-C', '-e', '-t', small, '-p', '9']],
      ['a large record', /Message size too large/, ['-P', '-t', small], 'x'.repeat(2000)],
    ];
    for (const [what, words, args, input] of refusals) {
      const { code, stderr } = await this.kcat.attempt(args, Buffer.from(input ?? ''));
      assert.equal(code, 1, what);
      assert.match(stderr, words, what);
    }
  }

  private async transacts(): Promise<void> {
    const topic = await this.newTopic('kcat-transactions', 2);
    const args = ['-P', '-t', topic, '-K', ':', '-X', 'transactional.id=kcat'];
    const input = (value: string): Buffer =>
      Buffer.from(Array.from({ length: RECORDS }, (_, at) => `${at}:${value}\n`).join(''));
    const { child, ended } = this.kcat.start(args);
    // Use large values, because kcat reads stdin in blocks and produces no records until it has
    // filled a block.
    child.stdin.write(input('killed'.repeat(100)));
    await this.cluster.until('both partitions have an open transaction', async () => {
      const partitions = await contentsOf(this.cluster, topic);
      return partitions.every(({ stable, end }) => stable < end);
    });
    child.kill('SIGKILL');
    await ended;
    await this.kcat.run(args, input('committed'));
    const values = (await settledContentsOf(this.cluster, topic)).flatMap(valuesOf);
    assert.deepEqual(values, Array(RECORDS).fill('committed'));
  }

  /**
   * Kills the partition's leader and checks that kcat reports the new leader. The failover time is
   * measured separately, by `npm run suite -- scale kafka-failover`.
   */
  private async showsNewLeader(): Promise<string> {
    const killed = await this.cluster.leaderOf({ topic: this.topic, partition: 0 });
    await this.cluster.kill9(killed);
    try {
      const leader = await this.cluster.until('kcat shows another leader', async () => {
        const { leader, error } = await this.partition();
        return leader !== killed && leader !== -1 && error === undefined && leader;
      });
      await this.cluster.until('the dead broker is neither listed nor in sync', async () => {
        const { brokers } = await this.kcat.json<KcatMetadata>(['-L', '-J']);
        const { isrs } = await this.partition();
        return ![...brokers, ...isrs].some(({ id }) => id === killed);
      });
      assert.deepEqual(await this.consume('-e'), this.values);
      return `the leader moved from broker ${killed} to broker ${leader}`;
    } finally {
      await this.cluster.restart(killed);
      await this.cluster.waitHealthy();
    }
  }
}

export async function runKcatCases(
  cluster: ClusterProcesses,
  reference: InteropClient,
  results: Results,
): Promise<void> {
  const { cases } = new KcatCases(cluster, reference);
  for (const [name, run] of Object.entries(cases)) await results.try(`kcat ${name}`, run);
}
