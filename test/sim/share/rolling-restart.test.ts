// Goal: a share group record uses up a delivery attempt only if its handler fails or its consumer
// crashes. It is never processed by two handlers at once.
// Method: the tests restart simulated brokers and share consumers. The consumers use the public
// client API.
import { describe, expect, it } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import type { ShareConsumer, SharedMessage } from '../../../src/client/types.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { runDeploys } from '../../support/deploys.ts';
import { QUEUE, type QueueWorld, withQueue } from '../../support/queue-world.ts';

const THREE = { brokers: 3, partitions: 3 };
const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const nameOf = ({ value, attempt }: SharedMessage): string => `${String(value)}#${attempt}`;

async function restartBrokers({ cluster }: QueueWorld, how: 'stop' | 'kill'): Promise<void> {
  for (const id of [1, 2, 3]) {
    await cluster[how](id);
    await cluster.sleep('3s');
    await cluster.restart(id);
    await cluster.sleep('5s');
  }
}

describe.each(['stop', 'kill'] as const)('during a rolling restart of the brokers (%s)', (how) => {
  it('running jobs are not aborted, and each one completes on its first delivery attempt', () =>
    withQueue(async (world) => {
      const jobs: SharedMessage[] = [];
      const workers: ShareConsumer[] = [];
      for (const broker of [1, 2]) {
        workers.push(await world.worker({ concurrency: 6 }, { brokers: [broker] }));
        await workers.at(-1)!.run((job) => (jobs.push(job), world.cluster.sleep('40s')));
      }
      await world.send(...numbers(6));
      await world.cluster.until(() => jobs.length === 6);
      await restartBrokers(world, how);
      await world.drained();
      expect(jobs.map(nameOf).toSorted()).toEqual(numbers(6).map((job) => `${job}#1`));
      expect(jobs.filter(({ signal }) => signal.aborted)).toEqual([]);
      for (const worker of workers) await worker.stop();
    }, THREE));

  it('a delayed job is not delivered early', () =>
    withQueue(async (world) => {
      const starts: number[] = [];
      await using worker = await world.worker();
      await worker.run((job) => {
        starts.push(world.cluster.now);
        return job.attempt === 1 && job.retry({ delay: 40_000 });
      });
      await world.send('later');
      await world.cluster.sleep('1s');
      await restartBrokers(world, how);
      await world.drained();
      expect(starts).toHaveLength(2);
      expect(Math.round((starts[1]! - starts[0]!) / 1000)).toBe(40);
    }, THREE));
});

it.each([1, 2])(
  'records that a share consumer is processing are not redelivered when broker %i is cut off from the other brokers',
  (id) =>
    withQueue(async (world) => {
      const jobs: SharedMessage[] = [];
      await using worker = await world.worker({}, { brokers: [1] });
      await worker.run((job) => (jobs.push(job), world.cluster.sleep('15s')));
      await using producer = world.kafka.producer();
      await producer.connect();
      const messages = numbers(3).map((partition) => ({ partition, value: String(partition) }));
      await producer.send({ topic: QUEUE.topic, messages });
      await world.cluster.sleep(4300);
      expect(await world.cluster.isolateLeader(QUEUE.topic, id - 1)).toBe(id);
      await world.cluster.sleep('20s');
      expect(jobs.map(nameOf).toSorted()).toEqual(['0#1', '1#1', '2#1']);
      expect(jobs.filter(({ signal }) => signal.aborted)).toEqual([]);
    }, THREE),
);

it('during six minutes of rolling restarts, every queued job completes, and none runs twice or uses up a delivery attempt', () =>
  withQueue(
    async (world) => {
      const outcome = await runDeploys(world, { minutes: 6, deployEveryMs: 150_000 });
      expect(outcome).toMatchObject({ faults: [], deadLetters: 0, done: outcome.sent });
      expect(outcome.interrupted).toBeGreaterThan(0);
    },
    { ...THREE, virtualTimeMax: '20m' },
  ));

