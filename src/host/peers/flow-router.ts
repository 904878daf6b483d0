/**
 * Chooses the connection for each item while a bulk connection is open.
 *
 * The entries of a partition form a flow, and so do the writes forwarded to a partition, and all
 * read responses. Flows share a small window of unconfirmed bytes on the main connection, and each
 * may fill a quarter of what the window has left. The rest goes to the bulk connection. On a fast
 * link the window grows, because using both connections costs more system calls.
 *
 * A flow keeps its order when it changes connections. A bulk frame waits at the receiver for all
 * earlier main frames. An item that returns to the main connection waits there for the flow's last
 * bulk frame, without holding up other items.
 */
import { invariant } from '../../base/invariant.ts';
import type { Position } from '../../model/log-position.ts';
import { partitionKey, showTopicPartition } from '../../model/topic-partition.ts';
import { mayOvertake } from '../../raft/messages.ts';
import { itemBytes, payloadBytes, type PeerItem } from '../wire/peer-item.ts';

/**
 * `control` is the main connection, for an item outside any flow. `window` is the main connection
 * too. A number is the main connection, in a frame that waits for the bulk frame of that number.
 */
export type Route = 'control' | 'window' | 'bulk' | number;

/** A small write waits for at most this much of other flows, and for one heartbeat's worth more. */
export const WINDOW_BYTES = 128 * 1024;
/** The limit for the main frames that wait at the receiver. It is part of the protocol. */
export const WAITING_MAIN_BYTES_MAX = 1024 * 1024;
const SHARE = 1 / 4;
/** The most that is added to the window, as a multiple of it. */
const GROWTH_MAX = 3;
/** The typical header size of an item. `itemBytes` is an upper bound, and four times as much. */
const HEADER_BYTES = 100;
/** Queue workers get their records in the body of a response. */
const READ_BODY_BYTES_MIN = 16 * 1024;
const READS = 'reads';

interface Flow {
  readonly key: string;
  /** The unconfirmed bytes on either connection, in items that are small enough for the window. */
  smallBytes: number;
  /** The unconfirmed items for the bulk connection, of which `unsentItems` are not in a frame yet. */
  bulkItems: number;
  unsentItems: number;
  lastBulkFrame: number;
  /** Where each of those items starts in the partition's log, oldest first. */
  readonly starts: Position[];
  /** The main frames that may be waiting at the receiver, oldest first. */
  readonly waiting: { readonly after: number; readonly bytes: number }[];
  waitingBytes: number;
}

/** What remains of an item in an unconfirmed bulk frame. It does not keep the payload alive. */
export interface BulkItem {
  readonly flow: Flow;
  readonly smallBytes: number;
  readonly isWrite: boolean;
  readonly hasStart: boolean;
}

export class FlowRouter {
  private readonly windowBytes: number;
  /** The flows that have unconfirmed items. */
  private readonly flows = new Map<string, Flow>();
  private readonly window: { frame: number; flow: Flow; bytes: number }[] = [];
  private usedBytes = 0;
  /** The bytes of small items that the peer has confirmed in this heartbeat interval. */
  private confirmedBytes = 0;
  private addedBytes = 0;
  private waitingBytes = 0;
  private bulkWrites = 0;

  constructor(windowBytes: number) {
    this.windowBytes = windowBytes;
  }

  /** `mainFrame` is the number of the next main frame. */
  route(item: PeerItem, mainFrame: number): Route {
    const key = flowOf(item);
    if (key === undefined) {
      const followsWrites = item.kind === 'request' && item.followsWrites === true;
      return followsWrites && this.bulkWrites > 0 ? 'bulk' : 'control';
    }
    const known = this.flows.get(key);
    if (item.kind === 'raft' && mayOvertake(item.message, known?.starts[0])) return 'control';
    const flow = known ?? this.addFlow(key);
    const bytes = sizeOf(item);
    const route = this.choose(flow, item, bytes);
    if (this.isSmall(bytes)) flow.smallBytes += bytes;
    if (route === 'bulk') {
      flow.bulkItems += 1;
      flow.unsentItems += 1;
      if (item.kind === 'request') this.bulkWrites += 1;
      const start = startOf(item);
      if (start !== undefined) flow.starts.push(start);
      return route;
    }
    this.window.push({ frame: mainFrame, flow, bytes });
    this.usedBytes += bytes;
    if (route !== 'window') {
      flow.waiting.push({ after: flow.lastBulkFrame, bytes: itemBytes(item) });
      this.countWaiting(flow, itemBytes(item));
    }
    return route;
  }

