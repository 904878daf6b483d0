/**
 * The manifest of an archived partition, which the code calls its "head". It lists the partition's
 * objects in offset order, and is the only source of truth for what has been archived. It is
 * changed only by conditional writes.
 */
import { z } from 'zod';
import { decodeDocument, encodeDocument } from './metadata-file-format.ts';
import { OBJECT_NAME } from './object-key-layout.ts';

const count = z.int().min(0);
/**
 * The upper bound on the size of an archived object. An object exceeds its target size by at most
 * one batch, and a batch is at most 64 MiB.
 */
const OBJECT_BYTES_MAX = 128 * 1024 * 1024;

const RANGE = {
  name: z.string().regex(OBJECT_NAME),
  /** The base offset of the first batch. */
  from: count,
  /** The end of the last batch, exclusive. */
  to: count,
  /** The total size of the batches. */
  bytes: count,
  maxTimestampMs: z.int().min(-1),
  /**
   * When the latest batch was written to the log. Version 0.13.0 sets it only for batches without a
   * timestamp, but honors it for all. Still older brokers drop it when they write the head.
   */
  untimedMs: count.optional(),
};

const OBJECT = z.object({
  ...RANGE,
  kind: z.literal('object'),
  bytes: count.max(OBJECT_BYTES_MAX),
  /**
   * The size and checksum of the index at the end of the object. The checksum lets a reader verify
   * that it has downloaded the object that this manifest refers to.
   */
  indexBytes: count.min(1).max(OBJECT_BYTES_MAX),
  indexCrc: count,
});

/**
 * A page is a separate object in the archive that holds a list of older objects. The partition's
 * manifest refers to the page instead of listing each of those objects, which keeps the manifest
 * small.
 */
const PAGE = z.object({ ...RANGE, kind: z.literal('page') });

const BATCH_CHECKSUM = z.object({ offset: count, crc: count });

const HEAD = z
  .object({
    /** Increases each time this manifest is written. */
    version: count,
    /**
     * The records before this offset are deleted. The offset may lie inside the first archived
     * batch.
     */
    start: count,
    /**
     * The offset to which DeleteRecords last moved `start`. Below other starts, a replica may have the
     * last copy of a record. An older broker drops this when it writes the head.
     */
    deletedBefore: count.optional(),
    /** The highest timestamp before `start`. An older broker drops this when it writes the head. */
    deletedTimestampMs: count.optional(),
    /** The archive has every committed record from `start` up to this offset, except for `gaps`. */
    end: count,
    /** The Raft term at `end`, or 0 if it is not known. */
    term: count,
    /** One of the last batches before `end`. An older broker drops this when it writes the head. */
    lastBatch: BATCH_CHECKSUM.optional(),
    /**
     * The time up to which the archive is complete. Every record that consumers could read by then
     * has been archived.
     */
    completeAtMs: count,
    /**
     * True once the replicas may delete their local copies of archived records. It is cleared only
     * when the partition's archive is reset.
     */
    isTiered: z.boolean(),
    /**
     * True if the archive was found to contain records that do not match the partition's log. It is
     * cleared by a repair or a reset.
     */
    hasDiverged: z.boolean(),
    /**
     * The latest ranges that retention deleted from the log before they were uploaded. Readers do
     * not depend on this, because an older broker drops it when it writes the head.
     */
    gaps: z
      .array(z.object({ from: count, to: count }))
      .readonly()
      .optional(),
    /**
     * The partition's archived data, in offset order. Each entry is either an object with records,
     * or a "page", which is a separate list of older objects. Any offset gap between two entries
     * contains no records.
     */
    entries: z.array(z.discriminatedUnion('kind', [OBJECT, PAGE])).readonly(),
  })
  .refine(({ start, end, entries }) => start <= end && areOrdered(entries, end));

const PAGE_CONTENT = z.array(OBJECT).refine((objects) => areOrdered(objects, Infinity));

export type ObjectRef = Readonly<z.infer<typeof OBJECT>>;
export type BatchChecksum = Readonly<z.infer<typeof BATCH_CHECKSUM>>;
export type PageRef = Readonly<z.infer<typeof PAGE>>;
export type HeadEntry = ObjectRef | PageRef;
export type Head = Readonly<z.infer<typeof HEAD>>;

export const EMPTY_HEAD: Head = {
  version: 0,
  start: 0,
  end: 0,
  term: 0,
  completeAtMs: 0,
  isTiered: false,
  hasDiverged: false,
  entries: [],
};

export function encodeHead(head: Head): Uint8Array {
  return encodeDocument('head', head);
}

export function decodeHead(bytes: Uint8Array): Head {
  return decodeDocument('head', HEAD, bytes);
}

export function encodePage(objects: readonly ObjectRef[]): Uint8Array {
  return encodeDocument('page', objects);
}

export function decodePage(bytes: Uint8Array): readonly ObjectRef[] {
  return decodeDocument('page', PAGE_CONTENT, bytes);
}

export function pageRefOf(name: string, objects: readonly ObjectRef[]): PageRef {
  return {
    kind: 'page',
    name,
    from: objects[0]?.from ?? 0,
    to: objects.at(-1)?.to ?? 0,
    bytes: bytesOf(objects),
    maxTimestampMs: objects.reduce((max, one) => Math.max(max, one.maxTimestampMs), -1),
    ...untimedIn(objects),
  };
}

/** The latest `untimedMs` of the objects, as a field to spread. */
export function untimedIn(objects: readonly HeadEntry[]): Pick<ObjectRef, 'untimedMs'> {
  const untimedMs = objects.reduce((max, one) => Math.max(max, one.untimedMs ?? -1), -1);
  return untimedMs < 0 ? {} : { untimedMs };
}

/** The time from which an entry ages, or -1 if it is not known. */
export function agesFromMs({ maxTimestampMs, untimedMs = -1 }: HeadEntry): number {
  return Math.max(maxTimestampMs, untimedMs);
}

export function bytesOf(entries: readonly { readonly bytes: number }[]): number {
  return entries.reduce((sum, { bytes }) => sum + bytes, 0);
}

function areOrdered(ranges: readonly { from: number; to: number }[], end: number): boolean {
  return ranges.every(({ from, to }, at) => from < to && to <= (ranges[at + 1]?.from ?? end));
}
