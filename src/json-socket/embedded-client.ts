/**
 * Connects `flotilla/client` to an ordinary session of this broker, in memory and as the socket's
 * user. Permissions, key limits and quotas therefore apply as to any other client.
 */
import { type ClientContext, contextOf } from '../client/client-context.ts';
import { logLevel } from '../client/kafkajs-enums.ts';
import { nodePlatform } from '../client/node/node-platform.ts';
import type { ClientCall } from '../gateway/http/request-handling/client-call.ts';
import { CLIENT_ID } from '../gateway/http/request-handling/request-quota.ts';
import { InProcessConnection } from '../gateway/in-process-connection.ts';
import type { JsonSocketModules } from '../gateway/ws/json-upgrade.ts';
import { Session } from '../gateway/ws/session.ts';
import { BrokerError } from '../model/errors.ts';
import type { ConnectionGuard } from '../platform/connection-guard.ts';
import type { Address, ConnectionHandlers } from '../platform/network.ts';

export interface EmbeddedClientOptions {
  readonly modules: JsonSocketModules;
  readonly call: ClientCall;
  readonly remote: Address;
  readonly guard: ConnectionGuard;
  /** Called after the client has taken a frame, which may have had records. */
  readonly received: () => void;
  /** While this is true, subscriptions push no records. Call `resume` when that changes. */
  readonly isFull: () => boolean;
  /** Called if the broker cannot reach a leader or the coordinator. The client keeps retrying. */
  readonly isolated: (error: BrokerError) => void;
  /** Called if the client needs its connection after that has closed. It is never opened again. */
  readonly lost: (error: BrokerError) => void;
}

/** Each read may return a large batch, so the session runs one at a time. */
const PUSH_BYTES_MAX = 64 * 1024;
/** The socket has its own timeouts for a client that does not read or acknowledge. */
const STALL_MS_MAX = 86_400_000;
const ISOLATED_MS = 30_000;
const ISOLATED = new BrokerError(
  'LEADER_NOT_AVAILABLE',
  `This broker has not reached a leader or the group's coordinator for ${ISOLATED_MS / 1000} seconds; connect again, to another broker if there is one.`,
);

export class EmbeddedClient {
  readonly context: ClientContext;
  private readonly options: EmbeddedClientOptions;
  private session: Session | undefined;
  private isClosing = false;

  constructor(options: EmbeddedClientOptions) {
    const { modules, call, guard, isolated } = options;
    this.options = options;
    this.context = contextOf(
      { brokers: ['ws://embedded'], clientId: CLIENT_ID, logLevel: logLevel.NOTHING },
      {
        ...nodePlatform,
        clock: call.clock,
        random: modules.simulated?.random ?? nodePlatform.random,
        atEndOfTurn: modules.simulated?.later ?? nodePlatform.atEndOfTurn,
        createSocket: async () => this.connect(),
        LeaderRoutes: undefined,
        embedded: { isolatedMs: ISOLATED_MS, isolated: () => isolated(ISOLATED) },
        onBug: guard.fail,
      },
    );
  }

  resume(): void {
    this.session?.written();
  }

  /** Commits, leaves the group and flushes, within `graceMs`. */
  async close(graceMs: number): Promise<void> {
    this.isClosing = true;
    await this.context.lifecycle.close(graceMs);
  }

  private connect(): InProcessConnection {
    const { modules, call, remote, guard, received, isFull, lost } = this.options;
    if (this.session) {
      const error = new BrokerError('NETWORK_EXCEPTION', 'The session has ended; connect again.');
      if (!this.isClosing) lost(error);
      throw error;
    }
    const ends = { remote, ...modules.simulated };
    const [near, far] = [new InProcessConnection(ends), new InProcessConnection(ends)];
    near.join(far);
    far.join(near);
    const handle = near.handle.bind(near);
    near.handle = (handlers: ConnectionHandlers): void =>
      handle(
        guard.handlers({
          frame: (frame) => {
            handlers.frame(frame);
            received();
            this.resume();
          },
          drained: () => handlers.drained?.(),
          closed: (reason) => handlers.closed(reason),
        }),
      );
    const { listener, pathPrefix } = call.listener;
    // The socket has logged in, and ends with its login. The last commit may come just after that.
    this.session = new Session(
      {
        ...modules,
        limits: { ...modules.limits, pushBytesMax: PUSH_BYTES_MAX, stallMsMax: STALL_MS_MAX },
        clientRoute: { listener, pathPrefix },
        principal: call.principal,
      },
      Object.defineProperty(far, 'isBackedUp', { get: isFull }),
    );
    return near;
  }
}
