/**
 * One direction of a connection, with TCP's guarantees: frames arrive whole, in order and exactly
 * once, or the connection ends. While the link is blocked, the head of the queue is retried until
 * it times out.
 */
import { invariant } from '../base/invariant.ts';
import { bytesIn, checksumOf, concatenate } from './byte-chunks.ts';
import type { Link, MessageFault } from './link.ts';
import type { SimRandom } from './sim-random.ts';
import type { Timeline } from './timeline.ts';

const RETRY_US = 200_000;
/** How often the receiver gets another part of a frame that is slow to arrive. */
const PART_US = 50_000;

export interface PipeSender {
  /** Called when the other end has consumed a frame. */
  flowed(): void;
  /** Called when data can no longer be delivered, which ends the connection. */
  lost(reason: string): void;
}

export interface PipeReceiver {
  readonly isReady: boolean;
  receivedPart(): void;
  received(frame: Uint8Array): void;
  ended(reason: string): void;
}

export interface PipeWorld {
  readonly timeline: Timeline;
  /** How long TCP retransmits before it closes the connection. */
  readonly giveUpAfterUs: number;
  /** The link from sender to receiver. */
  readonly link: Link;
  /**
   * True if the receiver's machine is reachable. It then responds with a TCP reset to data that
   * arrives for a closed connection.
   */
  readonly canRefuse: () => boolean;
  readonly fold: (text: string) => void;
  /**
   * True if the frame is a Raft message. As an exception to TCP's guarantees, the simulated link
   * may drop, duplicate or delay such frames.
   */
  readonly isMessage: (frame: Uint8Array) => boolean;
  /**
   * Delivers a delayed copy of the frame, using whichever connection exists between the two nodes
   * at the time of delivery.
   */
  readonly deliverLate: (frame: Uint8Array, delayUs: number) => void;
  readonly mistreated: (fate: MessageFault) => void;
}

interface Item {
  /** The frame's data, or undefined if this item marks the end of the stream. */
  readonly chunks: readonly Uint8Array[] | undefined;
  readonly bytes: number;
  readonly checksum: number;
  readonly reason: string;
  readonly isMessage: boolean;
  readonly sentAtUs: number;
  /** When the first bytes arrive, if the link's bandwidth is limited. */
  readonly beginsAtUs: number;
  readonly readyAtUs: number;
}

export class Pipe {
  private queuedBytes = 0;
  /**
   * True once this stream has delivered its first Raft message. Until then, the simulated network
   * does not inject delayed or duplicated Raft messages into the connection.
   */
  takesMessages = false;
  private queue: Item[] = [];
  private isWaking = false;
  private lastReadyAtUs = 0;
  private reader: 'reads' | 'discards' | 'is gone' = 'reads';
  private ends: { readonly sender: PipeSender; readonly receiver: PipeReceiver } | undefined;

  private readonly world: PipeWorld;

  constructor(world: PipeWorld) {
    this.world = world;
  }

  /** The undelivered bytes, except those that the sender's kernel has accepted. */
  get bufferedBytes(): number {
    return Math.max(0, this.queuedBytes - this.world.link.socketBufferBytes);
  }

  join(sender: PipeSender, receiver: PipeReceiver): void {
    this.ends = { sender, receiver };
  }

  send(chunks: readonly Uint8Array[]): void {
    const isMessage = this.world.link.messageFaults !== undefined && this.isMessage(chunks);
    if (isMessage && !this.survives(chunks)) return;
    const bytes = bytesIn(chunks);
    this.queuedBytes += bytes;
    const checksum = checksumOf(chunks);
    this.push({ chunks: [...chunks], bytes, checksum, reason: '', isMessage });
  }

  private isMessage(chunks: readonly Uint8Array[]): boolean {
    return this.world.isMessage(concatenate(chunks));
  }

  /**
   * Injects a random fault, which can lose, delay or duplicate this frame. Returns true if the
   * caller should still deliver the frame normally. Delayed frames and duplicates are delivered by
   * this method, out of order.
   */
  private survives(chunks: readonly Uint8Array[]): boolean {
    const { link, mistreated, deliverLate } = this.world;
    const fate = link.drawFault();
    if (fate === undefined) return true;
    mistreated(fate);
    if (fate !== 'lost') deliverLate(concatenate(chunks), link.drawLateUs());
    return fate === 'repeated';
  }

