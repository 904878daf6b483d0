/**
 * The state of the records page: the rows around a position, paging in both directions, a
 * cancelable search, and the live tail. Only one query runs at a time, and a new one cancels the
 * previous one.
 */
import { installBrowserCodecs } from '../../client/browser/browser-codecs.ts';
import { batch, signal } from '@preact/signals';
import type { Matches } from './filter/match-filter.ts';
import type { Position } from './parse-start-position.ts';
import { LiveTail } from './reader/live-tail.ts';
import type { Progress } from './reader/merged-reader.ts';
import { MessageWindow } from './reader/message-window.ts';
import type { Direction } from './reader/partition-cursor.ts';
import { findPositions } from './reader/resolve-start-offsets.ts';
import type { Row } from './reader/read-record.ts';
import { retryingSource } from './reader/retry-broker-reads.ts';
import type { Source, TopicSource } from './reader/broker-fetch-interface.ts';
import type { FieldColumn } from './filter/parsed-filter-types.ts';

export interface FeedQuery {
  readonly partitions: readonly number[];
  readonly position: Position;
  readonly matches: Matches | undefined;
  readonly columns?: readonly FieldColumn[] | undefined;
}

export type Activity =
  | { readonly kind: 'idle' }
  | { readonly kind: 'reading' }
  | { readonly kind: 'live' }
  | { readonly kind: 'failed'; readonly error: Error };

const ROWS_AT_ONCE = 100;
/** How often a long search shows the matches found so far while it continues. */
const SHOW_EVERY_MS = 150;
const LIVE_EVERY_MS = 250;
const LIVE_ROWS_MAX = 500;
/** Maximum number of new rows per quarter-second update. More would be too fast to read. */
const LIVE_ROWS_AT_ONCE = 50;

export class MessageFeed {
  /** The records that the table currently shows, oldest first. */
  readonly rows = signal<readonly Row[]>([]);
  readonly activity = signal<Activity>({ kind: 'idle' });
  readonly isAtEnd = signal<Readonly<Record<Direction, boolean>>>({ older: false, newer: false });
  /** For each partition, the offset after the newest record that has been read. */
  readonly nextOffsets = signal<MessageWindow['newest']>([]);
  /** How many records the most recent search has scanned, and how many it has left to scan. */
  readonly progress = signal<Progress | undefined>(undefined);
  /**
   * The number of new records that arrived while the page was following the topic live, but were
   * not shown.
   */
  readonly skipped = signal(0);
  /** The row that the user jumped to. */
  readonly here = signal<Row | undefined>(undefined);

  private readonly source: (signal: AbortSignal) => TopicSource;
  /** Aborted when the query ends, which cancels all its reads. */
  private lifetime = new AbortController();
  /** Aborted when the user stops a search. The results stay, and the search can be resumed. */
  private search = new AbortController();
  /**
   * Serializes the reads that add records to `window`, the range of records that the page holds.
   */
  private reading: Promise<void> = Promise.resolve();
  private window: MessageWindow | undefined;
  private query: FeedQuery | undefined;

  /** `connected` is a function that waits for an open broker connection and returns it. */
  constructor(topic: string, connected: () => Promise<Source>) {
    installBrowserCodecs();
    this.source = (signal) => ({ topic, use: retryingSource(connected, signal) });
  }

  async open(query: FeedQuery): Promise<void> {
    const { position, matches, columns } = query;
    const isAtAnEnd = position.kind === 'start' || position.kind === 'end';
    const source = this.begin(query);
    const lifetime = this.lifetime.signal;
    await this.work('reading', async (signal) => {
      const positions = await findPositions(source, query.partitions, position);
      lifetime.throwIfAborted();
      this.window = new MessageWindow({ source, matches, columns, positions });
      if (isAtAnEnd) {
        return this.read(position.kind === 'end' ? 'older' : 'newer', ROWS_AT_ONCE, signal);
      }
      await this.read('newer', ROWS_AT_ONCE / 2, signal);
      lifetime.throwIfAborted();
      [this.here.value] = this.rows.value;
      await this.read('older', ROWS_AT_ONCE / 2, signal);
    });
  }

