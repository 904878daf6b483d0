/**
 * The traffic with a peer for as long as one main connection lasts. If both brokers support it,
 * each also dials a bulk connection, on which it sends what would delay small messages
 * (flow-router.ts). Without one, the main connection carries everything.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Connection } from '../../platform/network.ts';
import { readSequence, type FrameSequence } from '../wire/frame-sequence.ts';
import type { PeerItem } from '../wire/peer-item.ts';
import { cutIntoPieces } from '../wire/snapshot-chunks.ts';
import { BulkSender, isAppendEntries, type BulkSenderOptions } from './bulk-sender.ts';
import { FrameReader } from './frame-reader.ts';
import { FRAMES_AHEAD, FrameWriter, type FrameSink } from './frame-writer.ts';
import type { HandshakeTarget, Nonces } from './handshake.ts';

export interface PeerSessionOptions extends BulkSenderOptions {
  /** Undefined if one of the brokers does not support bulk connections. */
  readonly nonces: Nonces | undefined;
}

export interface PeerSessionModules {
  readonly connection: Connection;
  /** Returns undefined if the frame is too long for the peer. */
  readonly encode: (
    items: readonly PeerItem[],
    sequence?: FrameSequence,
  ) => readonly Uint8Array[] | undefined;
  readonly dialBulk: (nonce: Uuid, target: HandshakeTarget) => Promise<void>;
  readonly received: (frame: Uint8Array) => void;
  readonly malformed: (error: MalformedBytes) => void;
  readonly bulkFailed: (reason: string) => void;
  readonly bulkMissing: (reason: string) => void;
  readonly entriesLost: () => void;
}

export class PeerSession implements FrameSink {
  readonly connection: Connection;
  /** True once bulk frames have been resent on the main connection. */
  hasResent = false;
  private readonly options: PeerSessionOptions;
  private readonly modules: PeerSessionModules;
  private readonly main: FrameWriter;
  private readonly bulk: BulkSender | undefined;
  private readonly reader: FrameReader;
  private lastSent = 0;
  /** What this broker has confirmed so far. A confirmation is sent only once. */
  private readonly confirmed = { main: 0, bulk: 0 };
  private isFlushScheduled = false;
  private isClosed = false;

  constructor(options: PeerSessionOptions, modules: PeerSessionModules) {
    this.options = options;
    this.modules = modules;
    this.connection = modules.connection;
    this.main = new FrameWriter(options.joinedBytesMax, this);
    this.reader = new FrameReader((frame) => {
      if (!this.isClosed) modules.received(frame);
    });
    this.bulk = options.nonces && this.makeBulkSender(options.nonces.theirs);
  }

  /** The bytes that this broker has not handed to the kernel yet. */
  get waitingBytes(): number {
    return this.connection.bufferedBytes + this.main.queue.bytes + (this.bulk?.waitingBytes ?? 0);
  }

  get isSendingPieces(): boolean {
    return (this.main.unsentPieces ?? this.bulk?.writer.unsentPieces) !== undefined;
  }

  get hasEntries(): boolean {
    return this.main.queue.hasEntries || this.bulk?.writer.queue.hasEntries === true;
  }

  hasWritesTo(partition: string): boolean {
    const { main, bulk } = this;
    return main.queue.hasWritesTo(partition) || bulk?.writer.queue.hasWritesTo(partition) === true;
  }

  priorityOf(item: PeerItem): 'control' | 'quiet' | 'busy' {
    const isBusy = this.bulk?.writer.queue.priorityOf(item) === 'busy';
    return isBusy ? 'busy' : this.main.queue.priorityOf(item);
  }

  send(item: PeerItem): void {
    const { main, bulk } = this;
    const route = bulk?.isOpen ? bulk.router.route(item, this.lastSent + 1) : 'control';
    if (typeof route === 'number') return this.sendFrame([item], route);
    if (route === 'control') main.add(item);
    // It must not wait in the queue, where the flow's next item could pass it on the bulk connection.
    else if (route === 'window') main.queue.addReady(item);
    else bulk!.writer.add(item);
    this.scheduleFlush();
  }

  sendInPieces(frame: readonly Uint8Array[]): void {
    const writer = this.bulk?.isOpen ? this.bulk.writer : this.main;
    writer.unsentPieces = cutIntoPieces(frame, this.options.joinedBytesMax);
    this.scheduleFlush();
  }

  spaceBytes(): number {
    return FRAMES_AHEAD * this.options.joinedBytesMax - this.connection.bufferedBytes;
  }

