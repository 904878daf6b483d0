/**
 * The state of the records page: the rows around a position, paging in both directions, the count
 * of a search, and the live tail. They share one `RecordQuery`, and a new one cancels the previous
 * one.
 */
import { installBrowserCodecs } from '../../client/browser/browser-codecs.ts';
import { batch, signal } from '@preact/signals';
import { orAborted } from '../../platform/timers.ts';
import type { Position } from './parse-start-position.ts';
import { LiveTail } from './reader/live-tail.ts';
import { MessageWindow } from './reader/message-window.ts';
import type { Direction } from './reader/partition-cursor.ts';
import type { Row } from './reader/read-record.ts';
import { RecordQuery, type Search, type Tally } from './reader/record-query.ts';
import { retryingSource } from './reader/retry-broker-reads.ts';
import type { Source } from './reader/broker-fetch-interface.ts';
import type { FieldColumn } from './filter/parsed-filter-types.ts';

export interface FeedRequest {
  readonly search: Search;
  /** Where the list begins. It does not limit the search. */
  readonly position: Position;
  readonly columns?: readonly FieldColumn[] | undefined;
}

export type Activity =
  | { readonly kind: 'idle' | 'reading' | 'counting' | 'live' }
  | { readonly kind: 'failed'; readonly error: Error };

/** A partition's offsets as the broker last reported them. Null if they are unknown. */
export interface LogOffsets {
  readonly startOffset: number | null;
  readonly endOffset: number | null;
}

/** What the page knows about the current query. */
export interface Found {
  readonly tally: Tally;
  /** Whether the list can be continued in each direction. */
  readonly hasMore: Readonly<Record<Direction, boolean>>;
  /** True if records are newer than the query, or behind an open transaction. */
  readonly isOutdated: boolean;
  /** The offsets that the live tail skipped, and that are therefore missing between the rows. */
  readonly unread: number;
}

const ROWS_AT_ONCE = 100;
/** How often a long search shows the matches found so far while it continues. */
const SHOW_EVERY_MS = 150;
/** A search counts this much beyond its first rows without being asked. A topic can be huge. */
const COUNT_BYTES_MAX = 64 << 20;
const LIVE_ROWS_MAX = 500;
/** The pause between two updates of the live tail grows with their size, to bound the rendering. */
const LIVE_PAUSE_MS_MIN = 250;
const LIVE_PAUSE_MS_PER_ROW = 2;
/** How long a live tail waits for the earlier matches of its search. */
const LIVE_HISTORY_MS = 2000;

interface Opened {
  readonly query: RecordQuery;
  readonly window: MessageWindow;
  unread: number;
  /** True if the last count was complete. It is then repeated when matches are deleted. */
  wasCounted: boolean;
}

export class MessageFeed {
  /** The records that the table currently shows, oldest first. */
  readonly rows = signal<readonly Row[]>([]);
  readonly activity = signal<Activity>({ kind: 'idle' });
  /** Undefined until the query is open. */
  readonly found = signal<Found | undefined>(undefined);
  /** True from `goLive` to `stop`, also while the search changes or has failed. */
  readonly isLive = signal(false);
  /** The row that the user jumped to. */
  readonly here = signal<Row | undefined>(undefined);

  private readonly topic: string;
  private readonly connected: () => Promise<Source>;
  /** Aborted when the query ends, which cancels all its reads. */
  private lifetime = new AbortController();
  /** Aborted to stop the current work. Its results stay. */
  private current = new AbortController();
  /** Serializes the work on the query. */
  private working: Promise<void> = Promise.resolve();
  private request: FeedRequest | undefined;
  private opened: Opened | undefined;
  private offsets: readonly LogOffsets[] = [];
  /** True until the list has caught up with `offsets`. */
  private isChanged = false;

  /** `connected` is a function that waits for an open broker connection and returns it. */
  constructor(topic: string, connected: () => Promise<Source>) {
    installBrowserCodecs();
    this.topic = topic;
    this.connected = connected;
  }