  end(reason: string): void {
    this.push({ chunks: undefined, bytes: 0, checksum: 0, reason, isMessage: false });
  }

  /**
   * Schedules the delivery of the next frame. The receiver also calls this when it becomes ready to
   * read.
   */
  pump(): void {
    const head = this.queue[0];
    if (head === undefined) return;
    const { nowUs } = this.world.timeline;
    const nextPartUs = Math.max(head.beginsAtUs, nowUs) + PART_US;
    this.wake(Math.max(0, Math.min(head.readyAtUs, nextPartUs) - nowUs));
  }

  /**
   * Called when the receiver has closed the connection. Its kernel still accepts and discards
   * incoming data, so that the other side can finish reading what was sent to it.
   */
  discard(): void {
    if (this.reader === 'reads') this.reader = 'discards';
    this.pump();
  }

  /**
   * Called when the receiver has died or dropped the connection. Data that arrives afterward is
   * never delivered, and can cause a connection reset.
   */
  abandon(): void {
    this.reader = 'is gone';
    this.pump();
  }

  clear(): void {
    this.queue = [];
    this.queuedBytes = 0;
  }

  /**
   * Called when the sender is killed. Its kernel still sends a random prefix of the queued frames,
   * and then resets the connection.
   */
  cutShort(random: SimRandom): void {
    const kept = this.queue.slice(0, random.integer(0, this.queue.length));
    this.clear();
    this.queue = kept;
    this.end('the peer reset the connection');
  }

  private push(item: Omit<Item, 'sentAtUs' | 'beginsAtUs' | 'readyAtUs'>): void {
    const { timeline, link } = this.world;
    const { fromUs: beginsAtUs, toUs } = link.transmit(item.bytes, timeline.nowUs);
    const arrivesAtUs = toUs + link.drawDelayUs(item.bytes);
    this.lastReadyAtUs = Math.max(this.lastReadyAtUs, arrivesAtUs);
    const readyAtUs = this.lastReadyAtUs;
    this.queue.push({ ...item, sentAtUs: timeline.nowUs, beginsAtUs, readyAtUs });
    if (this.queue.length === 1) this.pump();
  }

  private wake(delayUs: number): void {
    if (this.isWaking) return;
    this.isWaking = true;
    this.world.timeline.schedule(delayUs, () => {
      this.isWaking = false;
      this.arrive();
    });
  }

  private arrive(): void {
    const head = this.queue[0];
    if (head === undefined) return;
    const { timeline, link } = this.world;
    const { sender, receiver } = this.ends!;
    if (head.readyAtUs > timeline.nowUs) {
      const isArriving = head.beginsAtUs < timeline.nowUs && !link.isBlocked(timeline.nowUs);
      if (isArriving && this.reader === 'reads' && receiver.isReady) receiver.receivedPart();
      return this.pump();
    }
    if (link.isBlocked(timeline.nowUs)) return this.tryAgain(head, sender);
    if (this.reader === 'is gone') return this.refuse(head, sender);
    // If the receiver has paused reading, deliver nothing. This includes the end of the stream,
    // because a real receiver would not see it until it resumes reading.
    if (this.reader === 'reads' && !receiver.isReady) return;
    this.queue.shift();
    this.queuedBytes -= head.bytes;
    this.world.fold(`${head.bytes} ${head.checksum} ${head.reason}`);
    if (head.isMessage) this.takesMessages = true;
    if (this.reader === 'reads') this.deliver(head, receiver);
    sender.flowed();
    this.pump();
  }

  private refuse(head: Item, sender: PipeSender): void {
    const { timeline, link } = this.world;
    if (!this.world.canRefuse()) return this.tryAgain(head, sender);
    this.clear();
    timeline.schedule(link.drawDelayUs(0), () => sender.lost('the peer reset the connection'));
  }

  private deliver({ chunks, checksum, reason }: Item, receiver: PipeReceiver): void {
    if (chunks === undefined) return receiver.ended(reason);
    invariant(checksumOf(chunks) === checksum, 'bytes handed to a connection do not change');
    receiver.received(concatenate(chunks));
  }

  private tryAgain(head: Item, sender: PipeSender): void {
    const { timeline, giveUpAfterUs } = this.world;
    if (timeline.nowUs - head.sentAtUs < giveUpAfterUs) return this.wake(RETRY_US);
    this.clear();
    sender.lost('the peer has stopped responding');
  }
}
