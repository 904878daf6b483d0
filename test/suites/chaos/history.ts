/**
 * The operations and results of all clients in one run, in the order in which this process observed
 * them. Each record has a unique id and is sent once. The checker reads only the history, so a
 * saved history can be checked again.
 */
import { createWriteStream, readFileSync, type WriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';

/** The record ids at consecutive offsets, starting at `offset`. */
export interface Run {
  readonly offset: number;
  readonly ids: readonly number[];
}

/**
 * The records of one send call. Their ids are `first` to `first + count - 1`, and `log` names their
 * partition as `topic/partition`.
 */
interface Records {
  readonly process: string;
  readonly log: string;
  readonly first: number;
  readonly count: number;
}

export type Happening =
  | ({ readonly kind: 'sent' } & Records)
  /** `offset` is missing if the broker has the records but no longer knows their offset. */
  | ({ readonly kind: 'acknowledged'; readonly offset?: number } & Records)
  /** The broker guarantees that the records were not written and never will be. */
  | ({ readonly kind: 'refused'; readonly error: string } & Records)
  | ({ readonly kind: 'unknown'; readonly error: string } & Records)
  /** A consumer received one batch of records. */
  | {
      readonly kind: 'polled';
      readonly process: string;
      readonly group?: string;
      readonly log: string;
      readonly runs: readonly Run[];
    }
  /**
   * A consumer's position was reset, for example because it joined a group, so its next poll need
   * not continue from its previous one. If `log` is missing, this applies to all partitions.
   * `offset` is the new position, if known.
   */
  | {
      readonly kind: 'positioned';
      readonly process: string;
      readonly log?: string;
      readonly offset?: number;
    }
  /** A commit was acknowledged. */
  | {
      readonly kind: 'committed';
      readonly group: string;
      readonly log: string;
      readonly offset: number;
    }
  /** The start of a request for a group's committed offsets. The response is a later event. */
  | { readonly kind: 'commits-asked'; readonly process: string; readonly group: string }
  | {
      readonly kind: 'commit-told';
      readonly process: string;
      readonly group: string;
      readonly log: string;
      /** Null if no offset is committed. */
      readonly offset: number | null;
    }
  /**
   * A reader reports that it has polled every record from `start` up to `end` (exclusive). `reader`
   * names a process or a consumer group.
   */
  | {
      readonly kind: 'read-to-end';
      readonly reader: string;
      readonly log: string;
      readonly start: number;
      readonly end: number;
    }
  | { readonly kind: 'fault'; readonly text: string };

export type Event = Happening & { readonly atMs: number };

export class History {
  readonly events: Event[] = [];
  private readonly file: WriteStream;
  private readonly startedAtMs = performance.now();

  constructor(path: string) {
    this.file = createWriteStream(path);
  }

  get nowMs(): number {
    return Math.round(performance.now() - this.startedAtMs);
  }

  record(happening: Happening): void {
    const event = { atMs: this.nowMs, ...happening };
    this.events.push(event);
    this.file.write(`${JSON.stringify(event)}\n`);
  }

  async close(): Promise<void> {
    this.file.end();
    await finished(this.file);
  }
}

export function readHistory(path: string): Event[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Event);
}

/** Groups records into runs of consecutive offsets. */
export function runsOf(records: Iterable<{ offset: number; id: number }>): Run[] {
  const runs: { offset: number; ids: number[] }[] = [];
  for (const { offset, id } of records) {
    const last = runs.at(-1);
    if (last !== undefined && offset === last.offset + last.ids.length) last.ids.push(id);
    else runs.push({ offset, ids: [id] });
  }
  return runs;
}
