// Goal: nothing is older by the cluster's time than it truly is, while a majority of the clocks is
// right or for a day after they jump. With right clocks, everything reaches its true age.
// Method: one to seven `ClusterTime`s, without brokers, go through seeded histories of clock steps,
// pauses, sleeps, restarts, slow links and outages. `TIME_SEEDS=5000` runs more of them.
import { expect, test } from 'vitest';
import { ClusterTime, type TimeReport } from '../../../src/cluster/time/cluster-time.ts';
import { ClockJumps } from '../../../src/cluster/time/clock-jumps.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { EPOCH_MS } from '../../../src/sim/sim-clock.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { SILENT } from '../../support/log-entries.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const MONTH = 30 * DAY;
/** Jumps of up to five minutes are not tracked. */
const TOLERANCE_MS = 6 * MINUTE;

class Machine {
  readonly id: number;
  readonly name: string;
  wrongMs = 0;
  /** The time that the monotonic clock has missed. */
  frozenMs = 0;
  isFrozen = false;
  isCutOff = false;
  /** Messages between different sites take `Cluster.latencyMs`. */
  site = 0;
  time: ClusterTime | undefined;

  constructor(id: number) {
    this.id = id;
    this.name = `broker-${id}`;
  }

  get responds(): boolean {
    return this.time !== undefined && !this.isFrozen && !this.isCutOff;
  }
}

class Cluster {
  readonly simulation: Simulation;
  machines: Machine[];
  latencyMs = 1;
  queries = 0;

  constructor(size: number, seed = 1) {
    this.simulation = new Simulation({
      seed,
      settle: () => new Promise((done) => setImmediate(done)),
    });
    this.machines = Array.from({ length: size }, (_, at) => new Machine(at + 1));
  }

  get nowMs(): number {
    return EPOCH_MS + this.simulation.now;
  }

  get running(): Machine[] {
    return this.machines.filter(({ time, isFrozen }) => time !== undefined && !isFrozen);
  }

  isMajority(counts: (machine: Machine) => boolean): boolean {
    return this.machines.filter(counts).length > this.machines.length / 2;
  }

  async start(...machines: Machine[]): Promise<void> {
    const { simulation } = this;
    for (const machine of machines) {
      this.stop(machine);
      const [real, disk] = [simulation.clock(machine.name), simulation.disk(machine.name)];
      const clock: Clock = {
        now: () => real.now() + machine.wrongMs,
        monotonic: () => real.monotonic() - machine.frozenMs,
        setTimer: (ms, fire) => real.setTimer(ms, fire),
      };
      await simulation.run(disk.makeDirectory('/data'));
      const jumps = await simulation.run(ClockJumps.open('/data', { disk, clock, logger: SILENT }));
      machine.time = new ClusterTime({
        self: nodeId(machine.id),
        machineClock: clock,
        jumps,
        brokers: () => this.machines.map(({ id, name }) => ({ nodeId: nodeId(id), host: name })),
        isConnected: () => true,
        timeOf: (to) => this.ask(machine, this.machines[to - 1]!, clock),
      });
      machine.time.start();
      this.reconnect();
    }
  }

  private async ask(from: Machine, to: Machine, clock: Clock): Promise<TimeReport> {
    this.queries += 1;
    if (from !== to && !(from.responds && to.responds)) throw new Error('not connected');
    const travel = async (): Promise<void> => {
      if (from.site !== to.site)
        await new Promise<void>((resolve) => clock.setTimer(this.latencyMs, resolve));
    };
    await travel();
    const report = to.time!.report();
    await travel();
    return report;
  }

  stop(machine: Machine): void {
    if (machine.time !== undefined) this.simulation.killNode(machine.name);
    machine.time = undefined;
  }

  reconnect(): void {
    for (const { time, id } of this.running)
      time!.peerOpened(nodeId(1 + (id % this.machines.length)));
  }

  /** The brokers run for a few seconds before and after the time that passes. */
  async pass(ms: number): Promise<void> {
    await this.simulation.runFor(2500);
    this.simulation.skip(ms);
    await this.simulation.runFor(4000);
  }

