// Goal: a handler that blocks the event loop runs each record once. Method: simulated brokers, and
// a client with short timeouts whose node is suspended during each block.
import { expect, it } from 'vitest';
import type { Clock } from '../../../src/platform/clock.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { sleep } from '../../../src/platform/timers.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

interface Case {
  readonly kind: 'worker' | 'consumer';
  readonly count: number;
  readonly options: object;
  readonly requestTimeout?: number;
  readonly steps: readonly { block?: number; wait?: number; extend?: number }[];
}

// Locks last 5 s longer than the handler timeout.
const WORKER = { kind: 'worker', count: 10, options: { handlerTimeout: 5000 } } as const;
const SESSION = { sessionTimeout: 8000, heartbeatInterval: 500 };
const CONSUMER = {
  kind: 'consumer',
  count: 12,
  options: SESSION,
  steps: [{ block: 1000 }],
} as const;
const LIMIT = /one job at a time|concurrently again/;
const STRETCH = { wait: 1, block: 4000 };

const ONCE: Record<string, Case> = {
  'jobs-that-block': { ...WORKER, steps: [{ block: 1300 }] },
  'jobs-that-await-first': { ...WORKER, steps: [{ wait: 1, block: 1300 }] },
  'jobs-that-start-together': { ...WORKER, steps: [{ wait: 300, block: 1300 }] },
  'jobs-that-await-last': { ...WORKER, steps: [{ wait: 300, block: 650 }, { wait: 300 }] },
  'an-extended-job': { ...WORKER, count: 1, steps: [{ extend: 60_000, block: 12_000 }] },
  'a-job-in-stretches': {
    ...WORKER,
    count: 1,
    options: {},
    requestTimeout: 3900,
    steps: Array.from({ length: 6 }, () => STRETCH),
  },
  'a-consumer': CONSUMER,
  'a-concurrent-consumer': { ...CONSUMER, options: { ...SESSION, concurrency: 12 } },
  'the-consumer-protocol': {
    ...CONSUMER,
    options: { ...SESSION, concurrency: 12, groupProtocol: 'consumer' },
  },
};

/**
 * Virtual time cannot pass within a call. So a block puts the client's clock ahead, and its timers,
 * input and output wait until the simulation has caught up.
 */
function eventLoopOf({ simulation }: ClientWorld) {
  const real = simulation.clock('client');
  let endMs = 0;
  let blocks = 0;
  const aheadMs = (): number => Math.max(0, endMs - simulation.now);
  const clock: Clock = {
    now: () => real.now() + Math.round(aheadMs()),
    monotonic: () => real.monotonic() + aheadMs(),
    setTimer: (delayMs, fire) => real.setTimer(aheadMs() + delayMs, fire),
  };
  const block = (ms: number): void => {
    endMs = simulation.now + aheadMs() + ms;
    blocks += 1;
    simulation.suspendNode('client');
    simulation.after(aheadMs(), () => (blocks -= 1) === 0 && simulation.resumeNode('client'));
  };
  const delaySends = (socket: Connection): void => {
    const send = socket.send.bind(socket);
    socket.send = (chunks) => (simulation.after(aheadMs(), () => send(chunks)), true);
  };
  return { clock, block, sockets: { add: delaySends } };
}

it.each(Object.entries(ONCE))('each record runs once: %s', (groupId, one) =>
  ClientWorld.run({}, async (world) => {
    const { kind, count, options, requestTimeout, steps } = one;
    const { clock, block, sockets } = eventLoopOf(world);
    const lines: string[] = [];
    const kafka = world.kafka({
      clock,
      sockets,
      canSleep: true,
      config: {
        ...(requestTimeout && { requestTimeout }),
        logLevel: 2,
        logCreator:
          () =>
          ({ log }) =>
            void (LIMIT.test(log.message) || lines.push(log.message)),
      },
    });
    const topic = kafka.topic(TOPIC);
    const records = Array.from({ length: count }, (_, value) => ({ value }));
    await topic.send(records);
    const handle = async (job: { value: unknown; extend?(ms: number): Promise<unknown> }) => {
      lines.push(`run ${String(job.value)}`);
      for (const step of steps) {
        if (step.extend) await job.extend!(step.extend);
        if (step.wait) await sleep(clock, step.wait);
        if (step.block) block(step.block);
      }
    };
    await topic[kind]({ groupId, fromBeginning: true, ...options }).run(handle);
    await world.pause(35_000);
    expect(lines).toEqual(records.map(({ value }) => `run ${value}`));
    const admin = world.kafka({ host: 'admin' }).admin();
    await admin.connect();
    const finished =
      kind === 'worker'
        ? (await admin.fetchShareGroupOffsets({ groupId }))[0]?.partitions[0]?.startOffset
        : (await admin.fetchOffsets({ groupId }))[0]?.partitions[0]?.offset;
    expect(finished).toBe(String(count));
  }),
);
