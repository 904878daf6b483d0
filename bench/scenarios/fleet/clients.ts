/**
 * The process that holds all producers of one system, or all members. Each has a client of its own.
 * Any error ends the process.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Driver, Job, Sender } from '../../compare/node/driver.ts';
import { driverOf } from '../../compare/node/drivers.ts';
import { NatsDriver } from '../../compare/node/nats-driver.ts';
import { createKafkaTopic } from '../../compare/node/platformatic-driver.ts';
import { dueTimesOf, encodeEvent, groupOf, HandledEvents } from './events.ts';
import { FLEET, type FleetJob, type Handled, nowMs, type Round, type Target } from './plan.ts';

const KEYS = 100_000;
/** Further events are not sent, so that a system that falls behind catches up within seconds. */
const IN_FLIGHT_MAX = 2000;
const COLLECT_MS_MAX = 30_000;

const senders: Sender[] = [];
let handled: HandledEvents | undefined;

process.on(
  'message',
  (job: FleetJob) => void run(job).then((figures = {}) => process.send!({ figures })),
);
process.on('uncaughtException', (error) => process.send!({ error: String(error) }));
process.on('disconnect', () => process.exit());

async function run(job: FleetJob): Promise<object | void> {
  switch (job.command) {
    case 'create':
      if (job.target.library === 'nats') return new NatsDriver(jobOf(job.target)).create();
      return createKafkaTopic(jobOf(job.target), FLEET.partitions, job.isSynced);
    case 'producers':
      return startEach(FLEET.producers, job.target, async (driver) => {
        senders.push(await driver.producer());
      });
    case 'members':
      return startEach(FLEET.groups * FLEET.members, job.target, (driver, member) =>
        driver.consumer(`${job.target.topic}-${groupOf(member)}`, (value) =>
          handled?.add(member, value, nowMs()),
        ),
      );
    case 'expect':
      return void (handled = new HandledEvents(job.round));
    case 'send':
      return send(job.round);
    case 'collect':
      return collect(handled!, job.sent);
  }
}

function jobOf(target: Target): Job {
  return { ...target, command: 'fleet', measureMs: 0 };
}

async function startEach(
  length: number,
  target: Target,
  start: (driver: Driver, at: number) => Promise<unknown>,
): Promise<void> {
  await Promise.all(Array.from({ length }, (_, at) => start(driverOf(jobOf(target)), at)));
}

async function send(round: Round): Promise<{ sent: number }> {
  let [sent, acknowledged] = [0, 0];
  const count = (): void => void (acknowledged += 1);
  for (const dueMs of dueTimesOf(round)) {
    while (nowMs() < dueMs) await sleep(1);
    if (sent - acknowledged >= IN_FLIGHT_MAX) continue;
    const key = Buffer.from(`user-${randomBelow(KEYS)}`);
    const value = encodeEvent(round, sent, dueMs);
    sent += 1;
    void senders[randomBelow(senders.length)]!.send([{ key, value }]).then(count);
  }
  await until(() => acknowledged === sent);
  return { sent };
}

async function collect(events: HandledEvents, sent: number): Promise<Handled> {
  const endMs = nowMs() + COLLECT_MS_MAX;
  await until(() => events.missingOf(sent) === 0 || nowMs() > endMs);
  return events.figures(sent);
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await sleep(10);
}

function randomBelow(end: number): number {
  return Math.floor(Math.random() * end);
}
