/**
 * The process that runs the loads for one client library, one `Job` per IPC message. Any error ends
 * the process.
 */
import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { BATCH_RECORDS, SINGLE_SENDS, type Driver, type Job, type Message } from './driver.ts';
import { driverOf } from './drivers.ts';
import { NatsDriver } from './nats-driver.ts';
import { type NodeFigures, latencyFigures } from './plan.ts';

const VALUE = randomBytes(1024);
const KEYS = Array.from({ length: 1000 }, (_, i) => Buffer.from(`key-${i}`));
const BATCHED_SENDS = 4;
const FILLED_RECORDS = 200_000;
const RAMP_MS = 400;
const RAMP_RECORDS = 10_000;

let sequence = 0;
/** The records that the current job has sent or handled. */
let jobRecords = 0;

process.on('message', (job: Job) => void run(job).then((figures) => process.send!({ figures })));
process.on('uncaughtException', (error) => process.send!({ error: String(error) }));
process.on('disconnect', () => process.exit());

async function run(job: Job): Promise<NodeFigures> {
  jobRecords = 0;
  const before = process.cpuUsage();
  const figures = await measure(job);
  const { user, system } = process.cpuUsage(before);
  const [clientMicros, clientBytes] = [(user + system) / jobRecords, process.memoryUsage.rss()];
  return { ...figures, records: jobRecords, clientMicros, clientBytes };
}

async function measure(job: Job): Promise<NodeFigures> {
  const { command, measureMs } = job;
  const driver = driverOf(job);
  if (command === 'single') return produce(driver, SINGLE_SENDS, 1, measureMs);
  if (command === 'lone') return produce(driver, 1, 1, measureMs);
  if (command === 'batched') return produce(driver, BATCHED_SENDS, BATCH_RECORDS, measureMs);
  if (command === 'consume') return consume(driver, measureMs);
  if (command === 'latency') return latency(driver, measureMs);
  if (command === 'fill') await fill(driver);
  if (command === 'create' || command === 'delete') await new NatsDriver(job)[command]();
  return {};
}

function messages(count: number, value = VALUE): Message[] {
  const list: Message[] = [];
  jobRecords += count;
  for (let i = 0; i < count; i += 1) list.push({ key: KEYS[sequence++ % KEYS.length]!, value });
  return list;
}

function rate(records: number, ms: number): NodeFigures {
  const recordsPerSecond = (records * 1000) / ms;
  return { recordsPerSecond, megabytesPerSecond: (recordsPerSecond * VALUE.length) / 1e6 };
}

/** Each phase waits for its last sends, so that the count is exact even if a send takes seconds. */
async function produce(
  driver: Driver,
  senders: number,
  size: number,
  measureMs: number,
): Promise<NodeFigures> {
  const producer = await driver.producer();
  const phase = async (ms: number): Promise<NodeFigures> => {
    const startMs = performance.now();
    let records = 0;
    const send = async (): Promise<void> => {
      for (; performance.now() < startMs + ms; records += size) await producer.send(messages(size));
    };
    await Promise.all(Array.from({ length: senders }, send));
    return rate(records, performance.now() - startMs);
  };
  await producer.send(messages(1));
  await phase(RAMP_MS);
  const figures = await phase(measureMs);
  await producer.close();
  return figures;
}

async function fill(driver: Driver): Promise<void> {
  const producer = await driver.producer();
  for (let sent = 0; sent < FILLED_RECORDS; sent += BATCHED_SENDS * BATCH_RECORDS) {
    await Promise.all(
      Array.from({ length: BATCHED_SENDS }, () => producer.send(messages(BATCH_RECORDS))),
    );
  }
  await producer.close();
}

/** Reads the topic again and again, because a fast client ends before its first full collection. */
async function consume(driver: Driver, measureMs: number): Promise<NodeFigures> {
  let [records, ms] = [0, 0];
  while (ms < measureMs) {
    const pass = await consumeOnce(driver, measureMs - ms);
    records += pass.records;
    ms += pass.ms;
  }
  return rate(records, ms);
}

/** The time starts after `RAMP_RECORDS`, so joining the group and a slow start do not count. */
async function consumeOnce(driver: Driver, measureMs: number) {
  let records = -RAMP_RECORDS;
  let startMs = 0;
  let figures: { records: number; ms: number } | undefined;
  const consumer = await driver.consumer(randomUUID(), () => {
    if (records === 0) startMs = performance.now();
    records += 1;
    jobRecords += 1;
    if (records <= 0 || records % BATCH_RECORDS !== 0) return;
    const ms = performance.now() - startMs;
    if (records === FILLED_RECORDS - RAMP_RECORDS || ms >= measureMs) figures ??= { records, ms };
  });
  await until(() => figures !== undefined);
  await consumer.close();
  return figures!;
}

/** Sends one record per millisecond. Latency runs from the time a record is due to its handler. */
async function latency(driver: Driver, measureMs: number): Promise<NodeFigures> {
  // Other libraries have written to the topic before, so each record carries the ID of its run.
  const id = Math.random();
  const latencies: number[] = [];
  const producer = await driver.producer();
  const consumer = await driver.consumer(randomUUID(), ({ buffer, byteOffset, length }) => {
    const view = new DataView(buffer, byteOffset, length);
    if (length < VALUE.length || view.getFloat64(0) !== id) return;
    latencies.push(performance.now() - view.getFloat64(8));
  });
  const send = (dueMs: number): Promise<unknown> => {
    const value = Buffer.from(VALUE);
    value.writeDoubleBE(id, 0);
    value.writeDoubleBE(dueMs, 8);
    return producer.send(messages(1, value));
  };
  const sends = [send(0)];
  await until(() => latencies.length > 0);
  for (let dueMs = performance.now(); sends.length < RAMP_MS + measureMs; dueMs += 1) {
    while (performance.now() < dueMs) await sleep(1);
    sends.push(send(dueMs));
  }
  await Promise.all(sends);
  await until(() => latencies.length >= sends.length);
  await Promise.all([producer.close(), consumer.close()]);
  return latencyFigures(latencies.slice(RAMP_MS));
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await sleep(20);
}
