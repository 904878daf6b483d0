/**
 * The work of the two load processes. One writes, and the other holds the pages, so that busy pages
 * do not change the rate. A value is `USER SEQUENCE TIME`, padded to 100 bytes.
 */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { quantile } from '../../support/statistics.ts';
import type { Clients, PageRequest, Send } from './clients.ts';

export const PAGE_RECORDS = 20;
const BACKLOG_USERS = 10_000;
/** A prime, which spreads consecutive records over the users. */
const STRIDE = 7919;
const OPENING_MAX = 50;
const IN_FLIGHT_MAX = 2000;
const DELIVERY_MS_MAX = 10_000;

/** The same clock in all processes. */
const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export class Load {
  private readonly clients: Clients;
  private readonly urls: readonly string[];
  private readonly pauses = monitorEventLoopDelay();
  private send!: Send;
  private sequence = 0;
  private pages = 0;
  private readonly delaysMs: number[] = [];

  constructor(clients: Clients, urls: readonly string[]) {
    this.clients = clients;
    this.urls = urls;
    this.pauses.enable();
  }

  /** Each of `visitors` users gets `PAGE_RECORDS` of the records, evenly spaced. */
  async writeBacklog(records: number, visitors: number): Promise<void> {
    this.send = await this.clients.openWriter(this.urls[0]!);
    const spacing = Math.floor(records / (visitors * PAGE_RECORDS));
    await inParallel(records, IN_FLIGHT_MAX, (n) => {
      const isVisited = n % spacing === 0 && n / spacing < visitors * PAGE_RECORDS;
      const user = isVisited ? `visitor-${(n / spacing) % visitors}` : absentUser(n);
      return this.send(user, this.valueFor(user, nowMs()), true);
    });
  }

  /** Sends on a fixed schedule, from which the delays count. A failed send shows as missing. */
  async write(records: number, rate: number, users: number): Promise<void> {
    const sends: Promise<unknown>[] = [];
    for (let n = 0, startMs = nowMs(); n < records; n += 1) {
      const dueMs = startMs + (1000 * n) / rate;
      const waitMs = dueMs - nowMs();
      if (waitMs > 0) await sleep(waitMs);
      const user = `customer-${(this.sequence * STRIDE) % users}`;
      sends.push(this.send(user, this.valueFor(user, dueMs), false).catch(() => undefined));
    }
    await Promise.all(sends);
  }

  async loadPage(visitor: number): Promise<void> {
    const close = await this.open(`visitor-${visitor}`, visitor, '1h');
    if ((await this.receive(PAGE_RECORDS)) === Infinity) throw new Error('A page is incomplete.');
    await close();
  }

  /** Starts all pages at once. A page that connects again has failed or given up a connection. */
  async loadPages(requests: readonly PageRequest[], msMax: number) {
    const counts = { finished: 0, records: 0, failedConnections: 0 };
    const load = async (request: PageRequest): Promise<void> => {
      let [attempts, records] = [0, 0];
      await this.clients.loadPage(request, {
        connecting: () => {
          if ((attempts += 1) > 1) counts.failedConnections += 1;
        },
        received: (user) => {
          if (user !== (request.user ?? user))
            throw new Error(`${request.user} got a record of ${user}.`);
          records += 1;
          counts.records += 1;
        },
      });
      if (records !== request.records)
        throw new Error(`A page got ${records} of ${request.records} records.`);
      counts.finished += 1;
    };
    const loads = requests.map((request) =>
      load(request).catch((error) => console.error(String(error))),
    );
    await Promise.race([Promise.all(loads), sleep(msMax)]);
    return counts;
  }

  async growTo(pages: number): Promise<void> {
    const first = this.pages;
    this.pages = pages;
    await inParallel(pages - first, OPENING_MAX, (n) =>
      this.open(`customer-${first + n}`, n, 'now'),
    );
  }

  /** Waits for that many records, and returns their p99 delay, or Infinity if some are missing. */
  async receive(records: number): Promise<number> {
    const endMs = nowMs() + DELIVERY_MS_MAX;
    while (this.delaysMs.length < records && nowMs() < endMs) await sleep(5);
    const delaysMs = this.delaysMs.splice(0);
    if (delaysMs.length < records)
      console.error(`${delaysMs.length} of ${records} records arrived.`);
    return delaysMs.length < records ? Infinity : quantile(delaysMs, 0.99);
  }

  /** This process's longest pause since the last call, which the delays include. */
  async takePauseMs(): Promise<number> {
    const { max } = this.pauses;
    this.pauses.reset();
    return max / 1e6;
  }

  private valueFor(user: string, dueMs: number): string {
    return `${user} ${(this.sequence += 1)} ${dueMs} `.padEnd(100, 'x');
  }

  private open(user: string, index: number, since: 'now' | '1h') {
    let last = 0;
    return this.clients.openPage(this.urls[index % this.urls.length]!, user, since, (value) => {
      const [owner, sequence, dueMs] = value.split(' ');
      if (owner !== user || Number(sequence) <= last) throw new Error(`${user} got ${value}`);
      last = Number(sequence);
      this.delaysMs.push(nowMs() - Number(dueMs));
    });
  }
}

export function absentUser(record: number): string {
  return `absent-${(record * STRIDE) % BACKLOG_USERS}`;
}

export async function inParallel(
  count: number,
  width: number,
  act: (n: number) => Promise<unknown>,
) {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await act(next++);
  };
  await Promise.all(Array.from({ length: width }, work));
}
