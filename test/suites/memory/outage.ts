/** Applications with a heap of 256 MiB keep sending while brokers are down. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { join } from 'node:path';
import { Kafka } from '../../../src/client/index.ts';
import { type MemoryCase, MIB } from './limited-cluster.ts';
import type { Application, Held, Settled } from './outage-application.ts';

/** The buffer has 32 MiB, the waiting sends take as much, and two seconds of sends come on top. */
const HELD_BYTES_MAX = 128 * MIB;
const APPLICATIONS: readonly Omit<Application, 'brokers' | 'topic'>[] = [
  { call: 'plain', valueBytes: 100 },
  { call: 'plain', valueBytes: 4000 },
  { call: 'typed', valueBytes: 100 },
  { call: 'typed', valueBytes: 100, startsLate: true },
  { call: 'object', valueBytes: 100 },
  { call: 'schedule', valueBytes: 100 },
  { call: 'transaction', valueBytes: 100 },
];

function start(application: Application) {
  const child = fork(join(import.meta.dirname, 'outage-application.ts'), {
    execArgv: ['--max-old-space-size=256', '--expose-gc'],
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  process.once('exit', () => child.kill());
  const { call, valueBytes, startsLate, topic } = application;
  const name = `${call} ${valueBytes} B${startsLate ? ' started late' : ''}`;
  const ended = new Promise<never>((_, reject) => {
    child.once('exit', (code, signal) => reject(new Error(`${name} ended: ${signal ?? code}`)));
  });
  ended.catch(() => undefined);
  /** Lets the application take its next step. */
  const step = <Answer>(): Promise<Answer> => {
    child.send(application, () => undefined);
    return Promise.race([new Promise<Answer>((resolve) => child.once('message', resolve)), ended]);
  };
  return { name, call, topic, step };
}

export function outageOf(down: readonly number[]): MemoryCase {
  return {
    run: async (cluster) => {
      const brokers = cluster.urls;
      for (const at of APPLICATIONS.keys()) await cluster.createTopic(`clicks-${at}`);
      const all = APPLICATIONS.map((one, at) => start({ ...one, brokers, topic: `clicks-${at}` }));
      await Promise.all(all.map(({ step }) => step()));
      await Promise.all(down.map((nodeId) => cluster.stopBroker(nodeId)));
      const held = await Promise.allSettled(all.map(({ step }) => step<Held>()));
      const figures = held
        .map((one, at) =>
          one.status === 'rejected'
            ? (one.reason as Error).message
            : `${all[at]!.name} held ${Math.round(one.value.bytes / MIB)} MiB for ${one.value.pending} sends`,
        )
        .join(', ');
      const isBounded = (one: PromiseSettledResult<Held>): boolean =>
        one.status === 'fulfilled' && one.value.bytes <= HELD_BYTES_MAX;
      assert.ok(held.every(isBounded), figures);
      for (const nodeId of down) cluster.startBroker(nodeId);
      await cluster.waitHealthy();
      await using kafka = new Kafka({ brokers, logLevel: 0 });
      for (const { name, call, topic, step } of all) {
        const { written, errors } = await step<Settled>();
        // Scheduled records are not due yet, and a transaction with a failed send cannot commit.
        if (call === 'schedule' || call === 'transaction') continue;
        assert.deepEqual(errors, ['FlotillaBufferFull'], name);
        const stored = [];
        for await (const { key } of kafka.read(topic, { until: 'now' })) stored.push(Number(key));
        assert.ok(stored.join() === written.join(), `${name} lost or reordered records`);
      }
      return figures;
    },
  };
}