  sentInBulk(items: readonly PeerItem[], frame: number): BulkItem[] {
    const sent: BulkItem[] = [];
    for (const item of items) {
      const flow = this.knownFlowOf(item);
      if (flow === undefined) continue;
      flow.unsentItems -= 1;
      flow.lastBulkFrame = frame;
      const bytes = sizeOf(item);
      sent.push({
        flow,
        smallBytes: this.isSmall(bytes) ? bytes : 0,
        isWrite: item.kind === 'request',
        hasStart: startOf(item) !== undefined,
      });
    }
    return sent;
  }

  bulkConfirmed(items: readonly BulkItem[], frame: number): void {
    for (const { flow, smallBytes, isWrite, hasStart } of items) {
      flow.bulkItems -= 1;
      if (isWrite) this.bulkWrites -= 1;
      if (hasStart) flow.starts.shift();
      while (flow.waiting.length > 0 && flow.waiting[0]!.after <= frame) {
        this.countWaiting(flow, -flow.waiting.shift()!.bytes);
      }
      this.release(flow, smallBytes);
    }
  }

  mainConfirmed(frame: number): void {
    while (this.window.length > 0 && this.window[0]!.frame <= frame) {
      const { flow, bytes } = this.window.shift()!;
      this.usedBytes -= bytes;
      this.release(flow, bytes);
    }
  }

  /** Adds to the window what the link has just carried in one heartbeat interval. */
  beat(): void {
    const isFast = this.confirmedBytes > this.windowBytes;
    this.addedBytes = isFast ? Math.min(this.confirmedBytes, GROWTH_MAX * this.windowBytes) : 0;
    this.confirmedBytes = 0;
  }

  private choose(flow: Flow, item: PeerItem, bytes: number): Route {
    const shareBytes = SHARE * (this.windowBytes + this.addedBytes - this.usedBytes);
    const flowBytes = flow.smallBytes + bytes;
    if (flowBytes > shareBytes || !this.isSmall(bytes)) return 'bulk';
    if (flow.bulkItems === 0) return 'window';
    // A flow near its share would otherwise alternate, and cost two socket writes in every turn.
    if (flowBytes > shareBytes / 2) return 'bulk';
    // Each response answers its own request, so their order does not matter.
    if (flow.key === READS) return 'window';
    const mayWait =
      flow.unsentItems === 0 &&
      flow.waitingBytes + itemBytes(item) <= SHARE * (WAITING_MAIN_BYTES_MAX - this.waitingBytes);
    return mayWait ? flow.lastBulkFrame : 'bulk';
  }

  private isSmall(bytes: number): boolean {
    return bytes <= SHARE * this.windowBytes;
  }

  private countWaiting(flow: Flow, bytes: number): void {
    flow.waitingBytes += bytes;
    this.waitingBytes += bytes;
  }

  private release(flow: Flow, smallBytes: number): void {
    flow.smallBytes -= smallBytes;
    this.confirmedBytes += smallBytes;
    invariant(flow.smallBytes >= 0 && flow.bulkItems >= 0, 'an item is confirmed only once');
    if (flow.smallBytes === 0 && flow.bulkItems === 0) this.flows.delete(flow.key);
  }

  private knownFlowOf(item: PeerItem): Flow | undefined {
    const key = flowOf(item);
    return key === undefined ? undefined : this.flows.get(key);
  }

  private addFlow(key: string): Flow {
    const flow = {
      key,
      smallBytes: 0,
      bulkItems: 0,
      unsentItems: 0,
      lastBulkFrame: 0,
      starts: [],
      waiting: [],
      waitingBytes: 0,
    };
    this.flows.set(key, flow);
    return flow;
  }
}

function flowOf(item: PeerItem): string | undefined {
  if (item.kind === 'raft') {
    const { kind } = item.message;
    const isEntries = kind === 'append-entries' || kind === 'install-snapshot';
    return isEntries ? partitionKey(item.id) : undefined;
  }
  if (item.kind === 'request') return item.writesTo && `to ${showTopicPartition(item.writesTo)}`;
  if (item.kind !== 'response') return undefined;
  return item.payloads.length > 0 || item.body.length >= READ_BODY_BYTES_MIN ? READS : undefined;
}

function sizeOf(item: PeerItem): number {
  return HEADER_BYTES + payloadBytes(item);
}

function startOf(item: PeerItem): Position | undefined {
  if (item.kind !== 'raft') return undefined;
  const { message } = item;
  if (message.kind === 'install-snapshot') return message.base.position;
  return message.kind === 'append-entries' ? message.prevLogIndex : undefined;
}
