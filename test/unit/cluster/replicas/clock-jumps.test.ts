// Goal: a forward jump of the wall clock does not make data expire early. Retention ignores the
// skipped time until the broker has run for one more day.
// Method: a manual clock, and a simulated disk that keeps its contents across broker restarts.
import { expect, test } from 'vitest';
import { ageBy, CLOCK_FILE, ClockJumps } from '../../../../src/cluster/time/clock-jumps.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { settle } from '../../../support/settle.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const WEEKS = 21 * 24 * HOUR;
const START = 1_700_000_000_000;

class Machine {
  wallMs = START;
  private monotonicMs = 0;
  readonly disk = new SimDisk();
  readonly warnings: string[] = [];
  skipped!: ClockJumps;

  async start(): Promise<this> {
    await this.disk.makeDirectory('/data');
    this.monotonicMs = Math.floor(this.monotonicMs / 7);
    this.skipped = await ClockJumps.open('/data', {
      disk: this.disk,
      clock: {
        now: () => this.wallMs,
        monotonic: () => this.monotonicMs,
        setTimer: () => ({ cancel: () => undefined }),
      },
      logger: { ...SILENT, warn: (event) => void this.warnings.push(event) },
    });
    this.ageOf(START);
    await settle();
    return this;
  }

  async run(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= MINUTE) {
      this.wallMs += MINUTE;
      this.monotonicMs += MINUTE;
      this.ageOf(START);
      await settle();
    }
  }

  /** Returns the age that log retention would compute for data with this timestamp. */
  ageOf(dateMs: number): number {
    const history = this.skipped.measured(this.wallMs, this.monotonicMs, []);
    this.skipped.storeIfDue();
    return ageBy(history, dateMs);
  }
}

test('data does not become older when the wall clock jumps forward', async () => {
  const machine = await new Machine().start();
  await machine.run(HOUR);
  machine.wallMs += WEEKS;
  expect(machine.ageOf(START)).toBe(HOUR);
  const writtenMs = machine.wallMs;
  await machine.run(HOUR);
  expect(machine.ageOf(START)).toBe(2 * HOUR);
  expect(machine.ageOf(writtenMs)).toBe(HOUR);
  expect(machine.warnings).toEqual(['clock-skipped-time']);
});

test("a broker warns once that its clock differs from the cluster's date", async () => {
  const machine = await new Machine().start();
  machine.wallMs += WEEKS;
  machine.skipped.measured(START, 0, []);
  machine.skipped.measured(START, 0, []);
  expect(machine.warnings).toEqual(['clock-differs']);
});

test('the computed age of data is correct after the wall clock jumps forward and then back', async () => {
  const machine = await new Machine().start();
  machine.wallMs += WEEKS;
  await machine.run(HOUR);
  machine.wallMs -= WEEKS;
  expect(machine.ageOf(START)).toBe(HOUR);
  await machine.run(25 * HOUR);
  expect(machine.ageOf(START)).toBe(26 * HOUR);
});

test('a partial correction leaves the rest of the jump out, also for new data with the true date', async () => {
  const machine = await new Machine().start();
  machine.wallMs += WEEKS;
  await machine.run(2 * HOUR);
  machine.wallMs -= 3 * HOUR;
  expect(machine.ageOf(START)).toBe(2 * HOUR);
  expect(machine.ageOf(START + 2 * HOUR)).toBe(0);
});

test('after a broker is down for weeks, retention excludes the downtime from record age until the broker has run for another 24 hours', async () => {
  const machine = await new Machine().start();
  await machine.run(HOUR);
  machine.wallMs += WEEKS;
  for (let n = 0; n < 4; n += 1) {
    await machine.start();
    await machine.run(5 * HOUR);
    expect(machine.ageOf(START)).toBe((1 + 5 * (n + 1)) * HOUR);
  }
  await machine.run(5 * HOUR);
  expect(machine.ageOf(START)).toBe(WEEKS + 26 * HOUR);
});

test('ordinary restarts, clock corrections and the first start are not treated as clock jumps', async () => {
  const machine = await new Machine().start();
  for (let n = 0; n < 5; n += 1) {
    await machine.run(2 * MINUTE);
    machine.wallMs += 2 * MINUTE;
    await machine.start();
  }
  expect(machine.ageOf(START)).toBe(20 * MINUTE);
  expect(machine.warnings).toEqual([]);
});

test('the file that records clock jumps stays small after 100 jumps, and is replaced at startup if it is corrupt', async () => {
  const machine = await new Machine().start();
  for (let n = 0; n < 100; n += 1) {
    machine.wallMs += HOUR;
    await machine.run(MINUTE);
  }
  const file = await machine.disk.open(`/data/${CLOCK_FILE}`, 'write');
  expect(await file.size()).toBeLessThan(1000);
  expect(machine.ageOf(START)).toBeLessThanOrEqual(100 * MINUTE);
  await file.write(20, [Uint8Array.of(0)]);
  await machine.start();
  expect(machine.warnings.at(-1)).toBe('clock-file-unreadable');
  await machine.start();
  expect(machine.warnings.at(-1)).toBe('clock-file-unreadable');
  expect(machine.warnings.filter((event) => event === 'clock-file-unreadable')).toHaveLength(1);
});

test('data ages on a machine that runs only an hour a day, and never too fast', async () => {
  const machine = await new Machine().start();
  for (let day = 0; day < 90; day += 1) {
    await machine.run(HOUR);
    machine.wallMs += 23 * HOUR;
    expect(machine.ageOf(START)).toBeLessThanOrEqual(machine.wallMs - START - 23 * HOUR);
  }
  expect(machine.ageOf(START)).toBeGreaterThan(WEEKS);
});
