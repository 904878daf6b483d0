/** Pings WebSocket clients, and terminates the connections that show no sign of life. */
import type { WebSocket } from 'ws';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import type { ClientSession } from './client-session.ts';
import { SLICE_PUSHES } from '../../platform/delivery-queue.ts';
import type { WsConnection } from '../../websocket/ws-connection.ts';

export interface PingLimits {
  readonly pingMs: number;
  readonly unansweredPingsMax: number;
  /** How many pings a client may send in one interval. */
  readonly pingsPerIntervalMax: number;
}

export interface PingedClient {
  readonly session: ClientSession;
  readonly socket: WebSocket;
  readonly connection: WsConnection;
  readonly guard: ConnectionGuard;
}

interface PingState {
  unansweredPings: number;
  pingsReceived: number;
  /** The connection's counters at the last ping. */
  before: Counters;
  /** A pong proves that the client has read everything that was sent before its ping. */
  readBytes: number;
  /** What the client may have to read before it sees the first unanswered ping. */
  unreadBytes: number;
}

type Counters = Pick<WsConnection, 'writes' | 'receivedBytes' | 'bufferedBytes'>;

/** The read rate assumed for the slowest links, in bytes per millisecond. */
const READ_RATE_MIN = 8;
/** The longest extension of the timeout for a client that is still reading earlier data. */
const READ_MS_MAX = 300_000;

export class PingMonitor {
  private readonly clock: Clock;
  private readonly limits: PingLimits;
  private readonly clients = new Map<PingedClient, PingState>();
  private timer: Timer;

  constructor(clock: Clock, limits: PingLimits) {
    this.clock = clock;
    this.limits = limits;
    this.timer = this.schedule();
  }

  /** Watches the client until its socket closes. */
  add(client: PingedClient): void {
    const { socket, connection } = client;
    const state: PingState = {
      unansweredPings: 0,
      pingsReceived: 0,
      before: countersOf(connection),
      readBytes: connection.givenBytes,
      unreadBytes: 0,
    };
    this.clients.set(client, state);
    socket.on('pong', (data) => {
      state.unansweredPings = 0;
      state.readBytes = Number(data) || state.readBytes;
    });
    socket.on('ping', () => {
      state.pingsReceived += 1;
      if (state.pingsReceived > this.limits.pingsPerIntervalMax) {
        connection.close('too many pings', CLOSE.policy);
      }
    });
    socket.once('close', () => this.clients.delete(client));
  }

  stop(): void {
    this.timer.cancel();
  }

  private schedule(): Timer {
    return this.clock.setTimer(this.limits.pingMs, () =>
      this.pingFrom([...this.clients.keys()], 0),
    );
  }

  /**
   * Pings a limited number of clients per turn of the event loop, because pinging thousands at once
   * would hold up Raft and the producers.
   */
  private pingFrom(clients: readonly PingedClient[], first: number): void {
    const next = first + SLICE_PUSHES;
    for (const client of clients.slice(first, next)) {
      const state = this.clients.get(client);
      if (state) client.guard.run(() => this.ping(client, state));
    }
    this.timer =
      next < clients.length
        ? this.clock.setTimer(0, () => this.pingFrom(clients, next))
        : this.schedule();
  }

  private ping({ session, socket, connection }: PingedClient, state: PingState): void {
    const { pingMs, unansweredPingsMax } = this.limits;
    const [before, now] = [state.before, countersOf(connection)];
    state.before = now;
    state.pingsReceived = 0;
    // The kernel accepts writes to a dead connection until its buffer is full. So a write is a sign
    // of life only if it had to wait for room.
    const hasRead = before.bufferedBytes > 0 && now.writes > before.writes;
    const hasSent = now.receivedBytes > before.receivedBytes;
    // The broker sees no pongs while it has paused reading. If such a client stops reading, its
    // send queue ends the connection.
    if (hasRead || hasSent || connection.isPaused || session.hasOwnDeadline) {
      state.unansweredPings = 0;
    }
    if (state.unansweredPings === 0) state.unreadBytes = connection.givenBytes - state.readBytes;
    const readingMs = Math.min(state.unreadBytes / READ_RATE_MIN, READ_MS_MAX);
    if (state.unansweredPings >= unansweredPingsMax + Math.floor(readingMs / pingMs)) {
      return connection.giveUp();
    }
    state.unansweredPings += 1;
    if (socket.readyState === socket.OPEN) socket.ping(String(connection.givenBytes));
  }
}

function countersOf({ writes, receivedBytes, bufferedBytes }: WsConnection): Counters {
  return { writes, receivedBytes, bufferedBytes };
}
