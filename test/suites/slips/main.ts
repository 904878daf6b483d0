/**
 * Makes each mistake of slips.ts on real brokers under load, follows the advice that they print, and
 * then reads every acknowledged record.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { connectAny } from '../../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { builtCommand } from '../../support/built-command.ts';
import { commandLine } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { freePorts, freePortStep } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';
import { readAll } from '../../support/sim-broker.ts';
import { Host } from './host.ts';
import { SLIPS, type Operator, type Scope, type Slip } from './slips.ts';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2];
/** Several checks of retention and compaction. A slower machine only makes the test more lenient. */
const HARM_MS = 2000;
/** 100 MB for each replica of the topic. */
const LARGE = { topic: 'large', batches: 200, records: 50, bytes: 10_000 };
const LOCAL_BROKERS = 4;

const { values, positionals } = commandLine({
  usage: `npm run suite -- slips [--quick] [--command MAIN_JS] [NAME...]\n\n--quick runs only the first scope of each slip. Names: ${SLIPS.map(({ name }) => name).join(', ')}`,
  options: {
    quick: { type: 'boolean' },
    command: { type: 'string' },
    unshared: { type: 'boolean' },
  },
  takesNames: true,
});

class Trial implements Operator {
  readonly urls: string;
  readonly hosts: readonly Host[];
  private readonly acknowledged: string[] = [];
  private readonly brokerCount: number;
  private isLarge = false;
  private isOver = false;

  /** `urls` has one for each broker. */
  constructor(hosts: readonly Host[], urls = hosts.map(({ url }) => url)) {
    this.hosts = hosts;
    this.urls = urls.join();
    this.brokerCount = urls.length;
  }

  readonly attempt = (...words: string[]) => flotilla([...words, '--broker', this.urls]);

  readonly run = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await this.attempt(...words);
    assert.equal(code, 0, stderr);
    return stdout.toString();
  };

  async start(): Promise<void> {
    for (const host of this.hosts) host.start();
    for (const host of this.hosts)
      host.env['FLOTILLA_CLUSTER_ID'] = (await host.says(/of cluster (\S+)\./))[1]!;
    await this.healthyBrokers();
    await this.run('topic', 'create', TOPIC, '--partitions', '3', '--config', 'segment.bytes=4096');
    void this.produce();
    await this.progress(200);
  }

  async stop(): Promise<void> {
    this.isOver = true;
    for (const host of this.hosts) {
      // The children of a killed supervisor would still write while their files are deleted.
      await host.stop(host.words.length > 0 ? 'SIGTERM' : 'SIGKILL');
      host.unmount();
    }
  }

  /** Returns the number of acknowledged records. */
  async make(slip: Slip, scope: Scope): Promise<number> {
    const { hosts } = this;
    const turns = {
      one: [hosts.slice(2)],
      each: hosts.map((host) => [host]),
      two: [hosts.slice(1)],
      all: [hosts],
    };
    if (slip.needsLargeLogs) await this.enlarge();
    for (const some of turns[scope]) {
      const before = await this.healthyBrokers();
      // After a crash, the newest records are only in the journal.
      const isCrash = scope === 'all' && !slip.isOnOneMachine;
      await Promise.all(some.map((host) => host.stop(isCrash ? 'SIGKILL' : 'SIGTERM')));
      await Promise.all(some.map(async (host) => await slip.make(host, this)));
      for (const host of some) slip.finish?.(host);
      const anyAdvice = new RegExp(slip.advice.map(({ says }) => says.source).join('|'));
      await Promise.all(some.map((host) => host.says(anyAdvice)));
      if (slip.advice.some(({ isRunning }) => isRunning)) await sleep(HARM_MS);
      if (some.length === 1) await this.progress(10);
      for (const host of some) {
        assert.doesNotMatch(host.log, /npx flotilla cluster recover|log-compacted/);
        const { says, follow } = slip.advice.find((one) => one.says.test(host.log))!;
        await follow(host, says.exec(host.log)!, this);
      }
      const added = (await this.healthyBrokers()).filter((id) => !before.includes(id));
      assert.equal(added.length, Number(slip.replaces ?? 0), `new brokers: ${added.join()}`);
    }
    await this.progress(20);
    return await eventually(() => this.ask((broker) => this.check(broker)));
  }

  private async check(broker: BrokerApi): Promise<number> {
    const expected = [...this.acknowledged];
    const read = new Set<string>();
    for (const partition of PARTITIONS) {
      for (const value of await readAll(broker, TOPIC, partition)) read.add(value);
      const { replicas } = await broker.describePartition({ topic: TOPIC, partition });
      assert.deepEqual(
        replicas.map((one) => one.isReachable && one.logStartOffset),
        [0, 0, 0],
      );
    }
    assert.equal(expected.filter((value) => !read.has(value)).length, 0, 'records are missing');
    if (!this.isLarge) return expected.length;
    const large = new Set((await readAll(broker, LARGE.topic, 0)).map((value) => parseInt(value)));
    assert.equal(large.size, LARGE.batches * LARGE.records, 'large records are missing');
    return expected.length + large.size;
  }

  private async enlarge(): Promise<void> {
    if (this.isLarge) return;
    this.isLarge = true;
    await this.run('topic', 'create', LARGE.topic, '--partitions', '1');
    for (let batch = 0; batch < LARGE.batches; batch += 1) {
      const builder = new BatchBuilder();
      for (let at = 0; at < LARGE.records; at += 1) {
        const value = Buffer.from(String(batch * LARGE.records + at).padEnd(LARGE.bytes));
        builder.append({ key: null, value, timestampMs: Date.now() });
      }
      const records = builder.finish();
      const request = {
        topic: LARGE.topic,
        partition: 0,
        acks: -1,
        timeoutMs: 5000,
        records,
      } as const;
      await eventually(() => this.ask((broker) => broker.produce(request)));
    }
  }

  readonly healthyBrokers = (): Promise<number[]> => {
    return eventually(async () => {
      for (const host of this.hosts) assert.match(host.log, /broker-ready/);
      return await this.ask(async (broker) => {
        const { isHealthy, reasons } = await broker.clusterHealth();
        assert.ok(isHealthy, reasons.join(' '));
        const { brokers } = await broker.describeCluster();
        assert.equal(brokers.length, this.brokerCount);
        return brokers.map(({ nodeId }) => nodeId);
      });
    });
  };

  readonly progress = async (count: number): Promise<void> => {
    const wanted = this.acknowledged.length + count;
    await eventually(() => assert.ok(this.acknowledged.length >= wanted, 'writes have stopped'));
  };

  private async produce(): Promise<void> {
    let next = 0;
    const write = async (broker: BrokerApi): Promise<void> => {
      while (!this.isOver) {
        const value = `record ${(next += 1)}`;
        const builder = new BatchBuilder();
        builder.append({ key: null, value: Buffer.from(value), timestampMs: Date.now() });
        await broker.produce({
          topic: TOPIC,
          partition: next % 3,
          acks: -1,
          timeoutMs: 5000,
          records: builder.finish(),
        });
        this.acknowledged.push(value);
        await sleep(20);
      }
    };
    while (!this.isOver) await this.ask(write).catch(() => sleep(100));
  }

  private async ask<T>(use: (broker: BrokerApi) => Promise<T>): Promise<T> {
    const connection = await connectAny(this.urls.split(','));
    try {
      return await use(connection);
    } finally {
      await connection.close();
    }
  }
}

