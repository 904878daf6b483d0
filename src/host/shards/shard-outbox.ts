/**
 * What a shard sends to other brokers. It encodes its Raft messages itself, as one frame for each broker and turn, so that the
 * main thread only passes bytes on. All else goes there as it is, and nothing overtakes what was sent before.
 */
import type { NodeId } from '../../model/ids.ts';
import { encodePeerFrame } from '../peer-codec.ts';
import { itemBytes, type PeerItem } from '../peer-item.ts';
import type { Line, Remote } from './line.ts';
import { joined } from './message-writer.ts';
import type { CallsToHost } from './shard-calls.ts';

/** In a long turn, the followers can begin. A larger message goes to the link, which knows how to send any size. */
const FRAME_BYTES_MAX = 256 * 1024;

interface Unsent {
  readonly items: PeerItem[];
  bytes: number;
}

export class ShardOutbox {
  private readonly line: Line;
  private readonly host: Remote<CallsToHost>;
  private readonly frameBytesMax: number;
  private readonly unsent = new Map<NodeId, Unsent>();

  constructor(line: Line, frameBytesMax: number) {
    this.line = line;
    this.host = line.to();
    this.frameBytesMax = Math.min(frameBytesMax, FRAME_BYTES_MAX);
  }

  send(to: NodeId, item: PeerItem): void {
    // Raft repeats it.
    if (item.kind === 'raft' && this.line.isFull) return;
    const bytes = item.kind === 'raft' ? itemBytes(item) : Infinity;
    const unsent = this.unsent.get(to);
    if (unsent !== undefined && unsent.bytes + bytes <= this.frameBytesMax) {
      unsent.items.push(item);
      unsent.bytes += bytes;
      return;
    }
    this.flush(to);
    if (bytes > this.frameBytesMax) return this.host.tell('send', to, item);
    this.unsent.set(to, { items: [item], bytes });
    this.line.atEndOfTurn(() => this.flush(to));
  }

  /** The connection is gone that these messages were meant for. */
  drop(to: NodeId): void {
    this.unsent.delete(to);
  }

  private flush(to: NodeId): void {
    const unsent = this.unsent.get(to);
    if (unsent === undefined) return;
    this.unsent.delete(to);
    this.host.tell('sendFrame', to, joined(encodePeerFrame(unsent.items)));
  }
}