  /** A sleep stops the monotonic clock. A pause stops the wall clock too. */
  async freeze(machines: Machine[], ms: number, kind: 'sleep' | 'pause'): Promise<void> {
    for (const machine of machines) {
      machine.isFrozen = true;
      this.simulation.suspendNode(machine.name);
    }
    await this.pass(ms);
    for (const machine of machines) {
      machine.isFrozen = false;
      machine.frozenMs += ms;
      if (kind === 'pause') machine.wrongMs -= ms;
      this.simulation.resumeNode(machine.name);
    }
    this.reconnect();
  }

  /** For each running broker, how many hours old it takes something of that date to be. */
  hoursSince(dateMs: number): number[] {
    return this.running.map(({ time }) => Math.max(0, Math.round(time!.ageOf(dateMs) / HOUR)));
  }

  hoursAhead(): number[] {
    return this.running.map(({ time }) => Math.round((time!.date() - this.nowMs) / HOUR) + 0);
  }
}

async function started(size: number, seed?: number): Promise<Cluster> {
  const cluster = new Cluster(size, seed);
  await cluster.start(...cluster.machines);
  await cluster.pass(MINUTE);
  return cluster;
}

const SEEDS = Array.from({ length: Number(process.env['TIME_SEEDS'] ?? 42) }, (_, at) => at + 1);
const isRight = ({ wrongMs }: Machine): boolean => wrongMs === 0;

test.each(SEEDS)('nothing ages early, and everything ages in the end (seed %i)', async (seed) => {
  const cluster = await started(1 + (seed % 7), seed);
  const { machines, simulation } = cluster;
  const random = simulation.random('history');
  const pick = <T>(values: readonly T[]): T => values[random.integer(0, values.length - 1)]!;
  const duration = (): number => pick([10 * MINUTE, HOUR, HOUR, 3 * HOUR, 3 * HOUR, 26 * HOUR]);
  const faulty = seed % 3 === 0 ? machines.slice(0, (machines.length - 1) >> 1) : machines;
  const hasShortJumps = seed % 2 === 0;
  const errors = [0, 0, MONTH, MONTH - HOUR, 2 * MONTH, -MONTH, -2 * HOUR];
  if (hasShortJumps) errors.push(20 * MINUTE, 2 * HOUR);
  const faults: Record<string, (some: Machine[]) => unknown> = {
    step: (some) => {
      const wrongMs = pick(errors);
      for (const one of some) if (faulty.includes(one)) one.wrongMs = wrongMs;
    },
    pause: (some) => {
      const paused = some.filter((one) => one.time && faulty.includes(one));
      return cluster.freeze(paused, duration(), 'pause');
    },
    sleep: (some) => {
      const asleep = some.filter(({ time }) => time);
      return cluster.freeze(asleep, duration(), 'sleep');
    },
    stop: (some) => some.forEach((one) => cluster.stop(one)),
    restart: (some) => cluster.start(...some),
    slow: (some) => {
      for (const one of machines) one.site = Number(some.includes(one));
      cluster.latencyMs = pick([1, 240, 600]);
    },
    cut: (some) => some.forEach((one) => (one.isCutOff = true)),
    repair: async () => {
      for (const one of machines) one.isCutOff = false;
      await cluster.start(...machines.filter(({ time }) => !time));
      cluster.reconnect();
    },
    wait: () => cluster.pass(duration()),
  };
  const records = [{ dateMs: cluster.nowMs, writtenMs: cluster.nowMs }];
  const history: string[] = [];
  let graceEndMs = Infinity;
  const expectNothingEarly = ({ id, time }: Machine): void => {
    const early = records.map((one) => time!.ageOf(one.dateMs) - (cluster.nowMs - one.writtenMs));
    expect(Math.max(...early), `early on ${id}:\n${history.join('\n')}`).toBeLessThan(TOLERANCE_MS);
  };

  for (let step = 0; step < 25; step += 1) {
    const name = pick([...Object.keys(faults), 'step', 'step', 'repair']);
    const share = pick([0.3, 0.6, 1]);
    const some = machines.filter(() => random.chance(share));
    await faults[name]!(some);
    const hours = machines.map(({ wrongMs }) => (wrongMs / HOUR).toFixed(1)).join(' ');
    const at = (simulation.now / HOUR).toFixed(1);
    history.push(`${at} h: ${name} ${some.map(({ id }) => id).join()}; clocks ${hours}`);
    if (!cluster.isMajority(({ wrongMs }) => wrongMs <= 0))
      graceEndMs = Math.min(graceEndMs, cluster.nowMs + DAY);
    if (cluster.nowMs < graceEndMs) cluster.running.forEach(expectNothingEarly);
    await cluster.pass(MINUTE);
    const { nowMs } = cluster;
    // A producer's right clock soon passes the end of a short jump, which then looks like a stop.
    if (!hasShortJumps || graceEndMs === Infinity)
      records.push({ dateMs: nowMs, writtenMs: nowMs });
    for (const machine of cluster.running) {
      const dateMs = machine.time!.date();
      const hearsRight = machine.responds && cluster.isMajority((m) => m.responds && isRight(m));
      if (hearsRight)
        expect(Math.abs(dateMs - nowMs), `date:\n${history.join('\n')}`).toBeLessThan(2000);
      if (hearsRight || nowMs < graceEndMs) expectNothingEarly(machine);
      if (hearsRight) records.push({ dateMs, writtenMs: nowMs });
    }
  }

  for (const one of machines) one.wrongMs = 0;
  await faults['repair']!([]);
  machines.slice(0, random.integer(0, (machines.length - 1) >> 1)).forEach((m) => cluster.stop(m));
  await cluster.pass(MINUTE);
  await cluster.pass(DAY);
  for (const { time } of cluster.running) {
    const errorsMs = records.map((one) => cluster.nowMs - one.writtenMs - time!.ageOf(one.dateMs));
    expect(Math.max(...errorsMs.map(Math.abs)), `late:\n${history.join('\n')}`).toBeLessThan(5000);
  }
});

