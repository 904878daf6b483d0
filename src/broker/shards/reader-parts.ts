/**
 * One shard's part of each reader whose partitions lie in several (sharded-reader.ts). It never waits for records. It says
 * when something has happened, and the reader asks again.
 */
import type { FollowedPartition, PartitionRead, ReadOutcome } from '../local-api.ts';
import { SeveralReads, type SeveralReadsModules } from '../replicas/several-reads.ts';

/** Where the reader is now in one of its partitions. Undefined: it has left. */
export type ReaderChange = readonly [place: number, read: PartitionRead | undefined];

export interface PartRead {
  readonly found: readonly (readonly [place: number, outcome: ReadOutcome])[];
  /** The next read has something to look at, even without news. */
  readonly isDue: boolean;
}

export interface ReaderPartCalls {
  readPart(reader: number, changes: readonly ReaderChange[], bytesMax: number): Promise<PartRead>;
  stopPart(reader: number): void;
}

interface Part {
  readonly reads: SeveralReads;
  readonly places: Map<number, FollowedPartition>;
  /** Since the latest read began. */
  hasToldNews: boolean;
}

interface PlacedRead extends PartitionRead {
  readonly place: number;
}

export function readerParts(
  modules: SeveralReadsModules,
  tellNews: (reader: number) => void,
): ReaderPartCalls {
  const parts = new Map<number, Part>();
  const { signal } = new AbortController();
  const open = (reader: number): Part => {
    const onNews = (): void => {
      if (!part.hasToldNews) tellNews(reader);
      part.hasToldNews = true;
    };
    const reads = new SeveralReads({ ...modules, onNews });
    const part: Part = { reads, places: new Map(), hasToldNews: false };
    parts.set(reader, part);
    return part;
  };
  return {
    readPart: async (reader, changes, bytesMax) => {
      const part = parts.get(reader) ?? open(reader);
      for (const change of changes) apply(part, change);
      part.hasToldNews = false;
      const found = await part.reads.read({ bytesMin: 0, bytesMax, waitMsMax: 0, signal });
      return {
        found: found.map(({ read, outcome }) => [(read as PlacedRead).place, outcome]),
        isDue: part.reads.isDue,
      };
    },
    stopPart: (reader) => {
      parts.get(reader)?.reads.stop();
      parts.delete(reader);
    },
  };
}

function apply({ reads, places }: Part, [place, read]: ReaderChange): void {
  const followed = places.get(place);
  const placed: PlacedRead | undefined = read && { ...read, place };
  if (placed === undefined) {
    if (followed !== undefined) reads.leave(followed);
    places.delete(place);
  } else if (followed === undefined) places.set(place, reads.follow(placed));
  else reads.move(followed, placed);
}
