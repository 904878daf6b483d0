/**
 * One direction of a connection, with TCP's guarantees: frames arrive whole, in order and exactly
 * once, or the connection ends. While the link is blocked, the head of the queue is retried until
 * it times out.
 */
import { joinChunks } from '../base/bytes.ts';
import { invariant } from '../base/invariant.ts';
import type { Bandwidth } from './bandwidth.ts';
import { bytesIn, checksumOf } from './byte-chunks.ts';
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
  lost(how: 'reset' | 'silent'): void;
}

export interface PipeReceiver {
  readonly isReady: boolean;
  receivedPart(): void;
  received(frame: Uint8Array): void;
  ended(reason: string): void;
}

export interface SplitMessage {
  /** The part of a frame that can be lost, repeated or late. */
  readonly message: Uint8Array;
  /** The part that belongs to the connection, such as a frame number. It always arrives in order. */
  readonly rest?: readonly Uint8Array[] | undefined;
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
  readonly splitMessage: (frame: Uint8Array) => SplitMessage;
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
  /** True if the frame continues in the next item. */
  readonly isPart?: boolean;
  readonly sentAtUs: number;
  /** The bottleneck that the frame passes, if any. Such a frame arrives in parts. */
  readonly bandwidth: Bandwidth | undefined;
  /** Infinity until the frame has passed its bottleneck. */
  readyAtUs: number;
}

export class Pipe {
  private queuedBytes = 0;
  /**
   * True once this stream has delivered its first Raft message. Until then, the simulated network
   * does not inject delayed or duplicated Raft messages into the connection.
   */
  takesMessages = false;
  /** Holds up this connection alone, as when a firewall drops its packets. */
  stalledUntilUs = 0;
  private queue: Item[] = [];
  /** What has arrived of a frame that is sent in parts. */
  private readonly parts: Uint8Array[] = [];
  private isWaking = false;
  private isPartDue = false;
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

  private get isBlocked(): boolean {
    const { nowUs } = this.world.timeline;
    return nowUs < this.stalledUntilUs || this.world.link.isBlocked(nowUs);
  }

  join(sender: PipeSender, receiver: PipeReceiver): void {
    this.ends = { sender, receiver };
  }

  send(frame: readonly Uint8Array[]): void {
    const isMessage = this.world.link.messageFaults !== undefined && this.isMessage(frame);
    const chunks = isMessage ? this.survivorOf(frame) : frame;
    if (chunks === undefined) return;
    const bytes = bytesIn(chunks);
    this.queuedBytes += bytes;
    const checksum = checksumOf(chunks);
    this.push({ chunks: [...chunks], bytes, checksum, reason: '', isMessage });
  }

  sendPart(part: Uint8Array, isLast: boolean): void {
    const [chunks, bytes] = [[part], part.length];
    this.queuedBytes += bytes;
    const checksum = checksumOf(chunks);
    this.push({ chunks, bytes, checksum, reason: '', isMessage: false, isPart: !isLast });
  }

  private isMessage(chunks: readonly Uint8Array[]): boolean {
    return this.world.isMessage(joinChunks(chunks));
  }

  /**
   * Injects a random fault, which can lose, delay or duplicate this frame. Returns what the
   * caller should still deliver normally. Delayed frames and duplicates are delivered by
   * this method, out of order.
   */
  private survivorOf(chunks: readonly Uint8Array[]): readonly Uint8Array[] | undefined {
    const { link, mistreated, deliverLate, splitMessage } = this.world;
    const fate = link.drawFault();
    if (fate === undefined) return chunks;
    mistreated(fate);
    const { message, rest } = splitMessage(joinChunks(chunks));
    if (fate !== 'lost') deliverLate(message, link.drawLateUs());
    return fate === 'repeated' ? chunks : rest;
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
    if (head.readyAtUs === Infinity) this.deliverPartLater();
    else this.wake(Math.max(0, head.readyAtUs - this.world.timeline.nowUs));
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
    for (const { bandwidth } of this.queue) bandwidth?.cancel(this);
    this.queue = [];
    this.queuedBytes = 0;
  }

  /**
   * Called when the sender is killed. Its kernel still sends a random prefix of the queued frames,
   * and then resets the connection.
   */
  cutShort(random: SimRandom): void {
    const kept = this.queue.slice(0, random.integer(0, this.queue.length));
    const firstUnsent = kept.findIndex(({ readyAtUs }) => readyAtUs === Infinity);
    this.clear();
    this.queue = firstUnsent === -1 ? kept : kept.slice(0, firstUnsent);
    this.end('the peer reset the connection');
  }

  private push(frame: Omit<Item, 'sentAtUs' | 'bandwidth' | 'readyAtUs'>): void {
    const { timeline, link } = this.world;
    const { bandwidth } = link;
    const delayUs = link.drawDelayUs(frame.bytes);
    const readyAtUs = bandwidth === undefined ? timeline.nowUs + delayUs : Infinity;
    const item = { ...frame, sentAtUs: timeline.nowUs, bandwidth, readyAtUs };
    link.sentBytes += frame.bytes;
    link.sentFrames += 1;
    bandwidth?.transmit(this, frame.bytes, () => {
      item.readyAtUs = timeline.nowUs + delayUs;
      this.pump();
    });
    this.queue.push(item);
    if (this.queue.length === 1) this.pump();
  }

  private deliverPartLater(): void {
    if (this.isPartDue) return;
    this.isPartDue = true;
    const { timeline } = this.world;
    timeline.schedule(PART_US, () => {
      this.isPartDue = false;
      if (this.queue[0]?.readyAtUs !== Infinity) return;
      const { receiver } = this.ends!;
      const isRead = this.reader === 'reads' && receiver.isReady;
      if (isRead && !this.isBlocked) receiver.receivedPart();
      this.deliverPartLater();
    });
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
    const { timeline } = this.world;
    const { sender, receiver } = this.ends!;
    if (head.readyAtUs > timeline.nowUs) return this.pump();
    if (this.isBlocked) return this.tryAgain(head, sender);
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
    timeline.schedule(link.drawDelayUs(0), () => sender.lost('reset'));
  }

  private deliver({ chunks, checksum, reason, isPart }: Item, receiver: PipeReceiver): void {
    if (chunks === undefined) return receiver.ended(reason);
    invariant(checksumOf(chunks) === checksum, 'bytes handed to a connection do not change');
    this.parts.push(...chunks);
    if (isPart) receiver.receivedPart();
    else receiver.received(joinChunks(this.parts.splice(0)));
  }

  private tryAgain(head: Item, sender: PipeSender): void {
    const { timeline, giveUpAfterUs } = this.world;
    if (timeline.nowUs - head.sentAtUs < giveUpAfterUs) return this.wake(RETRY_US);
    this.clear();
    sender.lost('silent');
  }
}