test.each(SEEDS)('outages of a minority and restarts delay nothing (seed %i)', async (seed) => {
  const cluster = await started(3 + (seed % 5), seed);
  const { machines, simulation } = cluster;
  const random = simulation.random('history');
  const dates: number[] = [];
  for (let step = 0; step < 12; step += 1) {
    dates.push(cluster.nowMs);
    const machine = machines[random.integer(0, machines.length - 1)]!;
    const mayStop = cluster.isMajority((one) => one !== machine && one.responds);
    if (mayStop && machine.responds) cluster.stop(machine);
    else await cluster.start(machine);
    await cluster.pass(random.chance(0.2) ? 3 * DAY : HOUR);
    for (const { time } of cluster.running) {
      const lateMs = dates.map((dateMs) => Math.abs(cluster.nowMs - dateMs - time!.ageOf(dateMs)));
      expect(Math.max(...lateMs), 'late').toBeLessThan(1000);
    }
  }
});

test('a broker follows the others when they correct a jump of all clocks', async () => {
  const cluster = await started(3);
  for (const one of cluster.machines) one.wrongMs = MONTH;
  await cluster.pass(HOUR);
  for (const one of cluster.machines.slice(1)) one.wrongMs = 0;
  await cluster.pass(DAY);
  expect(cluster.hoursSince(EPOCH_MS)).toEqual([25, 25, 25]);
});

test('a slow link does not let two brokers of six trust the clock that they share', async () => {
  const cluster = new Cluster(6);
  for (const one of cluster.machines.slice(4)) Object.assign(one, { wrongMs: MONTH, site: 1 });
  cluster.latencyMs = 240;
  await cluster.start(...cluster.machines);
  await cluster.pass(2 * DAY);
  expect(cluster.hoursSince(cluster.nowMs - HOUR)).toEqual([1, 1, 1, 1, 1, 1]);
});

test('a minority keeps the date of the majority, and a jump of its clocks ages nothing', async () => {
  const cluster = await started(5);
  const minority = cluster.machines.slice(3);
  for (const one of minority) one.wrongMs = MONTH;
  await cluster.pass(HOUR);
  for (const one of cluster.machines.slice(0, 3)) cluster.stop(one);
  await cluster.pass(HOUR);
  expect(cluster.hoursAhead()).toEqual([0, 0]);
  for (const one of minority) one.wrongMs += MONTH;
  await cluster.pass(2 * DAY);
  expect(cluster.hoursSince(EPOCH_MS)).toEqual([50, 50]);
  expect(minority[0]!.time!.delay()).toEqual({ cause: 'no-majority' });
  await cluster.start(cluster.machines[0]!, cluster.machines[1]!, cluster.machines[2]!);
  await cluster.pass(0);
  expect(cluster.hoursAhead()).toEqual([0, 0, 0, 0, 0]);
});

