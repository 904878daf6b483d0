/**
 * A producer and a consumer for each protocol and batch size, each pair on a topic of its own. A
 * pair's gap is the time from the start of a send until it is acknowledged and consumed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Listener } from './listener.ts';
import { PROTOCOLS, type ProtocolName, type Target } from './protocols.ts';
import { checkValue, valuesOf } from './values.ts';

const BATCHES = {
  small: { records: 1, valueBytes: 1000, pauseMs: 250 },
  large: { records: 2, valueBytes: 200_000, pauseMs: 600 },
} as const;
const NAMES = Object.keys(PROTOCOLS) as ProtocolName[];
const SETTLE_MS_MAX = 10_000;
const SHORT_RETENTION = { 'retention.bytes': String(2 ** 24), 'segment.bytes': String(2 ** 23) };

export interface Gap {
  readonly who: string;
  readonly ms: number;
  /** The `performance.now()` time at which it began. */
  readonly startedMs: number;
}

export interface Observations {
  readonly largest: Gap;
  readonly errors: readonly string[];
}

interface Wait {
  who: string;
  readonly startedMs: number;
}

export class HealthyClients implements Disposable {
  readonly listener: Listener;
  private readonly stopped = new AbortController();
  private readonly waits = new Set<Wait>();
  private readonly gaps: Gap[] = [];
  private readonly errors: string[] = [];

  private constructor(listener: Listener) {
    this.listener = listener;
  }

  /** Resolves when each client has worked once. */
  static async start(listener: Listener): Promise<HealthyClients> {
    const clients = new HealthyClients(listener);
    const sizes = ['small', 'large'] as const;
    await Promise.all(NAMES.flatMap((name) => sizes.map((size) => clients.startPair(name, size))));
    await clients.addNewConsumers();
    const { errors } = await clients.observe();
    if (errors.length > 0) throw new Error(`Without slow clients, ${errors[0]}`);
    return clients;
  }

  /** A new consumer of each protocol reads one large batch. Its gap includes connecting. */
  async addNewConsumers(): Promise<void> {
    const { records, valueBytes } = BATCHES.large;
    for (const name of NAMES) {
      const log = await this.listener.backlog(name, records, valueBytes);
      const who = `new ${name} consumer`;
      const finished = new AbortController();
      const signal = AbortSignal.any([finished.signal, this.stopped.signal]);
      const reader = PROTOCOLS[name].read(this.targetOf(name, log, who, signal), 0);
      const read = () => consume(reader[Symbol.asyncIterator](), 0, BATCHES.large);
      void this.timed(who, read).then(() => finished.abort());
    }
  }

  /** Since the last `observe`, including the waits in progress. */
  get largestGap(): Gap {
    const gaps = [...this.gaps, ...[...this.waits].map(gapOf)];
    const none = { who: 'nobody', ms: 0, startedMs: 0 };
    return gaps.reduce((most, gap) => (gap.ms > most.ms ? gap : most), none);
  }

  /** Waits for the sends and reads in progress, and returns what happened since the last call. */
  async observe(): Promise<Observations> {
    const pending = [...this.waits];
    const endMs = performance.now() + SETTLE_MS_MAX;
    const left = (): Wait[] => pending.filter((wait) => this.waits.has(wait));
    while (left().length > 0 && performance.now() < endMs) await sleep(10);
    for (const wait of left()) this.errors.push(`the ${wait.who} still waits`);
    const largest = this.largestGap;
    this.gaps.length = 0;
    return { largest, errors: this.errors.splice(0) };
  }

  [Symbol.dispose](): void {
    this.stopped.abort();
  }

  private async startPair(name: ProtocolName, size: keyof typeof BATCHES): Promise<void> {
    const batch = BATCHES[size];
    const { signal } = this.stopped;
    const log = await this.listener.createLog(name, 1, SHORT_RETENTION);
    const [producer, consumer] = [`${size} ${name} producer`, `${size} ${name} consumer`];
    const send = await PROTOCOLS[name].writer(this.targetOf(name, log, producer, signal));
    const values = PROTOCOLS[name].read(this.targetOf(name, log, consumer, signal), 0);
    const reader = values[Symbol.asyncIterator]();
    const round = (first: number): Promise<boolean> =>
      this.timed(producer, async (wait) => {
        const consumed = consume(reader, first, batch);
        consumed.catch(() => undefined);
        await send(valuesOf(first, batch.records, batch.valueBytes));
        const ackedMs = performance.now();
        wait.who = consumer;
        await consumed;
        if (ackedMs - wait.startedMs > performance.now() - ackedMs) wait.who = producer;
      });
    const repeat = async (): Promise<void> => {
      for (let first = 0; !signal.aborted && (await round(first)); first += batch.records) {
        await sleep(batch.pauseMs);
      }
    };
    void repeat();
  }

  private targetOf(name: ProtocolName, log: string, who: string, signal: AbortSignal): Target {
    const onReconnect = (): void => void this.errors.push(`the ${who} reconnected`);
    const group = this.listener.newName();
    return { ...this.listener.addressOf(name), log, group, signal, onReconnect };
  }

  /** Resolves with false if `work` fails. */
  private async timed(who: string, work: (wait: Wait) => Promise<void>): Promise<boolean> {
    const wait = { who, startedMs: performance.now() };
    this.waits.add(wait);
    try {
      await work(wait);
      return true;
    } catch (error) {
      this.errors.push(`the ${wait.who} failed: ${(error as Error).message}`);
      return false;
    } finally {
      this.waits.delete(wait);
      this.gaps.push(gapOf(wait));
    }
  }
}

function gapOf({ who, startedMs }: Wait): Gap {
  return { who, startedMs, ms: performance.now() - startedMs };
}

async function consume(
  reader: AsyncIterator<Buffer>,
  first: number,
  { records, valueBytes }: { readonly records: number; readonly valueBytes: number },
): Promise<void> {
  for (let index = first; index < first + records; index += 1) {
    const next = await reader.next();
    if (next.done === true) throw new Error('the response ended');
    checkValue(next.value, index, valueBytes);
  }
}
