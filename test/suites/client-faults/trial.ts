/** Runs one fault against the clients of several libraries. */
import { setTimeout as sleep } from 'node:timers/promises';
import { findLimit } from './client-limits.ts';
import { ROLES } from './commands.ts';
import { FAULTS, type Brokers } from './faults.ts';
import { GAP_MS_MAX, type Client, type Problem } from './problems.ts';
import { NODE_IDS, type TestBed } from './test-bed.ts';
import type { Workload } from './workload.ts';

export const RECOVERY_MS_MAX = 60_000;
export const CUT_MS = 25_000;
/** The manual says that the controller moves after about 7 seconds. */
export const CONTROLLER_MOVE_MS_MAX = 15_000;
/** Only ends a wait for a client that hangs. */
const WAIT_MS_MAX = 120_000;
/** Records that a client's own settings have lost never arrive, so the wait for them is shorter. */
const LOST_MS = 10_000;
const EARLY_MS = 700;
const LATE_MS = 4000;

export class Trial {
  readonly problems: Problem[] = [];
  /** The longest gap of each client while a link was cut. */
  readonly gapsMs = new Map<Client, number>();
  private readonly bed: TestBed;
  private readonly workloads: readonly Workload[];
  /** If false, no result depends on how long a client takes. */
  private readonly isTimed: boolean;

  constructor(bed: TestBed, workloads: readonly Workload[], isTimed: boolean) {
    this.bed = bed;
    this.workloads = workloads;
    this.isTimed = isTimed;
  }

  async run(fault: string): Promise<void> {
    const { bed, workloads } = this;
    const brokers = await this.warmUp();
    const faultMs = Date.now();
    console.log(`${fault}: begins at ${new Date().toISOString()}; the controller is ${brokers[0]}`);
    await FAULTS[fault]!({
      ...bed,
      brokers,
      topics: workloads.map(({ topic }) => topic),
      startClients: () => this.startClients(brokers),
      expectProgress: ({ movedMs = faultMs, cutOff }) =>
        this.checkGaps(Math.min(movedMs, faultMs + CONTROLLER_MOVE_MS_MAX), cutOff),
    });
    const limitMs = this.isTimed ? RECOVERY_MS_MAX : WAIT_MS_MAX;
    await this.waitForProgress(this.clients, stalled('after the repair'), limitMs);
    for (const workload of workloads) workload.startOnNewTopic('consume', brokers[2]);
    const checks = workloads.map((workload) => workload.checker());
    const lostMs = Date.now() + LOST_MS;
    await this.waitUntilNone(
      limitMs,
      async () => (await Promise.all(checks.map((check) => check()))).flat(),
      (problem) => Date.now() > lostMs && findLimit(fault, problem) !== undefined,
    );
    for (const client of this.clients) {
      const { stopped, failures } = client.history;
      if (stopped) this.problems.push({ client, kind: 'stopped', error: stopped.error });
      for (const [error, count] of failures)
        this.problems.push({ client, kind: 'failed-send', error, count });
    }
  }

  private get clients(): Client[] {
    return this.workloads.flatMap(({ clients }) => clients);
  }

  private async warmUp(): Promise<Brokers> {
    const { cluster } = this.bed;
    await Promise.all(this.workloads.map((workload) => workload.prepare()));
    await cluster.waitHealthy();
    for (const workload of this.workloads)
      for (const role of ROLES) workload.start('running', role);
    await this.waitForProgress(this.clients, stalled('before the fault'));
    const controller = await cluster.until('there is a controller', () =>
      cluster.ask(async (client) => (await client.describeCluster()).controller),
    );
    const [second, third] = NODE_IDS.filter((id) => id !== controller);
    return [controller, second!, third!];
  }

  private async startClients([, , third]: Brokers): Promise<void> {
    for (const workload of this.workloads) workload.startOnNewTopic('produce', third);
    await sleep(EARLY_MS);
    for (const workload of this.workloads) workload.start('early', 'consume');
    await sleep(LATE_MS - EARLY_MS);
    for (const workload of this.workloads) for (const role of ROLES) workload.start('late', role);
  }

  /** A transaction or a new topic may need the link that is cut, so their clients are left out. */
  private async checkGaps(sinceMs: number, cutOff: number | undefined): Promise<void> {
    const clients = this.workloads.flatMap((workload) =>
      workload.clients.filter(({ topic }) => topic === workload.topic),
    );
    const address = cutOff === undefined ? undefined : this.bed.cluster.kafkaAddresses[cutOff - 1];
    const gap = (client: Client, gapMs?: number, misledMs = 0): Problem => ({
      client,
      kind: 'gap',
      gapMs,
      isAtCutOffBroker: client.firstBroker === cutOff,
      misledMs,
    });
    if (this.isTimed) await sleep(Math.max(0, sinceMs + CUT_MS - Date.now()));
    else return this.waitForProgress(clients, (client) => gap(client));
    for (const client of clients.filter(isAlive)) {
      const longest = client.history.longestGap(sinceMs, Date.now());
      const gapMs = longest.toMs - longest.fromMs;
      const misledMs = address === undefined ? 0 : client.history.misledMs(address, longest);
      this.gapsMs.set(client, gapMs);
      if (gapMs > GAP_MS_MAX) this.problems.push(gap(client, gapMs, misledMs));
    }
  }

  private waitForProgress(
    clients: Client[],
    problemOf: (client: Client) => Problem,
    limitMs = WAIT_MS_MAX,
  ): Promise<void> {
    const sinceMs = Date.now();
    return this.waitUntilNone(limitMs, async () =>
      clients
        .filter((client) => isAlive(client) && !client.history.hasProgressed(sinceMs))
        .map(problemOf),
    );
  }

  /** Does not wait for a consumer that has stalled to read its records. */
  private async waitUntilNone(
    limitMs: number,
    find: () => Promise<Problem[]>,
    isFinal?: (problem: Problem) => boolean,
  ): Promise<void> {
    const endMs = Date.now() + limitMs;
    const hasStalled = (client: Client): boolean =>
      this.problems.some(
        (one) => one.client === client && one.kind === 'stalled' && one.when === 'after the repair',
      );
    const mayPass = (problem: Problem): boolean =>
      !isFinal?.(problem) && !(problem.kind === 'unread' && hasStalled(problem.client));
    for (; ; await sleep(300)) {
      const found = await find();
      if (found.some(mayPass) && Date.now() < endMs) continue;
      this.problems.push(...found);
      return;
    }
  }
}

function stalled(when: 'before the fault' | 'after the repair'): (client: Client) => Problem {
  return (client) => ({ client, kind: 'stalled', when });
}

function isAlive({ history }: Client): boolean {
  return history.stopped === undefined;
}