test('nothing is due early if two of the three brokers that run have wrong clocks', async () => {
  const cluster = await started(5);
  for (const one of cluster.machines.slice(0, 2)) cluster.stop(one);
  for (const one of cluster.machines.slice(3)) one.wrongMs = MONTH;
  await cluster.pass(HOUR);
  for (const { time } of cluster.running)
    expect(time!.estimate().earliestMs - cluster.nowMs).toBeLessThan(1000);
});

test.each([-2, 2])('a clock that is off by %i hours sets no other date', async (hours) => {
  const cluster = await started(3);
  const [first, second] = cluster.machines as [Machine, Machine];
  for (const one of cluster.machines) cluster.stop(one);
  first.wrongMs = hours * HOUR;
  for (const one of [second, first, second]) {
    await cluster.start(one);
    await cluster.pass(MINUTE);
  }
  expect(cluster.hoursAhead()[1]).toBe(0);
});

test('a paused broker takes the date of the only other one that runs', async () => {
  const cluster = await started(3);
  cluster.stop(cluster.machines[2]!);
  await cluster.freeze([cluster.machines[0]!], 2 * HOUR, 'pause');
  await cluster.pass(0);
  expect(cluster.hoursAhead()).toEqual([0, 0]);
  expect(cluster.machines[1]!.time!.delay()).toMatchObject({ cause: 'clocks-disagree' });
});

test('of two brokers, each counts the time that it has run since a record was written', async () => {
  const cluster = await started(2);
  cluster.stop(cluster.machines[1]!);
  await cluster.pass(3 * DAY);
  const dateMs = cluster.nowMs - HOUR;
  expect(cluster.hoursSince(dateMs)).toEqual([1]);
  await cluster.start(cluster.machines[1]!);
  await cluster.pass(2 * HOUR);
  expect(cluster.hoursSince(dateMs)).toEqual([3, 2]);
});

test('a broker that starts without a majority ages nothing until the others are fenced', async () => {
  const cluster = await started(3);
  const survivor = cluster.machines[0]!;
  for (const one of cluster.machines) cluster.stop(one);
  await cluster.start(survivor);
  await cluster.pass(10 * DAY);
  expect(cluster.hoursSince(EPOCH_MS)).toEqual([0]);
  expect(survivor.time!.delay()).toEqual({ cause: 'no-majority' });
  cluster.machines = [survivor];
  survivor.time!.brokersChanged();
  await cluster.pass(0);
  expect(cluster.hoursSince(EPOCH_MS)).toEqual([240]);
  expect(survivor.time!.delay()).toBeUndefined();
});

test('brokers that join after a jump leave out the skipped time too', async () => {
  const cluster = await started(1);
  cluster.machines[0]!.wrongMs = MONTH;
  await cluster.pass(HOUR);
  const joining = [2, 3].map((id) => Object.assign(new Machine(id), { wrongMs: MONTH }));
  cluster.machines.push(...joining);
  await cluster.start(...joining);
  await cluster.pass(HOUR);
  expect(cluster.hoursSince(EPOCH_MS)).toEqual([2, 2, 2]);
});

test('brokers whose clocks agree ask each other twice a minute, and make nobody wait', async () => {
  const cluster = await started(3);
  const time = cluster.machines[0]!.time!;
  cluster.queries = 0;
  const waits = (): boolean => !time.isKnown || time.checkJump() !== undefined;
  expect(await cluster.simulation.runUntil(waits, MINUTE)).toBe(false);
  expect(cluster.queries).toBe(2 * 3 * 2);
});

test('a paused machine whose date the only other one has taken shortens no delay', async () => {
  const cluster = await started(2);
  const [paused, other] = cluster.machines as [Machine, Machine];
  cluster.stop(other);
  await cluster.freeze([paused], 2 * HOUR, 'pause');
  await cluster.start(other);
  await cluster.pass(MINUTE);
  expect(cluster.hoursAhead()).toEqual([-2, -2]);
  for (const { time } of cluster.running)
    expect(Math.abs(time!.startOfDelay() - cluster.nowMs)).toBeLessThan(1000);
});
