/**
 * Checks every replica at the end of a run for records that were wrongly deleted. Once a config
 * change that turns off retention or compaction is acknowledged, no replica may delete a record
 * that is sent afterwards. This applies even if the replica's broker has not received the change
 * yet.
 */
import { Checker } from './checker-base-class.ts';
import type { KeyedRecord } from './last-values.ts';

export class ConfigChangeHolds extends Checker {
  private readonly protectedRecords = new Map<string, KeyedRecord[]>();

  /**
   * Registers a record that no replica may delete: it was sent after the config change was
   * acknowledged, and has been acknowledged itself.
   */
  mustKeep(topic: string, record: KeyedRecord): void {
    const records = this.protectedRecords.get(topic) ?? [];
    records.push(record);
    this.protectedRecords.set(topic, records);
  }

  /**
   * Checks that a broker still has every record registered with `mustKeep`. `records` is the whole
   * log of the topic's only partition on that broker.
   */
  compare(topic: string, broker: number, records: readonly KeyedRecord[]): void {
    const expected = this.protectedRecords.get(topic) ?? [];
    this.countCheck(expected.length);
    const values = new Map(records.map(({ offset, value }) => [offset, value]));
    const lost = expected.filter(({ offset, value }) => values.get(offset) !== value);
    if (lost.length === 0) return;
    this.broken(
      `broker ${broker} has lost ${lost.length} of ${expected.length} records written to ${topic} after its config changed, starting at offset ${lost[0]!.offset}`,
    );
  }
}