  /** Sends a main frame, which the peer handles after the bulk frame numbered `after`. */
  sendFrame(items: readonly PeerItem[], after = 0): void {
    const frame =
      this.bulk === undefined
        ? this.modules.encode(items)
        : this.encode(items, this.nextSequence(after));
    if (frame !== undefined) this.connection.send(frame);
  }

  /** Called when the main connection has written bytes. */
  written(): void {
    this.main.sendBacklog();
  }

  beat(silentBeatsMax: number): void {
    this.bulk?.beat(silentBeatsMax, this.lastSent + 1);
  }

  received(frame: Uint8Array, isOnMain = true): void {
    if (this.bulk === undefined) return this.modules.received(frame);
    try {
      const sequence = readSequence(frame);
      if (!isOnMain && sequence?.isBulk !== true) {
        throw new MalformedBytes('a frame on the bulk connection has no bulk number');
      }
      if (sequence === undefined) return this.modules.received(frame);
      if (sequence.confirmsMain > this.lastSent) {
        throw new MalformedBytes(`frame ${sequence.confirmsMain} is confirmed, but was not sent`);
      }
      if (!sequence.isBulk) this.bulk.confirmed(sequence);
      this.reader.received(frame, sequence, isOnMain);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.modules.malformed(error);
    }
  }

  /** Returns undefined unless this broker issued the nonce for this main connection. */
  acceptBulk(nonce: Uuid): HandshakeTarget | undefined {
    if (nonce !== this.options.nonces?.own) return undefined;
    return {
      attach: (connection) => {
        if (this.isClosed) connection.close('the main connection has closed');
        else this.reader.attach(connection, (frame) => this.received(frame, false));
      },
      disconnected: () => undefined,
    };
  }

  /**
   * Writes everything to the main connection. The peer stops reading the bulk connection when the
   * main one closes.
   */
  drain(reason: string): void {
    this.bulk?.fallBack(reason);
    this.main.flush(Infinity);
  }

  /** Discards what is unsent, and closes the bulk connections. */
  close(reason: string): void {
    this.isClosed = true;
    this.main.clear();
    this.bulk?.stop(reason);
    this.reader.close(reason);
  }

  private scheduleFlush(): void {
    if (this.isFlushScheduled) return;
    this.isFlushScheduled = true;
    void Promise.resolve().then(() => {
      this.isFlushScheduled = false;
      // The main frames go first, because a bulk frame waits only for those that have a number.
      this.main.flush(0);
      this.main.sendBacklog();
      this.bulk?.writer.flush(0);
      this.bulk?.writer.sendBacklog();
    });
  }

  private nextSequence(after: number): FrameSequence {
    const { reader, confirmed } = this;
    const sequence = {
      number: (this.lastSent += 1),
      isBulk: false,
      after,
      confirmsMain: reader.lastMain > confirmed.main ? reader.lastMain : 0,
      confirmsBulk: reader.lastBulk > confirmed.bulk ? reader.lastBulk : 0,
      isBulkMoving: reader.isBulkMoving,
    };
    confirmed.main = reader.lastMain;
    confirmed.bulk = reader.lastBulk;
    reader.isBulkMoving = false;
    return sequence;
  }

  /** A frame that is too long is replaced by an empty one, so that the numbers have no gap. */
  private encode(items: readonly PeerItem[], sequence: FrameSequence): readonly Uint8Array[] {
    return this.modules.encode(items, sequence) ?? this.modules.encode([], sequence)!;
  }

  private makeBulkSender(nonce: Uuid): BulkSender {
    const resend = (item: PeerItem): void => this.send(item);
    const bulk: BulkSender = new BulkSender(this.options, {
      dial: (target) => this.modules.dialBulk(nonce, target),
      encode: (items, number) =>
        this.encode(items, {
          number,
          isBulk: true,
          after: this.lastSent,
          confirmsMain: 0,
          confirmsBulk: 0,
          isBulkMoving: false,
        }),
      opened: () => {
        this.main.handOver(bulk.writer, resend);
        this.scheduleFlush();
      },
      writable: () => this.scheduleFlush(),
      fallBack: (frames) => {
        const isLoss = frames.length > 0;
        this.hasResent ||= isLoss;
        for (const chunks of frames) this.connection.send(chunks);
        // The follower would reject the entries that follow a gap.
        bulk.writer.handOver(this.main, (item) => {
          if (!isLoss || !isAppendEntries(item)) resend(item);
        });
        if (isLoss) this.modules.entriesLost();
        this.scheduleFlush();
      },
      failed: this.modules.bulkFailed,
      missing: this.modules.bulkMissing,
    });
    return bulk;
  }
}
