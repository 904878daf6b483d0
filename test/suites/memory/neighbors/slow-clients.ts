/**
 * The process of the slow clients, which keeps their work off the healthy clients' event loop. It
 * reads a `Job`, and prints a line when all clients have started. After the next line of input, they
 * go on at full speed, and it prints their `Outcome`.
 */
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { SlowLink, type Slowdown } from '../../../support/slow-link.ts';
import { isUpload, SOCKET_BUFFER_BYTES, type Cell } from './cells.ts';
import { PROTOCOLS, type Target } from './protocols.ts';
import { checkValue, indexOf, valuesOf, WrongValue } from './values.ts';

const AT_ONCE = 8;
const PATIENCE_MS = 2500;
const POLL_MS = 10;
/** A generous estimate of the time that each client adds to the start. */
const START_MS = 15;
/** Enough for the handshakes and the start of a record. */
const HANDSHAKE_BYTES = 20_000;
const THIN_BYTES_PER_SECOND = 40_000;
const HANDLER_MS = 3000;
/** For all handlers together. With more, the gaps would measure the speed of the machine. */
const HANDLED_PER_SECOND_MAX = 20;
const RETRY_MS = 200;
const NO_PROGRESS_MS_MAX = 15_000;
/** Two socket buffers, and what the link itself reads ahead. */
const BUFFERED_BYTES_MAX = 4 * SOCKET_BUFFER_BYTES;

export interface Job extends Pick<Target, 'port' | 'ca' | 'log'> {
  readonly cell: Cell;
  readonly groupPrefix: string;
}

export interface Outcome {
  /** The clients that were in the middle of their records when the hold ended. */
  readonly slowed: number;
  /** Includes the connections that `flotilla/client` has replaced and asked the broker to close. */
  readonly closes: number;
  readonly retries: number;
  readonly failure: string | undefined;
}

class SlowClient {
  /** The records that it has read, or that the broker has acknowledged. */
  done = 0;
  retries = 0;
  /** Before the last record, because the broker also closes a WebSocket when the client asks. */
  closes = 0;
  lastError: Error | undefined;
  readonly link: SlowLink;
  private readonly job: Job;
  private readonly index: number;
  private readonly restored = new AbortController();
  private readonly seen = new Set<number>();
  private isHandling = false;

  constructor(job: Job, index: number, link: SlowLink) {
    this.job = job;
    this.index = index;
    this.link = link;
  }

  get isSlowed(): boolean {
    const { link, job } = this;
    // The broker may stop reading an upload before it reaches the point where its link stalls.
    const isUploading = isUpload(job.cell.fault) && link.passedBytes > HANDSHAKE_BYTES;
    return (link.hasSlowed || isUploading || this.isHandling) && !this.isFinished;
  }

  get isFinished(): boolean {
    return this.done === this.job.cell.records;
  }

  restore(): void {
    this.link.restore();
    this.restored.abort();
  }

  async run(): Promise<void> {
    const { cell, ca, log, groupPrefix } = this.job;
    const { port } = this.link;
    while (!this.isFinished && !(this.lastError instanceof WrongValue)) {
      const attempt = new AbortController();
      const group = `${groupPrefix}-${this.index}`;
      const target = { port, ca, log, group, partitions: cell.partitions, signal: attempt.signal };
      try {
        await (isUpload(cell.fault) ? this.upload(target) : this.read(target));
        attempt.abort();
      } catch (error) {
        attempt.abort();
        this.lastError = error as Error;
        this.retries += 1;
        this.closes = this.link.closes;
        await sleep(RETRY_MS);
      }
    }
  }

  private advance(records: number): void {
    this.done += records;
    this.closes = this.link.closes;
  }

  private async upload(target: Target): Promise<void> {
    const { protocol, records, valueBytes } = this.job.cell;
    const send = await PROTOCOLS[protocol].writer(target);
    await send(valuesOf(this.index * records, records, valueBytes));
    this.advance(records);
  }

  private async read(target: Target): Promise<void> {
    const { fault, protocol, valueBytes, partitions, records, holdMs, count } = this.job.cell;
    const turnMs = (1000 * count) / HANDLED_PER_SECOND_MAX;
    const handlerMs = Math.max(HANDLER_MS, turnMs, (2 * holdMs) / records);
    const { signal } = this.restored;
    const isOrdered = partitions === 1;
    for await (const value of PROTOCOLS[protocol].read(target, isOrdered ? this.done : 0)) {
      const index = isOrdered ? this.done : indexOf(value);
      checkValue(value, index, valueBytes);
      if (this.seen.has(index)) continue;
      this.seen.add(index);
      if (fault === 'slow-handler') {
        this.isHandling = true;
        // Otherwise, none of many handlers would finish during the hold.
        const share = this.done === 0 && turnMs > HANDLER_MS ? (this.index + 1) / count : 1;
        await sleep(share * handlerMs, undefined, { signal }).catch(() => undefined);
      }
      this.advance(1);
      if (this.isFinished) return;
    }
    throw new Error('the response ended');
  }
}

