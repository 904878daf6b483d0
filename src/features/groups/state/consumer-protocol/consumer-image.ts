/**
 * The replayed state (image) of the groups that use the new consumer protocol: the latest value of
 * each of their records.
 */
import { STATE_COSTS } from '../../../../model/state-costs.ts';
import type { GroupRecord } from '../records.ts';
import {
  decodeConsumerKey,
  decodeConsumerValue,
  type ConsumerKey,
  type RecordKind,
  type RecordValues,
} from './records.ts';

/**
 * One record of a group. Its value stays encoded, so that it can be copied straight into a
 * snapshot. The group's full state is decoded only when this broker becomes the coordinator.
 */
interface Entry extends ConsumerKey {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export class ConsumerImage {
  private readonly groups = new Map<string, Map<string, Entry>>();
  private size = 0;
  private recordCount = 0;

  /**
   * Applies one log record to the state. If this throws GroupLogTooNew or MalformedBytes, the state
   * is unchanged.
   */
  replay(keyBytes: Uint8Array, valueBytes: Uint8Array | null): void {
    const key = decodeConsumerKey(keyBytes);
    if (valueBytes !== null) decodeConsumerValue(key.kind, valueBytes);
    const entries = this.groups.get(key.groupId) ?? new Map<string, Entry>();
    const position = slotOf(key);
    const before = entries.get(position);
    if (before !== undefined) this.size -= before.key.length + before.value.length;
    this.recordCount += Number(valueBytes !== null) - Number(before !== undefined);
    if (valueBytes === null) entries.delete(position);
    else {
      // Copy the key and value. They might be views into a large batch, which would otherwise be
      // kept in memory.
      entries.set(position, {
        ...key,
        key: new Uint8Array(keyBytes),
        value: new Uint8Array(valueBytes),
      });
      this.size += keyBytes.length + valueBytes.length;
    }
    if (entries.size === 0) this.groups.delete(key.groupId);
    else this.groups.set(key.groupId, entries);
  }

  copy(): ConsumerImage {
    const copy = new ConsumerImage();
    for (const [groupId, entries] of this.groups) copy.groups.set(groupId, new Map(entries));
    copy.size = this.size;
    copy.recordCount = this.recordCount;
    return copy;
  }

  get sizeBytes(): number {
    return this.size;
  }

  get groupCount(): number {
    return this.groups.size;
  }

  get memoryBytes(): number {
    return memoryOf(this.recordCount, this.size);
  }

  costOf(groupId: string): { sizeBytes: number; memoryBytes: number } {
    const entries = [...(this.groups.get(groupId)?.values() ?? [])];
    const sizeBytes = entries.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    return { sizeBytes, memoryBytes: memoryOf(entries.length, sizeBytes) };
  }

  hasMembers(groupId: string): boolean {
    for (const { kind } of this.groups.get(groupId)?.values() ?? []) {
      if (kind === 'profile') return true;
    }
    return false;
  }

  get groupIds(): Iterable<string> {
    return this.groups.keys();
  }

  has(groupId: string): boolean {
    return this.groups.has(groupId);
  }

  get<Kind extends RecordKind>(
    kind: Kind,
    groupId: string,
    name = '',
  ): RecordValues[Kind] | undefined {
    const entry = this.groups.get(groupId)?.get(slotOf({ kind, name }));
    return entry && decodeConsumerValue(kind, entry.value);
  }

  /**
   * Yields a `[name, value]` pair for each of the group's records of the given kind. The name is a
   * member id, or a subscription regex in the case of a `regex` record.
   */
  *all<Kind extends RecordKind>(
    kind: Kind,
    groupId: string,
  ): Generator<[string, RecordValues[Kind]], void, undefined> {
    for (const entry of this.groups.get(groupId)?.values() ?? []) {
      if (entry.kind === kind) yield [entry.name, decodeConsumerValue(kind, entry.value)];
    }
  }

  /**
   * Returns the tombstones that delete all records of a group. As in Kafka, the tombstone for the
   * group metadata record comes last.
   */
  tombstonesOf(groupId: string): GroupRecord[] {
    const entries = [...(this.groups.get(groupId)?.values() ?? [])];
    const inOrder = entries.toSorted(
      (a, b) => Number(a.kind === 'group') - Number(b.kind === 'group'),
    );
    return inOrder.map(({ key }) => ({ key, value: null }));
  }

  *records(): Generator<GroupRecord, void, undefined> {
    for (const entries of this.groups.values()) {
      for (const { key, value } of entries.values()) yield { key, value };
    }
  }
}

function memoryOf(recordCount: number, sizeBytes: number): number {
  return recordCount * STATE_COSTS.consumerRecord + sizeBytes * STATE_COSTS.consumerByte;
}

function slotOf({ kind, name }: Omit<ConsumerKey, 'groupId'>): string {
  return `${kind} ${name}`;
}
