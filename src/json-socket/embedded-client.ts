/**
 * Connects `flotilla/client` to an ordinary session of this broker, in memory and as the socket's
 * user. Permissions, key limits and quotas therefore apply as to any other client.
 */
import { type ClientContext, contextOf } from '../client/client-context.ts';
import { logLevel } from '../client/kafkajs-enums.ts';
import { nodePlatform } from '../client/node/node-platform.ts';
import type { ClientPlatform } from '../client/platform-interface.ts';
import { CLIENT_ID } from '../gateway/http/request-handling/request-quota.ts';
import { InProcessConnection } from '../gateway/in-process-connection.ts';
import type { StartPacer } from '../gateway/reading/start-pacer.ts';
import { Session } from '../gateway/ws/session.ts';
import { BrokerError } from '../model/errors.ts';
import { MemberFetcher } from './member-fetcher.ts';
import type { RoleHost } from './role.ts';

/** Each read may return a large batch, so the session runs one at a time. */
const PUSH_BYTES_MAX = 64 * 1024;
/** The socket has its own timeouts for a client that does not read or acknowledge. */
const STALL_MS_MAX = 86_400_000;
/** The socket counts the bytes that cross the network. */
const UNMETERED = { received() {}, sent() {}, tookToSend() {}, ended() {} };
/** A producer has its own timeout, and no lease. */
const WRITER = { isolatedMs: Infinity, isolated() {}, leased() {} };

export class EmbeddedClient {
  readonly context: ClientContext;
  private readonly host: RoleHost;
  private readonly starts: StartPacer;
  /** The session's end of the first connection. A member writes dead letters on a second one. */
  private far: InProcessConnection | undefined;
  private hasDisconnected = false;
  private isClosing = false;

  constructor(host: RoleHost, embedded: NonNullable<ClientPlatform['embedded']> = WRITER) {
    const { modules, call, guard } = host;
    this.host = host;
    this.starts = embedded === WRITER ? modules.writerLookups : modules.fanOut.starts;
    this.context = contextOf(
      { brokers: ['ws://embedded'], clientId: CLIENT_ID, logLevel: logLevel.NOTHING },
      {
        ...nodePlatform,
        clock: call.clock,
        canSleep: false,
        random: modules.simulated?.random ?? nodePlatform.random,
        atEndOfTurn: modules.simulated?.later ?? nodePlatform.atEndOfTurn,
        createSocket: async () => this.connect(),
        LeaderRoutes: undefined,
        BrokerSpread: undefined,
        embedded,
        onBug: guard.fail,
      },
    );
  }

  /** What the session has sent and the client has not taken yet. */
  get bufferedBytes(): number {
    return this.far?.bufferedBytes ?? 0;
  }

  /** Commits, leaves the group and flushes, within `graceMs`. */
  async close(graceMs: number): Promise<void> {
    this.isClosing = true;
    await this.context.lifecycle.close(graceMs);
  }

  private connect(): InProcessConnection {
    const { host } = this;
    const { modules, call, remote, guard } = host;
    if (this.hasDisconnected) {
      const error = new BrokerError('NETWORK_EXCEPTION', 'The session has ended; connect again.');
      if (!this.isClosing) host.close(error);
      throw error;
    }
    const options = { remote, ...modules.simulated };
    const [near, far] = [new InProcessConnection(options), new InProcessConnection(options)];
    near.join(far);
    far.join(near);
    this.far ??= far;
    const handle = near.handle.bind(near);
    near.handle = (handlers): void =>
      handle(
        guard.handlers({
          frame: (frame) => {
            handlers.frame(frame);
            host.update();
          },
          drained: () => handlers.drained?.(),
          closed: (reason) => {
            this.hasDisconnected = true;
            handlers.closed(reason);
          },
        }),
      );
    // The client has freed records if it sends credit.
    const send = near.send.bind(near);
    near.send = (chunks): boolean => {
      host.update();
      return send(chunks);
    };
    const { listener, pathPrefix } = call.listener;
    // The socket has logged in, and ends with its login. The last commit may come just after that.
    new Session(
      {
        ...modules,
        fanOut: new MemberFetcher(host, this.starts),
        meter: { ...modules.meter, ...UNMETERED },
        limits: { ...modules.limits, pushBytesMax: PUSH_BYTES_MAX, stallMsMax: STALL_MS_MAX },
        clientRoute: { listener, pathPrefix },
        principal: call.principal,
      },
      far,
    );
    return near;
  }
}
