/**
 * Finds the keys that wait in a consumer with `concurrency`. The note of the group's commit counts
 * them, but contains no keys. Those come from the log, with the caller's own permissions.
 */
import type { BrokerApi } from '../../../api/broker-api.ts';
import type { CommittedOffset } from '../../../api/group/requests.ts';
import type { NamedKey } from '../../../api/views/group-diagnostic-finding.ts';
import {
  decodeCurrentNote,
  keyHashOf,
  waitingKeysOf,
  type Unfinished,
  type WaitingKeys,
} from '../../../model/commit-note.ts';
import { BrokerError } from '../../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import { baseOffsetAt } from '../../../record/batch-header.ts';
import { findKey } from '../../../record/find-record-key.ts';

export interface WaitingView extends WaitingKeys {
  /** The other keys are finished up to this offset. */
  readonly othersOffset: number;
  /** The first `NAMED_MAX` waiting keys. */
  readonly oldest: readonly Unfinished[];
}

export interface WaitingKeyFacts {
  readonly namedKeys?: readonly NamedKey[];
  /** By partition, the timestamp of the first record after `othersOffset`, if there is one. */
  readonly othersSinceMs?: ReadonlyMap<string, number>;
}

type LogApi = Pick<BrokerApi, 'fetch' | 'listOffsets'>;
type WaitingPartition = TopicPartition & { readonly waiting: WaitingView };

/** Each name costs a fetch of one batch. */
const NAMED_MAX = 5;
const KEY_BYTES_MAX = 200;
/** Each of these partitions costs a lookup that may read from disk. */
const LOOKUPS_MAX = 64;

export function waitingIn({ offset, metadata }: CommittedOffset): WaitingView | undefined {
  const note = offset === undefined ? undefined : decodeCurrentNote(offset, metadata);
  const waiting = note && waitingKeysOf(note);
  if (note === undefined || waiting === undefined) return undefined;
  const oldest = note.unfinished.filter(({ isWaiting }) => isWaiting).slice(0, NAMED_MAX);
  return { ...waiting, othersOffset: note.end, oldest };
}

/** Returns the partitions that have waiting keys, starting with the one that has the oldest. */
export function withWaitingKeys<Partition extends { readonly waiting?: WaitingView }>(
  partitions: readonly Partition[],
): (Partition & { readonly waiting: WaitingView })[] {
  return partitions
    .flatMap((one) => (one.waiting ? [{ ...one, waiting: one.waiting }] : []))
    .toSorted((a, b) => a.waiting.sinceMs - b.waiting.sinceMs);
}

export async function lookUpWaitingKeys(
  broker: LogApi,
  partitions: readonly WaitingPartition[],
): Promise<WaitingKeyFacts> {
  const wanted = partitions
    .flatMap(({ topic, partition, waiting }) =>
      waiting.oldest.map((entry) => ({ tp: { topic, partition }, entry })),
    )
    .slice(0, NAMED_MAX);
  const [named, others] = await Promise.all([
    Promise.all(wanted.map(({ tp, entry }) => nameOf(broker, tp, entry).catch(leaveOut))),
    Promise.all(
      partitions.slice(0, LOOKUPS_MAX).map((one) => othersSince(broker, one).catch(leaveOut)),
    ),
  ]);
  return { namedKeys: named.flat(), othersSinceMs: new Map(others.flat()) };
}

/** The caller may lack the permission, and the record or its leader may be gone. */
function leaveOut(error: unknown): [] {
  if (error instanceof BrokerError) return [];
  throw error;
}

async function nameOf(
  broker: LogApi,
  tp: TopicPartition,
  { offset, keyHash }: Unfinished,
): Promise<NamedKey[]> {
  const { batches } = await broker.fetch({ ...tp, offset, bytesMin: 0, bytesMax: 1, waitMsMax: 0 });
  const [batch] = batches;
  if (batch === undefined) return [];
  const named: NamedKey[] = [];
  await findKey(
    batch,
    (bytes, { keyStart, keyEnd, offsetDelta }) => {
      const key = bytes.subarray(keyStart, keyEnd);
      // While a key catches up, or after compaction, the record at the offset has another key.
      const isIt =
        keyHash === undefined
          ? baseOffsetAt(batch) + offsetDelta === offset
          : keyHashOf(key) === keyHash;
      if (isIt) named.push({ ...tp, offset, key: shortened(key) });
      return !isIt;
    },
    () => Promise.resolve(),
  );
  return named;
}

function shortened(key: Uint8Array): string {
  const isLong = key.length > KEY_BYTES_MAX;
  // As a stream, the decoder leaves out a character that the limit cuts through.
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  return decoder.decode(key.subarray(0, KEY_BYTES_MAX), { stream: isLong }) + (isLong ? '…' : '');
}

async function othersSince(
  broker: LogApi,
  { topic, partition, waiting }: WaitingPartition,
): Promise<[string, number][]> {
  const at = { kind: 'record', from: waiting.othersOffset } as const;
  const { offset, timestampMs } = await broker.listOffsets({
    topic,
    partition,
    at,
    readCommitted: true,
  });
  if (offset === undefined || timestampMs === undefined) return [];
  return [[showTopicPartition({ topic, partition }), timestampMs]];
}
