/**
 * Buffers messages for partitions that this broker does not have yet. The leader of a new topic may
 * request votes before every broker has the record that creates the topic. Messages are kept only
 * briefly, and the oldest are dropped when the buffer is full. Messages with records are not
 * buffered: they would pin whole frames in memory, and they are resent anyway.
 */
import type { QueueLength } from '../base/queue-length.ts';
import type { NodeId } from '../model/ids.ts';
import type { PartitionKey } from '../model/topic-partition.ts';
import { messageBytes, type RaftItem } from './wire/peer-item.ts';

const GROUPS_MAX = 4096;
const MESSAGES_PER_GROUP_MAX = 16;

export interface EarlyMessage {
  readonly from: NodeId;
  readonly item: RaftItem;
}

export class EarlyMessages {
  private readonly held = new Map<PartitionKey, EarlyMessage[]>();

  hold(key: PartitionKey, early: EarlyMessage): void {
    if (messageBytes(early.item.message) > 0) return;
    let messages = this.held.get(key);
    if (messages === undefined) {
      if (this.held.size >= GROUPS_MAX) this.held.delete(this.held.keys().next().value!);
      messages = [];
      this.held.set(key, messages);
    }
    if (messages.length === MESSAGES_PER_GROUP_MAX) messages.shift();
    messages.push(early);
  }

  get queueLength(): QueueLength {
    return {
      name: 'partitions with early messages',
      length: this.held.size,
      lengthMax: GROUPS_MAX,
    };
  }

  take(key: PartitionKey): readonly EarlyMessage[] {
    const messages = this.held.get(key) ?? [];
    this.held.delete(key);
    return messages;
  }
}
