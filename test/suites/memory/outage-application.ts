/** The application of outage.ts. It sends without waiting, and answers each message with one step. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Client from '../../../src/client/index.ts';

export interface Application {
  readonly brokers: readonly string[];
  readonly topic: string;
  /** `object` creates a topic object for each record. */
  readonly call: 'plain' | 'typed' | 'object' | 'schedule' | 'transaction';
  readonly valueBytes: number;
  /** It makes its first call during the outage. */
  readonly startsLate?: true;
}

export interface Held {
  readonly bytes: number;
  readonly pending: number;
}

export interface Settled {
  readonly written: readonly number[];
  readonly errors: readonly string[];
}

const TICK_MS = 100;
const SENDS_PER_TICK = 250;
const SENDS_MAX = 90_000;
/** It stops once this many sends have failed. */
const FAILURES_MAX = 2000;

const main = process.env['FLOTILLA_MAIN'];
const { Kafka } = (await import(
  main
    ? createRequire(resolve(main, '../../../package.json')).resolve('flotilla/client')
    : '../../../src/client/index.ts'
)) as typeof Client;
const [application] = (await once(process, 'message')) as [Application];
const { brokers, topic, call, valueBytes, startsLate } = application;
const kafka = new Kafka({ brokers: [...brokers], logLevel: 0 });

async function open(): Promise<(message: { key: string; value: string }) => Promise<unknown>> {
  if (call === 'object') return (message) => kafka.topic(topic).send(message);
  const typed = kafka.topic(topic);
  if (call === 'typed') return (message) => typed.send(message);
  if (call === 'schedule') return (message) => typed.schedule(message, { delay: '1h' });
  const producer = kafka.producer(call === 'transaction' ? { transactionalId: topic } : {});
  await producer.connect();
  const sender = call === 'transaction' ? await producer.transaction() : producer;
  return (message) => sender.send({ topic, messages: [message] });
}

function heldBytes(): number {
  gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

async function answer(message: Held | Settled | 'ready'): Promise<void> {
  process.send!(message);
  await once(process, 'message');
}

const send = await open();
const written: number[] = [];
const errors = new Set<string>();
let [sent, failed] = [0, 0];

function sendNext(): Promise<unknown> {
  const number = sent++;
  return send({ key: `${number}`, value: Buffer.alloc(valueBytes, 'x').toString() }).then(
    () => written.push(number),
    ({ name }: Error) => (errors.add(name), (failed += 1)),
  );
}

if (!startsLate) await sendNext();
await answer('ready');
const beforeBytes = heldBytes();
const pending = (): number => sent - written.length - failed;
while (sent < SENDS_MAX) {
  for (let count = 0; count < SENDS_PER_TICK; count += 1) void sendNext();
  await sleep(TICK_MS);
  if (failed >= FAILURES_MAX) break;
}
await answer({ bytes: heldBytes() - beforeBytes, pending: pending() });
while (pending() > 0) await sleep(TICK_MS);
await answer({ written: written.toSorted((a, b) => a - b), errors: [...errors] });
