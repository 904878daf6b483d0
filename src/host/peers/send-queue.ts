/**
 * The items that wait to be written to a peer's connection. While the connection keeps up, they go
 * out in the order in which they were added. Once it is behind, they wait here instead of in the
 * socket, so that a burst in one partition does not delay the others:
 *
 * - Heartbeats, votes, acknowledgements and other control messages go first.
 * - Everything else belongs to a flow, such as the entries of one partition. A flow keeps its order,
 *   and the flows take turns.
 */
import { partitionKey, showTopicPartition } from '../../model/topic-partition.ts';
import { mayOvertake } from '../../raft/messages.ts';
import { itemBytes, type PeerItem } from '../wire/peer-item.ts';

/** How much a flow may send in its turn. A larger item is still sent whole. */
const TURN_BYTES = 256 * 1024;

export class SendQueue {
  bytes = 0;
  /** The items that the next `take` returns in any case. */
  private ready: PeerItem[] = [];
  /** The flows that have items, in the order of their next turns. */
  private readonly flows = new Map<string, PeerItem[]>();
  /**
   * A request that follows all writes is put at the end of each flow of writes, and is sent when
   * the last of them reaches it. This counts the flows that have not.
   */
  private readonly barriers = new Map<PeerItem, number>();

  get isBacklogged(): boolean {
    return this.flows.size > 0;
  }

  /** A flow is `busy` if it has items waiting, and otherwise `quiet`. */
  priorityOf(item: PeerItem): 'control' | 'quiet' | 'busy' {
    const flow = this.flowOf(item);
    if (flow === undefined) return 'control';
    return this.flows.has(flow) ? 'busy' : 'quiet';
  }

  get hasEntries(): boolean {
    for (const [first] of this.flows.values()) if (first!.kind === 'raft') return true;
    return false;
  }

  hasWritesTo(partition: string): boolean {
    return this.flows.has(`to ${partition}`);
  }

  /** `spaceBytes` is how much more the connection should be given at the moment. */
  add(item: PeerItem, spaceBytes: number): void {
    const isKeepingUp = !this.isBacklogged && this.bytes < spaceBytes;
    this.bytes += itemBytes(item);
    if (!isKeepingUp && this.addBarrier(item)) return;
    const flow = isKeepingUp ? undefined : this.flowOf(item);
    if (flow === undefined) this.ready.push(item);
    else if (this.flows.has(flow)) this.flows.get(flow)!.push(item);
    else this.flows.set(flow, [item]);
  }

  /** Adds an item that the next `take` returns in any case. */
  addReady(item: PeerItem): void {
    this.ready.push(item);
    this.bytes += itemBytes(item);
  }

  /** Removes the items that are ready, and items of the flows until they add up to `spaceBytes`. */
  take(spaceBytes: number): readonly PeerItem[] {
    const taken = this.ready;
    this.ready = [];
    if (!this.isBacklogged) {
      this.bytes = 0;
      return taken;
    }
    let takenBytes = taken.reduce((sum, item) => sum + itemBytes(item), 0);
    // A flow that is put back moves to the end of the map, where this loop meets it again.
    for (const [flow, items] of this.flows) {
      if (takenBytes >= spaceBytes) break;
      const turnEnd = Math.min(takenBytes + TURN_BYTES, spaceBytes);
      let count = 0;
      for (; count < items.length && takenBytes < turnEnd; count += 1) {
        const item = items[count]!;
        if (this.barriers.size > 0 && this.waitsForOtherFlows(item)) continue;
        takenBytes += itemBytes(item);
        taken.push(item);
      }
      items.splice(0, count);
      this.flows.delete(flow);
      if (items.length > 0) this.flows.set(flow, items);
    }
    this.bytes -= takenBytes;
    return taken;
  }

  clear(): void {
    this.ready = [];
    this.flows.clear();
    this.barriers.clear();
    this.bytes = 0;
  }

  /** Returns false unless the item has to wait for writes. */
  private addBarrier(item: PeerItem): boolean {
    if (item.kind !== 'request' || item.followsWrites !== true) return false;
    const writes = [...this.flows].filter(([flow]) => flow.startsWith('to '));
    if (writes.length === 0) return false;
    for (const [, items] of writes) items.push(item);
    this.barriers.set(item, writes.length);
    return true;
  }

  private waitsForOtherFlows(item: PeerItem): boolean {
    const others = (this.barriers.get(item) ?? 1) - 1;
    if (others === 0) this.barriers.delete(item);
    else this.barriers.set(item, others);
    return others > 0;
  }

  /** Returns undefined for a control message. */
  private flowOf(item: PeerItem): string | undefined {
    if (item.kind === 'request') {
      return item.writesTo === undefined ? 'requests' : `to ${showTopicPartition(item.writesTo)}`;
    }
    if (item.kind === 'response') return item.payloads.length === 0 ? 'responses' : 'records';
    if (item.kind !== 'raft') return undefined;
    const flow = partitionKey(item.id);
    const first = this.flows.get(flow)?.[0];
    const isEntries = first?.kind === 'raft' && first.message.kind === 'append-entries';
    return mayOvertake(item.message, isEntries ? first.message.prevLogIndex : undefined)
      ? undefined
      : flow;
  }
}
