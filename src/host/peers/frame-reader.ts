/**
 * Puts the frames of a peer's main and bulk connections in order (wire/frame-sequence.ts). It lasts
 * as long as one main connection.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { Connection } from '../../platform/network.ts';
import { openFrame } from '../../protocol/peer-frame.ts';
import type { FrameSequence } from '../wire/frame-sequence.ts';
import { WAITING_MAIN_BYTES_MAX } from './flow-router.ts';

/**
 * The bulk connection is paused once this much waits for the main connection. Most waits are short,
 * and pausing for each of them would cost system calls.
 */
const WAITING_BULK_BYTES_MAX = 4 * 1024 * 1024;

interface Waiting {
  readonly frame: Uint8Array;
  readonly after: number;
}

export class FrameReader {
  /** The last main frame that has arrived. It may still be waiting. */
  lastMain = 0;
  /** The last bulk frame that was delivered. */
  lastBulk = 0;
  /** Set when bulk bytes arrive, and cleared when that is reported to the peer. */
  isBulkMoving = false;
  private readonly deliver: (frame: Uint8Array) => void;
  private connection: Connection | undefined;
  private isPaused = false;
  private waitingBulk: Waiting[] = [];
  private waitingBulkBytes = 0;
  private waitingMain: Waiting[] = [];
  private waitingMainBytes = 0;

  constructor(deliver: (frame: Uint8Array) => void) {
    this.deliver = deliver;
  }

  /** Takes over the peer's bulk connection. If that closes, the peer resends what was lost. */
  attach(connection: Connection, received: (frame: Uint8Array) => void): void {
    this.connection?.close('replaced by a newer connection');
    this.connection = connection;
    this.isPaused = false;
    connection.handle({
      frame: (frame) => {
        if (connection === this.connection) received(frame);
      },
      alive: () => (this.isBulkMoving = true),
      closed: () => {
        if (connection === this.connection) this.connection = undefined;
      },
    });
  }

  /** Throws MalformedBytes if the sequence breaks the protocol. */
  received(frame: Uint8Array, sequence: FrameSequence, isOnMain: boolean): void {
    if (sequence.isBulk) this.receivedBulk(frame, sequence, isOnMain);
    else this.receivedMain(frame, sequence);
    if (this.waitingBulk.length > 0) this.deliverWaitingBulk();
  }

  close(reason: string): void {
    this.connection?.close(reason);
    this.connection = undefined;
    this.waitingBulk = [];
    this.waitingMain = [];
  }

  private receivedMain(frame: Uint8Array, { number, after }: FrameSequence): void {
    if (number !== this.lastMain + 1) {
      throw new MalformedBytes(`main frame ${number} follows frame ${this.lastMain}`);
    }
    this.lastMain = number;
    if (after <= this.lastBulk) return this.deliver(frame);
    // If `after` is damaged, the frame would wait for hours, and later frames would overtake it.
    openFrame(frame);
    this.waitingMainBytes += frame.length;
    if (this.waitingMainBytes > WAITING_MAIN_BYTES_MAX) {
      throw new MalformedBytes('too many main frames wait for a bulk frame');
    }
    this.waitingMain.push({ frame, after });
  }

  private receivedBulk(
    frame: Uint8Array,
    { number, after }: FrameSequence,
    isOnMain: boolean,
  ): void {
    const last = this.lastBulk + this.waitingBulk.length;
    // A resent frame may have arrived before. Its checksum shows that the number is not damaged.
    if (number <= last) return void openFrame(frame);
    if (number > last + 1) throw new MalformedBytes(`bulk frame ${number} follows frame ${last}`);
    const isEarly = after > this.lastMain;
    if (isEarly && isOnMain) {
      throw new MalformedBytes(`resent bulk frame ${number} waits for a later main frame`);
    }
    if (!isEarly && this.waitingBulk.length === 0) return this.deliverBulk(frame);
    if (isOnMain && this.waitingBulk.length > 0) {
      throw new MalformedBytes(`resent bulk frame ${number} follows a frame that still waits`);
    }
    // If `after` is damaged, the intact copy that the peer resends would be dropped as a duplicate.
    openFrame(frame);
    this.waitingBulk.push({ frame, after });
    this.waitingBulkBytes += frame.length;
  }

  private deliverWaitingBulk(): void {
    while (this.waitingBulk.length > 0 && this.waitingBulk[0]!.after <= this.lastMain) {
      const { frame } = this.waitingBulk.shift()!;
      this.waitingBulkBytes -= frame.length;
      this.deliverBulk(frame);
    }
    const isFull = this.waitingBulkBytes > WAITING_BULK_BYTES_MAX;
    if (isFull) this.connection?.pause();
    else if (this.isPaused) this.connection?.resume();
    this.isPaused = isFull;
  }

  private deliverBulk(frame: Uint8Array): void {
    this.lastBulk += 1;
    this.deliver(frame);
    if (this.waitingMain.length === 0) return;
    const due = this.waitingMain.filter(({ after }) => after <= this.lastBulk);
    this.waitingMain = this.waitingMain.filter(({ after }) => after > this.lastBulk);
    for (const waiting of due) {
      this.waitingMainBytes -= waiting.frame.length;
      this.deliver(waiting.frame);
    }
  }
}
