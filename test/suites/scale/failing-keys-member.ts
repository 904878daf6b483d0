/**
 * The consumer of failing-keys.ts, in a process of its own so that its memory can be measured. It
 * reads one `Command` per line, and answers each with a `Result`. It stops cleanly when its input ends.
 */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Kafka, logLevel } from '../../../src/client/index.ts';

export interface Plan {
  readonly brokers: string[];
  readonly topic: string;
  readonly groupId: string;
  readonly customers: number;
  /** Every customer whose number is a multiple of this can be down. */
  readonly oneIn: number;
  /** How many records of each other customer an earlier process has handled. */
  readonly handled: number;
  readonly measuresMemory: boolean;
}

export interface Command {
  readonly isDown: boolean;
  /** The answer comes when each of these customers has got `records` records. */
  readonly waitsFor: 'others' | 'all';
  readonly records: number;
}

export interface Result {
  readonly ms: number;
  /** Leaves out the time that it takes to join the group. */
  readonly handlingMs: number;
  /** The process's CPU time, which tells more work from waiting. */
  readonly cpuMs: number;
  readonly receivedBytes: number;
  readonly failedCalls: number;
  /** The live memory after each tenth of the records. */
  readonly liveBytes: readonly number[];
  readonly violations: readonly string[];
}

const plan = JSON.parse(process.argv[2]!) as Plan;
const sockets: Socket[] = [];
subscribe('net.client.socket', (message) => sockets.push((message as { socket: Socket }).socket));

const canBeDown = (customer: number): boolean => customer % plan.oneIn === 0;
const next = Array.from({ length: plan.customers }, (_, at) => (canBeDown(at) ? 0 : plan.handled));
const violations: string[] = [];
let failedCalls = 0;
let firstCallMs: number | undefined;
let isDown = false;
let onDelivery = (_customer: number): void => undefined;

async function deliver(customer: number, number: number): Promise<void> {
  firstCallMs ??= performance.now();
  await nextTurn();
  if (isDown && canBeDown(customer)) {
    failedCalls += 1;
    throw new Error('The endpoint is down.');
  }
  if (number === next[customer]) {
    next[customer] += 1;
    onDelivery(customer);
  } else if (violations.length < 100) {
    violations.push(`customer ${customer} got record ${number} instead of ${next[customer]}`);
  }
}

function liveBytes(): number {
  // The second collection waits until the first has freed its buffers.
  gc!();
  gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** Resolves with the samples of memory. */
function reach({ waitsFor, records }: Command): Promise<number[]> {
  const counts = (customer: number): boolean => waitsFor === 'all' || !canBeDown(customer);
  let left = next.reduce((sum, got, customer) => sum + (counts(customer) ? records - got : 0), 0);
  const tenth = Math.ceil(left / 10);
  const samples: number[] = [];
  return new Promise((resolve) => {
    onDelivery = (customer) => {
      if (!counts(customer)) return;
      left -= 1;
      if (plan.measuresMemory && left % tenth === 0) samples.push(liveBytes());
      if (left === 0) resolve(samples);
    };
  });
}

const kafka = new Kafka({ brokers: plan.brokers, logLevel: logLevel.NOTHING });
const consumer = kafka
  .topic<{ customer: number; number: number }>(plan.topic)
  .consumer({ groupId: plan.groupId, concurrency: 50 });
let running: Promise<unknown> | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line) as Command;
  const startedMs = performance.now();
  ({ isDown } = command);
  const reached = reach(command);
  await (running ??= consumer.run(({ value }) => deliver(value.customer, value.number)));
  const samples = await Promise.race([reached, consumer.closed.then(() => [])]);
  const { user, system } = process.cpuUsage();
  const result: Result = {
    cpuMs: (user + system) / 1000,
    ms: performance.now() - startedMs,
    handlingMs: performance.now() - Math.max(firstCallMs!, startedMs),
    receivedBytes: sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0),
    failedCalls,
    liveBytes: samples,
    violations,
  };
  console.log(JSON.stringify(result));
}
await kafka.close();