  /** Resolves when the first rows are listed and counted, or when the live tail ends. */
  open(request: FeedRequest): Promise<void> {
    this.close();
    this.request = request;
    const { search, columns } = request;
    const lifetime = this.lifetime.signal;
    const source = { topic: this.topic, use: retryingSource(this.connected, lifetime) };
    const isLive = this.isLive.peek();
    const position: Position = isLive ? { kind: 'end' } : request.position;
    return this.work('reading', async (signal) => {
      const query = await RecordQuery.open(source, search);
      const window = new MessageWindow({ query, columns, at: await query.offsetsAt(position) });
      lifetime.throwIfAborted();
      const opened = { query, window, unread: 0, wasCounted: false };
      this.opened = opened;
      if (isLive) {
        const soon = AbortSignal.any([signal, AbortSignal.timeout(LIVE_HISTORY_MS)]);
        await this.read(opened, 'older', ROWS_AT_ONCE, soon);
        return this.tail(opened, signal);
      }
      if (position.kind !== 'end') {
        const count = position.kind === 'start' ? ROWS_AT_ONCE : ROWS_AT_ONCE / 2;
        await this.read(opened, 'newer', count, signal);
        lifetime.throwIfAborted();
        if (position.kind !== 'start') [this.here.value] = window.rows;
      }
      await this.read(opened, 'older', ROWS_AT_ONCE - window.rows.length, signal);
      await this.count(opened, signal, COUNT_BYTES_MAX);
    });
  }

  /** Runs the current request again, after a failure or to fill the gaps of a live tail. */
  async openAgain(): Promise<void> {
    if (this.request !== undefined) await this.open(this.request);
  }

  /** Lists more rows in this direction. Also resumes a stopped search, and ends a live tail. */
  async more(direction: Direction): Promise<void> {
    const { opened } = this;
    if (opened === undefined) return;
    this.isLive.value = false;
    await this.work('reading', async (signal) => {
      if (direction === 'newer') await opened.query.extend();
      await this.read(opened, direction, ROWS_AT_ONCE, signal);
      await this.count(opened, signal, COUNT_BYTES_MAX);
    });
  }

  /** Counts the matches in all records that the search has not scanned yet. */
  async countAll(): Promise<void> {
    const { opened } = this;
    if (opened !== undefined) await this.work('counting', (signal) => this.count(opened, signal));
  }

  /** Shows new records as they arrive, until `stop` is called. */
  async goLive(): Promise<void> {
    this.isLive.value = true;
    const { opened } = this;
    // The rows are kept only if the tail continues them.
    if (opened?.window.isAtEnd('newer') !== true) return this.openAgain();
    await this.work('live', (signal) => this.tail(opened, signal));
  }

  /** Drops the rows of deleted records, and adds new ones to a list that is less than a page. */
  follow(offsets: readonly LogOffsets[]): void {
    this.offsets = offsets;
    this.isChanged = true;
    const { opened } = this;
    if (opened === undefined) return;
    const { query, window, unread } = opened;
    for (const partition of query.search.partitions)
      query.deleteBefore(partition, offsets[partition]?.startOffset ?? 0);
    this.show(opened);
    if (this.activity.peek().kind !== 'idle') return;
    this.isChanged = false;
    const { tally, hasMore } = this.found.peek()!;
    // A search does not follow new records, because it would scan all those of a busy topic.
    if (query.matches === undefined) {
      if (hasMore.newer && unread === 0 && window.rows.length < ROWS_AT_ONCE)
        void this.more('newer');
    } else if (opened.wasCounted && tally.left > 0) {
      void this.work('counting', (signal) => this.count(opened, signal, COUNT_BYTES_MAX));
    }
  }

  stop(): void {
    this.isLive.value = false;
    this.current.abort();
  }