describe('a share group worker', () => {
  it('finishes the records that it is processing without a redelivery, even if its connection is reset', () =>
    withQueue(async (world) => {
      await world.send(...numbers(6));
      const sockets: Connection[] = [];
      const jobs: SharedMessage[] = [];
      await using worker = await world.worker({}, { sockets });
      await worker.run((job) => (jobs.push(job), world.cluster.sleep('15s')));
      await world.cluster.until(() => jobs.length === 6);
      for (const socket of sockets) socket.close('reset by the test');
      await world.drained('20s');
      expect(jobs.map(({ attempt }) => attempt).join('')).toBe('111111');
    }, THREE));

  it('that cannot reach the brokers aborts its running job before the job is redelivered to another worker', () =>
    withQueue(async (world) => {
      await world.send('job');
      const sockets: Connection[] = [];
      const events: string[] = [];
      let isCutOff = false;
      const first = await world.worker({}, { sockets, isDead: () => isCutOff });
      await first.run(async ({ signal }) => {
        events.push('started');
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        events.push('aborted');
      });
      await world.cluster.sleep(1500);
      await using second = await world.worker();
      await second.run((job) => events.push(nameOf(job)));
      isCutOff = true;
      for (const socket of sockets) socket.close('cut by the test');
      await world.drained('10s');
      expect(events).toEqual(['started', 'aborted', 'job#2']);
      await first.stop();
    }));

  it('that is stopped repeatedly does not use up the delivery attempts of a long job', () =>
    withQueue(async (world) => {
      await world.send('long');
      const seen: string[] = [];
      const worker = await world.worker();
      for (let deploy = 1; deploy <= 6; deploy += 1) {
        await worker.run((job) => (seen.push(nameOf(job)), world.cluster.sleep('1m')));
        await world.cluster.until(() => seen.length === deploy);
        await worker.stop({ graceMs: 100 });
      }
      expect(new Set(seen)).toEqual(new Set(['long#1']));
    }));

  it('does not count a delivery attempt if the handler fails during shutdown because the producer that it uses is already disconnected', () =>
    withQueue(async (world) => {
      await world.send(...numbers(10));
      const producer = world.kafka.producer();
      await producer.connect();
      const finishing = deferred<void>();
      let running = 0;
      const worker = await world.worker();
      await worker.run(async () => {
        running += 1;
        await finishing.promise;
        await producer.send({ topic: QUEUE.topic, messages: [{ value: 'result' }] });
      });
      await world.cluster.until(() => running === 10);
      const stopped = worker.stop({ graceMs: 5000 });
      await producer.disconnect();
      finishing.resolve();
      await stopped;
      const attempts: number[] = [];
      await worker.run(({ attempt }) => attempts.push(attempt));
      await world.drained();
      await worker.stop();
      expect([attempts.join(''), await world.deadLetters()]).toEqual(['1111111111', []]);
    }));

  it('retries a job whose handler failed with an error from the client library, such as a send on a disconnected producer', () =>
    withQueue(async (world) => {
      await world.send('job');
      const disconnected = world.kafka.producer();
      const attempts: number[] = [];
      await using worker = await world.worker();
      await worker.run(async (job) => {
        attempts.push(job.attempt);
        if (job.attempt === 1) await disconnected.send({ topic: 'x', messages: [{ value: 'x' }] });
        if (job.attempt === 2) await job.retry({ delay: 1e12 });
      });
      await world.drained();
      expect([attempts, await world.deadLetters()]).toEqual([[1, 2, 3], []]);
    }));

  it('dead-letters the jobs that keep crashing it, but no other jobs', () =>
    withQueue(async (world) => {
      await world.send(...numbers(50));
      const stop = await world.supervised({}, async ({ offset }, crash) => {
        const isPoison = ['5', '25', '45'].includes(offset);
        await world.cluster.sleep(isPoison ? 200 : 2000);
        if (isPoison) await crash();
      });
      await world.drained('300s');
      await stop();
      const letters = (await world.deadLetters()).map(({ value }) => value);
      expect(letters.toSorted()).toEqual(['25', '45', '5']);
    }));
});