async function runSlips(): Promise<void> {
  const slips = SLIPS.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
  assert.ok(slips.length >= positionals.length, 'Unknown slip; see --help.');
  const root = mkdtempSync(join(tmpdir(), 'flotilla-slips-'));
  const command = values.command ?? (await builtCommand());
  try {
    const apart = slips.filter((slip) => !slip.isOnOneMachine);
    if (apart.length > 0) await runOn(await threeHosts(root, command), apart);
    const together = slips.filter((slip) => slip.isOnOneMachine);
    if (together.length > 0) await runOn(await oneMachine(root, command), together);
  } finally {
    rmSync(root, { recursive: true });
  }
}

async function threeHosts(root: string, command: string): Promise<Trial> {
  const [httpPort, peerPort] = (await freePorts(2)) as [number, number];
  const addresses = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
  const seeds = addresses.map((address) => `${address}:${peerPort}`).join();
  return new Trial(
    addresses.map(
      (address) =>
        new Host({ directory: join(root, address), command, address, httpPort, peerPort, seeds }),
    ),
  );
}

async function oneMachine(root: string, command: string): Promise<Trial> {
  const [httpPort, peerPort] = (await freePorts(2)) as [number, number];
  const step = await freePortStep([httpPort, peerPort], LOCAL_BROKERS);
  const address = '127.0.0.1';
  const seeds = `${address}:${peerPort}`;
  const directory = join(root, 'machine');
  const host = new Host({ directory, command, address, httpPort, peerPort, seeds });
  host.settings['broker.rack'] = 'machine';
  host.words.push('--brokers', String(LOCAL_BROKERS), '--port-step', String(step));
  const ports = Array.from({ length: LOCAL_BROKERS }, (_, at) => httpPort + at * step);
  return new Trial(
    [host],
    ports.map((port) => `ws://${address}:${port}`),
  );
}

async function runOn(trial: Trial, slips: readonly Slip[]): Promise<void> {
  try {
    await trial.start();
    for (const slip of slips) {
      for (const scope of values.quick ? slip.scopes.slice(0, 1) : slip.scopes) {
        process.stdout.write(`${slip.name}, ${scope}: `);
        console.log(`all ${await trial.make(slip, scope)} acknowledged records are there`);
      }
    }
  } finally {
    await trial.stop();
  }
}

const UNSHARE = ['--mount', ...(process.getuid?.() === 0 ? [] : ['--map-root-user'])];
if (values.unshared) await runSlips();
else if (spawnSync('unshare', [...UNSHARE, 'true']).status === 0) {
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--unshared'];
  process.exitCode = spawnSync('unshare', [...UNSHARE, ...self], { stdio: 'inherit' }).status ?? 1;
} else console.log('SKIPPED: the slips, which need Linux and a mount namespace');
