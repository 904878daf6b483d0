import {
  NO_ANSWER,
  type Address,
  type Connection,
  type ConnectionHandlers,
} from '../platform/network.ts';
import type { Lifetime } from './lifetime.ts';
import type { Pipe, PipeReceiver, PipeSender } from './pipe.ts';
import type { SimRandom } from './sim-random.ts';
import type { Timeline } from './timeline.ts';

export interface SimConnectionOptions {
  readonly node: string;
  readonly lifetime: Lifetime;
  readonly remote: Address;
  readonly outgoing: Pipe;
  readonly incoming: Pipe;
  readonly timeline: Timeline;
  readonly highMarkBytes: number;
  readonly lowMarkBytes: number;
  readonly bufferedBytesMax: number;
  readonly onClosed: (connection: SimConnection) => void;
}

/** One end of a simulated connection. It does not survive a restart of its node. */
export class SimConnection implements Connection, PipeSender, PipeReceiver {
  readonly remote: Address;
  readonly node: string;
  /** When this end last sent or received a frame. */
  activeAtUs: number;
  isLost = false;
  private handlers: ConnectionHandlers | undefined;
  private isPaused = false;
  private wantsDrained = false;
  private closeReason: string | undefined;

  private readonly options: SimConnectionOptions;

  constructor(options: SimConnectionOptions) {
    this.options = options;
    this.remote = options.remote;
    this.node = options.node;
    this.activeAtUs = options.timeline.nowUs;
  }

  get bufferedBytes(): number {
    return this.options.outgoing.bufferedBytes;
  }

  get isReady(): boolean {
    return this.handlers !== undefined && !this.isPaused && !this.options.lifetime.isSuspended;
  }

  /**
   * True if the simulator is allowed to inject a delayed or duplicated Raft message at this end of
   * the connection. That requires the connection to be open and reading, and to have received at
   * least one Raft message.
   */
  get takesMessages(): boolean {
    return this.isReady && this.closeReason === undefined && this.options.incoming.takesMessages;
  }

  /** Called when the node resumes after a suspension. */
  resumeDelivery(): void {
    if (this.closeReason === undefined) this.options.incoming.pump();
  }

  handle(handlers: ConnectionHandlers): void {
    const isTakenOver = this.handlers !== undefined;
    this.handlers = handlers;
    if (isTakenOver) return;
    if (this.closeReason === undefined) this.options.incoming.pump();
    else this.notifyClosed(this.closeReason);
  }

  send(chunks: readonly Uint8Array[]): boolean {
    if (this.closeReason !== undefined || this.options.lifetime.isOver) return false;
    const { outgoing, highMarkBytes, bufferedBytesMax } = this.options;
    this.activeAtUs = this.options.timeline.nowUs;
    outgoing.send(chunks);
    if (outgoing.bufferedBytes < highMarkBytes) return true;
    this.wantsDrained = true;
    if (outgoing.bufferedBytes > bufferedBytesMax) {
      this.drop('the peer is reading too slowly');
      outgoing.end('the peer reset the connection');
    }
    return false;
  }

  sendPart(part: Uint8Array, at: number, frameBytes: number): void {
    if (this.closeReason !== undefined || this.options.lifetime.isOver) return;
    this.activeAtUs = this.options.timeline.nowUs;
    this.options.outgoing.sendPart(part, at + part.length === frameBytes);
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    if (this.closeReason === undefined) this.options.incoming.pump();
  }

  close(reason: string): void {
    if (this.closeReason !== undefined || this.options.lifetime.isOver) return;
    this.options.outgoing.end('the peer closed the connection');
    this.options.incoming.discard();
    this.finish(reason);
  }

  /**
   * Simulates a connection reset, such as one caused by a firewall. The simulated network calls
   * this on both ends of the connection.
   */
  reset(): void {
    if (this.closeReason !== undefined) return;
    this.drop('the peer reset the connection');
  }

  /** Holds up what this end sends, while the other connections of the link keep working. */
  stall(ms: number): void {
    const { outgoing, timeline } = this.options;
    outgoing.stalledUntilUs = timeline.nowUs + Math.ceil(ms * 1000);
  }

  /** Called when the node dies. The peer is notified only if the kernel is still running. */
  die(kind: 'process' | 'power', random: SimRandom): void {
    const { incoming, outgoing } = this.options;
    incoming.abandon();
    if (kind === 'process') outgoing.cutShort(random);
    else outgoing.clear();
  }

  receivedPart(): void {
    this.handlers!.alive?.();
  }

  received(frame: Uint8Array): void {
    this.activeAtUs = this.options.timeline.nowUs;
    this.handlers!.frame(frame);
  }

  ended(reason: string): void {
    if (this.closeReason === undefined) this.drop(reason);
  }

  /**
   * Called when the frames that this end has sent cannot be delivered, because the peer reset the
   * connection or stopped responding. This can also happen after this end has closed, in which case
   * its last frames are lost.
   */
  lost(how: 'reset' | 'silent'): void {
    this.options.incoming.abandon();
    if (this.closeReason !== undefined) return;
    this.isLost = how === 'silent';
    this.drop(this.isLost ? NO_ANSWER : 'the peer reset the connection');
  }

  flowed(): void {
    const { outgoing, lowMarkBytes } = this.options;
    if (this.handlers?.written !== undefined) this.notify('written');
    if (!this.wantsDrained || outgoing.bufferedBytes > lowMarkBytes) return;
    this.wantsDrained = false;
    this.notify('drained');
  }

  private notify(what: 'written' | 'drained'): void {
    const { timeline, lifetime } = this.options;
    const tell = (): void => {
      if (this.closeReason === undefined) this.handlers?.[what]?.();
    };
    timeline.schedule(0, lifetime.guard(tell));
  }

  /** Closes without notifying the peer. */
  private drop(reason: string): void {
    this.options.outgoing.clear();
    this.options.incoming.abandon();
    this.finish(reason);
  }

  private finish(reason: string): void {
    this.closeReason = reason;
    this.options.onClosed(this);
    this.notifyClosed(reason);
  }

  /** Notifies in a separate event, so that callbacks are never reentrant. */
  private notifyClosed(reason: string): void {
    const { timeline, lifetime } = this.options;
    timeline.schedule(
      0,
      lifetime.guard(() => this.handlers?.closed(reason)),
    );
  }
}
