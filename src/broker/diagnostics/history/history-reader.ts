/** Searches this broker's history for the events of one partition or group. */
import type { HistoryEvent } from '../../../api/views/history.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { EventFiles } from '../../../storage/event-files.ts';
import { decodeEvent } from './history-event-codec.ts';

/** Either one partition (a PartitionKey) or one consumer group. */
export type HistorySubject = { readonly partition: string } | { readonly groupId: string };

export type HistoryQuestion = HistorySubject & {
  /** Selects the events around this time. Undefined selects the latest events. */
  readonly atMs: number | undefined;
};

export type HistoryFiles = Readonly<Record<'partitions' | 'groups', Pick<EventFiles, 'read'>>>;

/** Each query reads all history files, so they run one at a time. This many may wait. */
const QUERIES_MAX = 256;
/**
 * A query returns at most this many events before the requested time, and at most this many after
 * it.
 */
const EVENTS_MAX = 200;

export class HistoryReader {
  private readonly files: HistoryFiles;
  private activeQueries = 0;
  private last: Promise<unknown> = Promise.resolve();

  constructor(files: HistoryFiles) {
    this.files = files;
  }

  /** Returns the events as they are stored in the files, oldest first. */
  async read(question: HistoryQuestion): Promise<readonly string[]> {
    if (this.activeQueries >= QUERIES_MAX) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${QUERIES_MAX} history requests are already waiting on this broker; try again later.`,
      );
    }
    this.activeQueries += 1;
    try {
      const events = this.last.then(() => this.find(question));
      this.last = events.catch(() => undefined);
      return await events;
    } finally {
      this.activeQueries -= 1;
    }
  }

  private async find({ atMs = Infinity, ...subject }: HistoryQuestion): Promise<readonly string[]> {
    const before: string[] = [];
    const after: string[] = [];
    const seen = new Set<string>();
    let isKnown = false;
    const { partitions, groups } = this.files;
    const mark = JSON.stringify(subject).slice(1, -1);
    await ('groupId' in subject ? groups : partitions).read(
      (line) => line.includes(mark) || line.includes(OF_ALL_PARTITIONS),
      (text) => {
        const event = decodeEvent(text);
        if (event === undefined || seen.has(text)) return;
        const isAbout = isOf(event, subject);
        if (!isAbout && !event.kind.startsWith('broker-')) return;
        seen.add(text);
        isKnown ||= isAbout;
        if (event.atMs <= atMs) before.push(text);
        else if (after.length < EVENTS_MAX) after.push(text);
        if (before.length > EVENTS_MAX) before.shift();
      },
    );
    return isKnown ? [...before, ...after] : [];
  }
}

const OF_ALL_PARTITIONS = '"kind":"broker-';

function isOf({ partition, groupId }: HistoryEvent, subject: HistorySubject): boolean {
  return 'groupId' in subject ? groupId === subject.groupId : partition === subject.partition;
}