  /** Runs the current query again after a failure. */
  async openAgain(): Promise<void> {
    if (this.query !== undefined) await this.open(this.query);
  }

  /** Reads further in this direction. Also resumes a stopped search. */
  async more(direction: Direction): Promise<void> {
    if (this.activity.value.kind !== 'idle') return;
    await this.work('reading', (signal) => this.read(direction, ROWS_AT_ONCE, signal));
  }

  /**
   * Shows new records as they arrive, until `stop` is called. The rows on the page are kept only if
   * the current query started at the end of the topic.
   */
  async goLive(): Promise<void> {
    const { query } = this;
    if (query === undefined) return;
    if (query.position.kind !== 'end' || this.window === undefined) {
      await this.open({ ...query, position: { kind: 'end' } });
    }
    const { window } = this;
    if (window === undefined || this.activity.value.kind !== 'idle') return;
    const source = this.source(this.lifetime.signal);
    const { matches, columns } = query;
    const tail = new LiveTail({
      source,
      matches,
      columns,
      from: window.newest,
      rowsMax: LIVE_ROWS_AT_ONCE,
    });
    await this.work('live', async (signal) => {
      const timer = setInterval(() => this.showNewRows(tail), LIVE_EVERY_MS);
      try {
        await tail.run(signal);
      } finally {
        clearInterval(timer);
        if (window === this.window) {
          this.showNewRows(tail);
          this.window = window.around(this.rows.value, tail.reached);
          this.show(this.window);
        }
      }
    });
  }

  stop(): void {
    this.search.abort();
  }

  /** Called when the page is closed. */
  end(): void {
    this.search.abort();
    this.lifetime.abort();
  }

  private begin(query: FeedQuery): TopicSource {
    this.end();
    this.lifetime = new AbortController();
    this.reading = Promise.resolve();
    this.query = query;
    this.window = undefined;
    batch(() => {
      this.activity.value = { kind: 'idle' };
      this.rows.value = [];
      this.nextOffsets.value = [];
      this.here.value = undefined;
      this.progress.value = undefined;
      this.skipped.value = 0;
      this.isAtEnd.value = { older: false, newer: false };
    });
    return this.source(this.lifetime.signal);
  }

  private work(
    kind: 'reading' | 'live',
    run: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { lifetime } = this;
    const search = new AbortController();
    this.search = search;
    this.activity.value = { kind };
    const finish = (activity: Activity): void => {
      if (!lifetime.signal.aborted) this.activity.value = activity;
    };
    this.reading = this.reading
      .then(() => run(search.signal))
      .then(
        () => finish({ kind: 'idle' }),
        (error: Error) => finish({ kind: 'failed', error }),
      );
    return this.reading;
  }

  private async read(direction: Direction, count: number, signal: AbortSignal): Promise<void> {
    const { window, query } = this;
    const onProgress = (progress: Progress): void => {
      if (window === this.window) this.progress.value = progress;
    };
    let shownAtMs = performance.now();
    for (let left = count; left > 0 && !signal.aborted;) {
      // When searching, read one match at a time, so that a long search shows each match as soon as
      // it is found.
      const wanted = query?.matches === undefined ? left : 1;
      const added = await window!.read(direction, wanted, { signal, onProgress });
      if (added === 0) break;
      left -= added;
      if (performance.now() - shownAtMs < SHOW_EVERY_MS) continue;
      this.show(window!);
      shownAtMs = performance.now();
    }
    this.show(window!);
  }

  /**
   * Updates the page with the rows that `window` has read, unless another query has started in the
   * meantime.
   */
  private show(window: MessageWindow): void {
    if (window !== this.window) return;
    batch(() => {
      this.rows.value = window.rows;
      this.nextOffsets.value = window.newest;
      this.isAtEnd.value = { older: window.isAtEnd('older'), newer: window.isAtEnd('newer') };
    });
  }

  private showNewRows(tail: LiveTail): void {
    const { rows, skipped, unread } = tail.take();
    batch(() => {
      this.skipped.value += skipped + unread;
      if (rows.length > 0) this.rows.value = [...this.rows.value, ...rows].slice(-LIVE_ROWS_MAX);
    });
  }
}
