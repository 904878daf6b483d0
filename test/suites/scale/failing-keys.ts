import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '../../../src/client/index.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { withTimeout } from '../../../src/platform/timers.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { Program } from '../../support/program.ts';
import type { Command, Plan, Result } from './failing-keys-member.ts';
import { assertNone, median, showCount, showMegabytes, showSeconds } from './figures.ts';

const TOPIC = 'webhooks';
const PARTITIONS = 3;
const CUSTOMERS = 1000;
const ONE_IN = 10;
const RECORDS_EACH = Number(process.env['WEBHOOK_RECORDS'] ?? 1_000_000) / CUSTOMERS;
const PAYLOAD = 'x'.repeat(200);
const ROUNDS = 3;
const RATE_SHARE_MIN = 0.8;
/** The buffers vary by a few MB. Keeping the waiting records would add about 50 MB. */
const GROWTH_BYTES_MAX = 10e6;
const RESTART_MS_MAX = 10_000;
/** A restart may read a fetch or two of each partition, whatever the size of the backlog. */
const RESTART_BYTES_MAX = PARTITIONS * 4e6;
const WAIT_MS_MAX = 300_000;

/**
 * Sends webhooks in order for each customer, while a tenth of the customers are down. Checks the
 * others' rate, the consumer's memory, a restart, and the return of the customers that were down.
 * WEBHOOK_RECORDS sets the number of records.
 */
export async function showFailingKeys(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ brokers: 3 });
  await cluster.createTopic(TOPIC, PARTITIONS);
  await using kafka = new Kafka({ brokers: cluster.urls });
  for (let number = 0; number < RECORDS_EACH; number += 1) await sendToEach(kafka, number);
  using directory = mkdtempDisposableSync(join(tmpdir(), 'flotilla-failing-keys-'));
  const start = (groupId: string, more: Partial<Plan> = {}): Program => {
    const plan: Plan = {
      brokers: cluster.urls,
      topic: TOPIC,
      groupId,
      customers: CUSTOMERS,
      oneIn: ONE_IN,
      handled: 0,
      measuresMemory: false,
      ...more,
    };
    const script = join(import.meta.dirname, 'failing-keys-member.ts');
    const command = [process.execPath, '--expose-gc', script, JSON.stringify(plan)];
    return new Program(command, join(directory.path, 'log'));
  };

  const others = { isDown: true, waitsFor: 'others', records: RECORDS_EACH } as const;
  const rates = { up: [] as number[], down: [] as number[] };
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const state of ['up', 'down'] as const) {
      await using member = start(`${state}-${round}`);
      const { handlingMs, failedCalls, cpuMs } = await ask(member, {
        ...others,
        isDown: state === 'down',
      });
      const rate = Math.round(
        ((CUSTOMERS - CUSTOMERS / ONE_IN) * RECORDS_EACH * 1000) / handlingMs,
      );
      rates[state].push(rate);
      tell(
        `${state}: ${showCount(rate)} records/s, ${showCount(failedCalls)} failed calls, ${showSeconds(cpuMs)} of CPU`,
      );
    }
  }

  await using first = start('restarted', { measuresMemory: true });
  const { liveBytes, receivedBytes } = await ask(first, others);
  tell(`live memory: ${liveBytes.map(showMegabytes).join(', ')}`);
  await first.finish();
  await sendToEach(kafka, RECORDS_EACH);
  const records = RECORDS_EACH + 1;
  await using second = start('restarted', { handled: RECORDS_EACH });
  const restart = await ask(second, { ...others, records });
  const recovery = await ask(second, { isDown: false, waitsFor: 'all', records });

  const share = median(rates.down) / median(rates.up);
  const [early, late] = [liveBytes.slice(0, 3), liveBytes.slice(3)].map((part) =>
    Math.max(...part),
  ) as [number, number];
  const figures = [
    `${showCount(CUSTOMERS * RECORDS_EACH)} records for ${showCount(CUSTOMERS)} customers, of which ${CUSTOMERS / ONE_IN} are down:`,
    `the others get ${showCount(median(rates.down))} records/s, ${share.toFixed(2)} of the rate without failures;`,
    `live memory is at most ${showMegabytes(early)} in the first three tenths and ${showMegabytes(late)} later;`,
    `after a restart they get new records in ${showSeconds(restart.ms)}, with ${showMegabytes(restart.receivedBytes)} read of ${showMegabytes(receivedBytes)};`,
    `the customers that return catch up in order in ${showSeconds(recovery.ms)}, with ${showMegabytes(recovery.receivedBytes - restart.receivedBytes)} read`,
  ].join(' ');
  const misses = Object.entries({
    'too slow': share < RATE_SHARE_MIN,
    'memory grows': late - early > GROWTH_BYTES_MAX,
    'slow restart': restart.ms > RESTART_MS_MAX,
    'the restart reads the backlog': restart.receivedBytes > RESTART_BYTES_MAX,
  }).flatMap(([miss, isMissed]) => (isMissed ? [miss] : []));
  if (misses.length > 0) throw new Error(`${misses.join(', ')}: ${figures}`);
  return figures;
}

async function sendToEach(kafka: Kafka, number: number): Promise<void> {
  await kafka.topic(TOPIC).send(
    Array.from({ length: CUSTOMERS }, (_, customer) => ({
      key: `customer-${customer}`,
      value: { customer, number, payload: PAYLOAD },
    })),
  );
}

async function ask(member: Program, command: Command): Promise<Result> {
  const line = JSON.stringify(command);
  const answer = await withTimeout(systemClock, WAIT_MS_MAX, member.ask(line), () => {
    throw new Error(`the consumer did not reach ${line}: ${member.lastWords}`);
  });
  const result = JSON.parse(answer) as Result;
  assertNone(result.violations);
  return result;
}
