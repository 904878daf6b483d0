/**
 * Tracks the requests that this broker has forwarded. Each is pending until it gets a response,
 * times out or loses its connection.
 */
import type { QueueLength } from '../../base/queue-length.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { PeerRequest, PeerResponse } from '../wire/peer-item.ts';

/** A forwarded write. */
interface Write {
  readonly partition: string;
  readonly bytes: number;
}

/**
 * The unanswered bytes at which further writes wait on this broker. This bounds what a leader has to
 * hold for it, because a peer link cannot stop reading as a client's connection does.
 */
const WRITE_BYTES_MAX = 128 * 1024 * 1024;

interface Forwarded {
  readonly write: Write | undefined;
  readonly to: NodeId;
  readonly timer: Timer;
  readonly resolve: (response: PeerResponse) => void;
  readonly reject: (error: BrokerError) => void;
}

export class ForwardedRequests {
  private readonly pending = new Map<number, Forwarded>();
  private readonly clock: Clock;
  private readonly pendingMax: number;
  private nextId = 1;
  private writeBytes = 0;
  /** The number of unanswered writes, by partition. */
  private readonly writeCounts = new Map<string, number>();

  constructor(clock: Clock, pendingMax: number) {
    this.clock = clock;
    this.pendingMax = pendingMax;
  }

  get queueLength(): QueueLength {
    return {
      name: 'forwarded requests',
      length: this.pending.size,
      lengthMax: this.pendingMax,
    };
  }

  /**
   * Writes leave room for other requests, such as heartbeats. Partitions with unanswered writes
   * leave room for the other partitions.
   */
  hasRoomForWrite(partition: string): boolean {
    const { size } = this.pending;
    if (!this.writeCounts.has(partition)) return size < (this.pendingMax * 3) / 4;
    return size < this.pendingMax / 2 && this.writeBytes < WRITE_BYTES_MAX;
  }

  /**
   * Sends a request to broker `to` through the `send` callback, and resolves with the response. If
   * `send` returns false, the request never left this broker, and the call rejects with
   * LEADER_NOT_AVAILABLE.
   */
  forward(
    to: NodeId,
    request: Omit<PeerRequest, 'kind' | 'id'>,
    timeoutMs: number,
    send: (request: PeerRequest) => boolean,
  ): Promise<PeerResponse> {
    if (this.pending.size >= this.pendingMax) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        `${this.pendingMax} forwarded requests are already waiting for an answer; try again later.`,
      );
    }
    const id = this.nextId;
    this.nextId = this.nextId === 0xffff_ffff ? 1 : this.nextId + 1;
    const write = request.writesTo && {
      partition: showTopicPartition(request.writesTo),
      bytes: request.payloads[0]?.length ?? 0,
    };
    if (write) this.count(write, 1);
    const answer = this.answerOf(id, to, timeoutMs, write);
    if (!send({ kind: 'request', id, ...request })) {
      const sentence = `Broker ${to} cannot be reached.`;
      this.take(id)?.reject(new BrokerError('LEADER_NOT_AVAILABLE', sentence));
    }
    return answer;
  }

  /**
   * Returns a promise for the response to request `id`. This code is kept out of `forward`, because
   * closures created there would keep the request and its batch in memory until the response
   * arrives.
   */
  private answerOf(
    id: number,
    to: NodeId,
    timeoutMs: number,
    write: Write | undefined,
  ): Promise<PeerResponse> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.setTimer(timeoutMs, () => {
        this.take(id)?.reject(
          new BrokerError(
            'REQUEST_TIMED_OUT',
            `Broker ${to} did not answer in time; the outcome is unknown.`,
          ),
        );
      });
      this.pending.set(id, { to, write, timer, resolve, reject });
    });
  }

  answered(response: PeerResponse): void {
    this.take(response.id)?.resolve(response);
  }

  /**
   * Fails all pending requests to a peer whose connection has closed. The peer may or may not have
   * executed them.
   */
  disconnected(peer: NodeId): void {
    for (const [id, forwarded] of this.pending) {
      if (forwarded.to !== peer) continue;
      this.take(id)?.reject(
        new BrokerError(
          'NETWORK_EXCEPTION',
          `The connection to broker ${peer} closed before it answered; the outcome is unknown.`,
        ),
      );
    }
  }

  private take(id: number): Forwarded | undefined {
    const forwarded = this.pending.get(id);
    forwarded?.timer.cancel();
    this.pending.delete(id);
    if (forwarded?.write) this.count(forwarded.write, -1);
    return forwarded;
  }

  private count({ partition, bytes }: Write, change: 1 | -1): void {
    this.writeBytes += change * bytes;
    const count = (this.writeCounts.get(partition) ?? 0) + change;
    if (count === 0) this.writeCounts.delete(partition);
    else this.writeCounts.set(partition, count);
  }
}