  /** Ends the query and clears the page. */
  close(): void {
    this.current.abort();
    this.lifetime.abort();
    this.lifetime = new AbortController();
    this.working = Promise.resolve();
    [this.request, this.opened] = [undefined, undefined];
    batch(() => {
      this.activity.value = { kind: 'idle' };
      this.rows.value = [];
      this.here.value = undefined;
      this.found.value = undefined;
    });
  }

  /** Stops the current work, and then starts `run`. */
  private work(
    kind: 'reading' | 'counting' | 'live',
    run: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { lifetime } = this;
    const own = new AbortController();
    this.current.abort();
    this.current = own;
    this.activity.value = { kind };
    const finish = (activity: Activity): void => {
      // After a failure, the reads of the other partitions are still running.
      own.abort();
      if (lifetime.signal.aborted || own !== this.current) return;
      this.activity.value = activity;
      if (this.isChanged) this.follow(this.offsets);
    };
    this.working = this.working
      .then(() => run(own.signal))
      .then(
        () => finish({ kind: 'idle' }),
        (error: Error) => finish({ kind: 'failed', error }),
      );
    return this.working;
  }

  private async read(
    opened: Opened,
    direction: Direction,
    count: number,
    signal: AbortSignal,
  ): Promise<void> {
    const onProgress = this.progressOf(opened);
    for (let left = count; left > 0 && !signal.aborted;) {
      // When searching, read one match at a time, so that a long search shows each match as soon as
      // it is found.
      const wanted = opened.query.matches === undefined ? left : 1;
      const added = await opened.window.read(direction, wanted, { signal, onProgress });
      if (added === 0) break;
      left -= added;
    }
    this.show(opened);
  }

  private async count(opened: Opened, signal: AbortSignal, bytesMax = Infinity): Promise<void> {
    if (opened.query.matches === undefined || signal.aborted) return;
    this.activity.value = { kind: 'counting' };
    opened.wasCounted = false;
    const enough = new AbortController();
    let bytes = 0;
    const scan = opened.query.scan({
      signal: AbortSignal.any([signal, enough.signal]),
      onProgress: this.progressOf(opened),
      onBatch: (_found, batchBytes) => {
        bytes += batchBytes;
        if (bytes >= bytesMax) enough.abort();
      },
    });
    // Paging need not wait for the last fetches, because the query counts no record twice.
    await orAborted(scan, signal);
    opened.wasCounted = opened.query.tally.left === 0;
    this.show(opened);
  }

  private async tail(opened: Opened, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    this.activity.value = { kind: 'live' };
    const { query, window, unread } = opened;
    const columns = this.request?.columns;
    const tail = new LiveTail({ query, columns, from: window.newest, rowsMax: LIVE_ROWS_MAX });
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = (): void => {
      const added = tail.take();
      window.append(added, tail.reached, LIVE_ROWS_MAX);
      opened.unread = unread + tail.unread;
      this.show(opened);
      timer = setTimeout(update, Math.max(LIVE_PAUSE_MS_MIN, added.length * LIVE_PAUSE_MS_PER_ROW));
    };
    update();
    try {
      await tail.run(signal);
    } finally {
      clearTimeout(timer);
      update();
      clearTimeout(timer);
    }
  }

  private progressOf(opened: Opened): () => void {
    let shownAtMs = performance.now();
    return () => {
      if (performance.now() - shownAtMs < SHOW_EVERY_MS) return;
      this.show(opened);
      shownAtMs = performance.now();
    };
  }

  /** Updates the page, unless another query has started in the meantime. */
  private show(opened: Opened): void {
    if (opened !== this.opened) return;
    const { query, window, unread } = opened;
    window.dropDeleted();
    const isOutdated = query.search.partitions.some(
      (partition) => query.rangeOf(partition).end < (this.offsets[partition]?.endOffset ?? 0),
    );
    const hasMore = {
      older: !window.isAtEnd('older'),
      newer: isOutdated || !window.isAtEnd('newer'),
    };
    batch(() => {
      this.rows.value = window.rows;
      this.found.value = { tally: query.tally, hasMore, isOutdated, unread };
    });
  }
}
