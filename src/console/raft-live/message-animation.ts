/**
 * Animates live Raft messages in the diagram. A real message arrives in less than a millisecond,
 * which is too fast to see, and the page learns of messages only in periodic updates. So the
 * messages in each update are replayed afterward. They travel slowly, but start with their original
 * spacing.
 */
import type { SeenMessage } from '../../api/views/raft-group.ts';
import type { MessagePicture } from '../raft-diagram/diagram-model.ts';
import { contentOf } from './message-text.ts';

const FLIGHT_MS = 450;
/**
 * Messages older than this are not animated. Such messages arrive, for example, when the page is
 * first opened.
 */
const WINDOW_MS = 1000;
/**
 * The minimum gap between similar messages. A busy leader sends thousands per second, so only a
 * sample is shown.
 */
const GAP_MS = 150;
const FLIGHTS_MAX = 60;

interface Flight {
  readonly startMs: number;
  readonly picture: Omit<MessagePicture, 'share'>;
}

export class MessageAnimation {
  private flights: Flight[] = [];
  /** The latest message of each sender. */
  private readonly latest = new Map<number, SeenMessage>();
  private readonly lastStartMs = new Map<string, number>();
  private lastId = 0;

  /**
   * Adds messages to the animation, and skips any that were added before. `messages` must be sorted
   * oldest first.
   */
  add(messages: readonly SeenMessage[], nowMs: number): void {
    const bySender = new Map<number, SeenMessage[]>();
    for (const message of messages) {
      const known = this.latest.get(message.from);
      if (known !== undefined && !isLater(message, known)) continue;
      bySender.set(message.from, [...(bySender.get(message.from) ?? []), message]);
    }
    for (const [from, sent] of bySender) {
      // Each broker has its own clock, so timestamps are compared only between messages from the
      // same sender.
      const newest = sent.at(-1)!;
      this.latest.set(from, newest);
      for (const message of sent) {
        const ageMs = newest.atMs - message.atMs;
        if (ageMs < WINDOW_MS)
          this.start(message, nowMs + WINDOW_MS / 4 - Math.min(ageMs, WINDOW_MS / 4));
      }
    }
    this.lastStartMs.forEach((ms, key) => {
      if (ms < nowMs - WINDOW_MS) this.lastStartMs.delete(key);
    });
  }

  at(nowMs: number): MessagePicture[] {
    this.flights = this.flights.filter(({ startMs }) => nowMs < startMs + FLIGHT_MS);
    return this.flights
      .filter(({ startMs }) => startMs <= nowMs)
      .map(({ startMs, picture }) => ({ ...picture, share: (nowMs - startMs) / FLIGHT_MS }));
  }

  get isEmpty(): boolean {
    return this.flights.length === 0;
  }

  private start(message: SeenMessage, sentMs: number): void {
    const { from, to, term, isLost } = message;
    const { kind, label, text, isReply } = contentOf(message);
    // Delay the animation of a response until the animation of its request has finished.
    const startMs = sentMs + (isReply === true ? FLIGHT_MS : 0);
    const key = `${from} ${to} ${label}`;
    if (startMs < (this.lastStartMs.get(key) ?? -Infinity) + GAP_MS) return;
    if (this.flights.length >= FLIGHTS_MAX) return;
    this.lastStartMs.set(key, startMs);
    this.lastId += 1;
    this.flights.push({
      startMs,
      picture: { id: this.lastId, from, to, term, kind, label, text, isReply, isLost },
    });
  }
}

/** Compares times first, because a restarted broker's sequence numbers start again at 1. */
function isLater(message: SeenMessage, than: SeenMessage): boolean {
  return (
    message.atMs > than.atMs || (message.atMs === than.atMs && message.sequence > than.sequence)
  );
}