function slowdownOf({ fault, count, records, valueBytes, holdMs }: Cell): Slowdown {
  const bytes = records * valueBytes;
  const seconds = (holdMs + count * START_MS) / 1000;
  // No client may finish during the hold, however long that is.
  const thinRate = Math.min(THIN_BYTES_PER_SECOND, (0.7 * bytes) / seconds);
  const bytesPerSecond = fault.startsWith('thin') ? thinRate : 0;
  if (isUpload(fault)) {
    // The broker holds as much of the request as possible.
    const freeBytes = Math.round(0.95 * bytes - 1.2 * bytesPerSecond * seconds);
    return { direction: 'upload', freeBytes, bytesPerSecond };
  }
  assert.ok(bytes > HANDSHAKE_BYTES + BUFFERED_BYTES_MAX, 'the backlog fits into socket buffers');
  const freeBytes = fault === 'slow-handler' ? Infinity : HANDSHAKE_BYTES;
  return { direction: 'download', freeBytes, bytesPerSecond };
}

/**
 * Acts on a few clients at a time. All 300 at once would keep the broker's CPU busy for seconds,
 * which is not the subject here. If the broker lets them wait, the others follow without a pause.
 */
async function paced(
  clients: readonly SlowClient[],
  act: (client: SlowClient) => void,
  isDone: (client: SlowClient) => boolean,
): Promise<void> {
  const queue = [...clients];
  let progressMs = performance.now();
  const isPatient = (): boolean => performance.now() - progressMs < PATIENCE_MS;
  const work = async (): Promise<void> => {
    for (let client = queue.shift(); client !== undefined; client = queue.shift()) {
      act(client);
      while (!isDone(client) && isPatient()) await sleep(POLL_MS);
      if (isDone(client)) progressMs = performance.now();
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
}

/** Resolves with the reason if the clients do not finish. */
async function finish(clients: readonly SlowClient[]): Promise<string | undefined> {
  let progress = { done: -1, atMs: 0 };
  for (; !clients.every(({ isFinished }) => isFinished); await sleep(POLL_MS)) {
    const wrong = clients.find(({ lastError }) => lastError instanceof WrongValue);
    if (wrong !== undefined) return `a slow client: ${wrong.lastError!.message}`;
    const done = clients.reduce((sum, client) => sum + client.done, 0);
    if (done > progress.done) progress = { done, atMs: performance.now() };
    if (performance.now() - progress.atMs < NO_PROGRESS_MS_MAX) continue;
    const left = clients.filter(({ isFinished }) => !isFinished);
    const why = left.find(({ lastError }) => lastError)?.lastError?.message ?? 'no error';
    return `${left.length} slow clients made no progress for ${NO_PROGRESS_MS_MAX} ms (${why})`;
  }
  return undefined;
}

const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
// The answer to the first line shows that this process has loaded.
await input.next();
console.log('ready');
for (let line = await input.next(); line.done !== true; line = await input.next()) {
  const job = JSON.parse(line.value) as Job;
  const slowdown = slowdownOf(job.cell);
  const create = async (_: unknown, index: number): Promise<SlowClient> =>
    new SlowClient(job, index, await SlowLink.start(job.port, slowdown));
  const clients = await Promise.all(Array.from({ length: job.cell.count }, create));
  await paced(
    clients,
    (client) => void client.run(),
    ({ isSlowed }) => isSlowed,
  );
  console.log('started');
  await input.next();
  const slowed = clients.filter(({ isSlowed }) => isSlowed).length;
  await paced(
    clients,
    (client) => client.restore(),
    ({ isFinished }) => isFinished,
  );
  const failure = await finish(clients);
  const closes = clients.reduce((sum, client) => sum + client.closes, 0);
  const retries = clients.reduce((sum, client) => sum + client.retries, 0);
  for (const { link } of clients) link[Symbol.dispose]();
  console.log(JSON.stringify({ slowed, closes, retries, failure } satisfies Outcome));
}
process.exit(0);
