/**
 * Simulated brokers whose gateways take tokens, with readers of three kinds: the client, JSON
 * sockets and Server-Sent Events. The simulator has no HTTP, so the last two run the broker's
 * reader on a connection whose first frame is the request.
 */
import type { Authorizer } from '../../src/broker/access-control/authorizer-types.ts';
import type { Kafka } from '../../src/client/kafka.ts';
import { installCodecs } from '../../src/client/node/load-compression-codecs.ts';
import { ClientCall } from '../../src/gateway/http/request-handling/client-call.ts';
import { parseReadOptions } from '../../src/gateway/http/topics/parse-request.ts';
import { TopicReader } from '../../src/gateway/http/topics/read-records.ts';
import { SendQueue } from '../../src/gateway/memory/send-queue.ts';
import type { ListenerContext } from '../../src/gateway/ws/client-session.ts';
import type { KeyCacheOptions } from '../../src/gateway/key-filters/key-cache.ts';
import { FanOut } from '../../src/gateway/reading/fan-out.ts';
import { Allowance } from '../../src/gateway/ws/limits.ts';
import type { SessionModules } from '../../src/gateway/ws/session.ts';
import { METADATA_LEVEL } from '../../src/metadata/metadata-feature-level.ts';
import { BrokerError, type ErrorName } from '../../src/model/errors.ts';
import type { Principal } from '../../src/model/principal.ts';
import type { Authentication } from '../../src/model/sasl-authentication-interfaces.ts';
import { installRecordCodecs } from '../../src/nodejs/compression-codecs.ts';
import type { Clock } from '../../src/platform/clock.ts';
import { ConnectionGuard } from '../../src/platform/connection-guard.ts';
import { SILENT_LOGGER } from '../../src/platform/logger.ts';
import type { Connection } from '../../src/platform/network.ts';
import { Condition, sleep } from '../../src/platform/timers.ts';
import { CompressionCodecs } from '../../src/client/codecs/compression-codecs.ts';
import { removeBackgroundCodecs } from '../../src/record/compression.ts';
import { grantsOf } from '../../src/security/token-grants.ts';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import { sessionModules } from '../unit/gateway/session-modules.ts';
import { GATEWAY_PORT, openGateway } from './resuming-reader.ts';
import { inWorld, pause, type World } from './sim-broker.ts';
import { clientIn } from './sim-clients.ts';
import type { TinyMemories } from './tiny-memory.ts';
import { gunzipSync, gzipSync } from 'node:zlib';

export const TOPIC = 'orders';
export const KINDS = ['client', 'json', 'sse'] as const;
const TEXT_PORT = 8090;

export interface Keys {
  readonly key?: string;
  readonly keyPrefix?: string;
}

export interface FeedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string;
}

export interface FeedOptions {
  readonly kind: (typeof KINDS)[number];
  readonly filter?: Keys;
  /** The keys of its next token. Undefined allows all. */
  grants?: readonly Keys[] | undefined;
  readonly user?: string;
  readonly tokenMs?: number;
  /** How long it takes for a record, or for a chunk of text. */
  readonly delayMs?: number;
}

export interface Feed extends FeedOptions {
  readonly records: FeedRecord[];
  readonly sockets: Set<Connection>;
  readonly warnings: string[];
  /** Where a JSON or SSE reader would resume. */
  position: string;
  error?: string;
  isClosed?: boolean;
}

interface WorldOptions {
  readonly seed?: number;
  readonly brokers?: number;
  readonly partitions?: number;
  readonly configs?: Record<string, string>;
  readonly settings?: Record<string, number | string>;
  readonly metadataLevel?: number;
  readonly keyCache?: KeyCacheOptions;
  readonly subscriptionsMax?: number;
  readonly memories?: TinyMemories | undefined;
}

export class FeedWorld implements World {
  readonly simulation: World['simulation'];
  readonly cluster: World['cluster'];
  readonly gateways = new Map<number, SessionModules>();
  /** The kinds of the requests that the gateways have received. */
  readonly requests: string[] = [];
  pushes = 0;
  /** While set, every permission check fails with it. */
  refusal: ErrorName | undefined;
  /** The user whom the ACLs allow nothing. */
  deniedUser: string | undefined;
  private readonly options: WorldOptions;
  private readonly errors: unknown[] = [];

  private constructor({ simulation, cluster }: World, options: WorldOptions) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.options = options;
  }

  static async run(options: WorldOptions, script: (world: FeedWorld) => Promise<void>) {
    await prepareForVirtualTime();
    const { seed = 1, brokers = 3, partitions = 2, configs = {} } = options;
    const settings = {
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'log.cleaner.backoff.ms': 500,
      'log.cleaner.dedupe.buffer.size': 24_000,
      'http.port': GATEWAY_PORT,
      ...options.settings,
    };
    const { metadataLevel = METADATA_LEVEL } = options;
    await inWorld(
      { brokers, seed, settings, metadataLevel, virtualMsMax: 3_600_000 },
      async (parts) => {
        const world = new FeedWorld(parts, options);
        for (const id of world.cluster.ids) await world.openGateway(id);
        const topic = { name: TOPIC, partitionCount: partitions, configs };
        await world.cluster
          .broker(1)
          .createTopic({ ...topic, replicationFactor: Math.min(brokers, 3) });
        await world.pause(1000);
        await script(world);
        if (world.errors.length > 0) throw new AggregateError(world.errors, 'A gateway failed.');
      },
    );
  }

  pause(ms: number): Promise<void> {
    return pause(this.simulation, ms);
  }

  async start(id: number): Promise<void> {
    await this.cluster.startBroker(id);
    await this.openGateway(id);
  }

  kafka(feed: Partial<Feed> = {}, host = 'client'): Kafka {
    return clientIn(this, {
      host,
      isBrowser: true,
      ...(feed.sockets && { sockets: feed.sockets }),
      config: {
        getToken: () =>
          Buffer.from(
            JSON.stringify({ user: feed.user, grants: feed.grants, tokenMs: feed.tokenMs }),
          ).toString('hex'),
        retry: { retries: Infinity, maxRetryTime: 1000 },
        logLevel: 2,
        logCreator:
          () =>
          ({ log }) =>
            void feed.warnings?.push(JSON.stringify(log)),
      },
    });
  }

  /** Reads the topic from its beginning, and reconnects until it meets an error that is final. */
  follow(options: FeedOptions): Feed {
    const feed: Feed = {
      ...options,
      records: [],
      sockets: new Set(),
      warnings: [],
      position: 'beginning',
    };
    const reading = feed.kind === 'client' ? this.readWithClient(feed) : this.readText(feed);
    reading.catch((error: Error & { type?: string }) => (feed.error = error.type ?? error.message));
    return feed;
  }

  cut({ sockets }: Feed): void {
    for (const socket of sockets) socket.close('cut');
    sockets.clear();
  }

  private async readWithClient(feed: Feed): Promise<void> {
    for await (const { partition, offset, key, value } of this.kafka(feed).read(
      TOPIC,
      feed.filter,
    )) {
      feed.records.push({
        partition,
        offset: Number(offset),
        key: key && String(key),
        value: String(value),
      });
      if (feed.delayMs) await this.pause(feed.delayMs);
    }
  }

  private async readText(feed: Feed): Promise<void> {
    const random = this.simulation.random('feeds/brokers');
    const network = this.simulation.network.node('client');
    for (; feed.error === undefined && !feed.isClosed; await this.pause(200)) {
      const host = hostOf(random.integer(1, this.cluster.ids.length));
      const socket = await network.connect({ host, port: TEXT_PORT }).catch(() => undefined);
      if (socket === undefined) continue;
      feed.sockets.add(socket);
      await new Promise((closed) => {
        socket.handle({
          frame: (bytes) => receiveText(feed, Buffer.from(bytes).toString()),
          closed,
        });
        socket.send([Buffer.from(JSON.stringify({ ...feed, records: [] }))]);
      });
    }
  }

  private async openGateway(id: number): Promise<void> {
    const { simulation, cluster, options } = this;
    const [host, broker] = [hostOf(id), cluster.broker(id)];
    const clock = withTurns(simulation.clock(host));
    const logger = {
      ...SILENT_LOGGER,
      error: (_: string, why: unknown) => void this.errors.push(why),
    };
    const usual = sessionModules(broker, clock, logger);
    const modules: SessionModules = {
      ...usual,
      metadataCaughtUp: () => broker.own.metadataCaughtUp(),
      fanOut: new FanOut(
        broker,
        clock,
        options.keyCache,
        options.memories?.open(simulation, host, clock).responses,
      ),
      allowance: new Allowance(options.subscriptionsMax ?? 100_000),
      authentication: acceptTokens(clock),
      authorizer: refuseWhileSet(this),
      meter: {
        ...usual.meter,
        requested: (kind) => void this.requests.push(kind),
        pushed: () => void (this.pushes += 1),
      },
    };
    this.gateways.set(id, modules);
    const network = simulation.network.node(host);
    await openGateway(network, modules);
    await network.listen({ host, port: TEXT_PORT }, (socket) => serveText(modules, socket));
  }
}

/** Neither modules nor threads can be waited for in virtual time. */
async function prepareForVirtualTime(): Promise<void> {
  await import('../../src/client/consumer/lazy-features.ts');
  await import('../../src/client/login/authenticator.ts');
  installCodecs();
  installRecordCodecs();
  removeBackgroundCodecs();
  CompressionCodecs[1] = () => ({
    compress: async ({ buffer }) => gzipSync(buffer),
    decompress: async (buffer) => gunzipSync(buffer),
  });
}

/** Makes the gateway pace its work, as it does on a real clock. */
function withTurns(clock: Clock): Clock {
  return {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    setTimer: (delayMs, fire) => clock.setTimer(delayMs, fire),
    nextTurn: () => sleep(clock, 1),
  };
}

function refuseWhileSet(world: FeedWorld): Authorizer {
  return {
    get version() {
      return world.refusal;
    },
    allows: ({ name }) => world.refusal === undefined && name !== world.deniedUser,
    check: ({ name }) => {
      if (name === world.deniedUser) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
      if (world.refusal) throw new BrokerError(world.refusal);
    },
  };
}

function principalOf({ user = 'shop', grants, tokenMs }: FeedOptions, clock: Clock): Principal {
  return {
    ...({
      name: user,
      shownBy: 'token',
      host: 'client',
      door: 'http',
      listener: 'HTTP',
    } as const),
    ...(grants && {
      grants: grants.map((keys) => ({ operations: ['read'], topic: TOPIC, ...keys })),
    }),
    ...(tokenMs && { expiresAtMs: clock.now() + tokenMs }),
  };
}

/** Its `email`, or else its `sub`, names the user. `tokenMs` is the lifetime of each login. */
export function unsignedToken(claims: object): string {
  return `e30.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.`;
}

function acceptTokens(clock: Clock): Authentication {
  const verify = (message: string): Principal => {
    const [, payload, hex] = /Bearer (?:e30\.([\w-]+)|(\w+))/.exec(message) ?? [];
    if (hex)
      return principalOf(JSON.parse(Buffer.from(hex, 'hex').toString()) as FeedOptions, clock);
    const claims = JSON.parse(Buffer.from(payload ?? 'e30', 'base64url').toString()) as {
      sub?: string;
      email?: string;
    };
    const user = claims.email ?? claims.sub;
    if (!user) throw new BrokerError('SASL_AUTHENTICATION_FAILED');
    const grants = grantsOf(claims);
    return {
      ...principalOf({ ...claims, kind: 'client', user }, clock),
      ...(grants && { grants }),
    };
  };
  const answer = async (message: Uint8Array) => ({
    reply: new Uint8Array(),
    principal: verify(Buffer.from(message).toString()),
  });
  return { mechanisms: () => ['OAUTHBEARER'], begin: () => ({ answer }) };
}

function serveText(modules: SessionModules, socket: Connection): void {
  const { clock, logger } = modules;
  const guard = new ConnectionGuard(logger, 'client', () => socket.close('failed'));
  let call: ClientCall | undefined;
  const flow = new Condition(clock);
  const outbox = new SendQueue(socket, { clock, memory: modules.fanOut.memory }, modules.limits, {
    giveUp: (reason) => socket.close(reason),
    flowed: () => flow.notifyAll(),
  });
  const serve = async (feed: Feed): Promise<void> => {
    const context = { listener: {} as ListenerContext, guard };
    call = new ClientCall(
      { ...modules, waitForQuota: async () => undefined },
      context,
      principalOf(feed, clock),
    );
    call.endWithLogin();
    const query = new URLSearchParams({ ...feed.filter, since: feed.position });
    const reader = new TopicReader(
      call,
      TOPIC,
      parseReadOptions(query, undefined, clock.now()),
      modules,
      {
        format: feed.kind === 'sse' ? 'events' : 'positions',
        isResumed: true,
        send: async (text, authorize) => {
          if (feed.delayMs) await sleep(clock, feed.delayMs).then(authorize);
          await call!.sendTo(outbox, text, authorize);
          await flow.wait({ until: () => outbox.isEmpty, signal: call!.signal });
        },
      },
    );
    try {
      await reader.open();
      await reader.run();
    } catch (error) {
      const { errorName = String(error), retriable } = error as Partial<BrokerError>;
      const isFinal = !retriable && errorName !== 'SASL_AUTHENTICATION_FAILED';
      if (isFinal) outbox.send([Buffer.from(JSON.stringify({ error: errorName }))]);
    } finally {
      reader.close();
      call.finish();
      outbox.close(() => socket.close('ended'));
    }
  };
  socket.handle({
    frame: (bytes) => void serve(JSON.parse(Buffer.from(bytes).toString()) as Feed),
    written: () => {
      outbox.written();
      flow.notifyAll();
    },
    closed: () => {
      outbox.stop();
      call?.finish();
    },
  });
}

function receiveText(feed: Feed, text: string): void {
  for (const line of text.split('\n')) {
    if (line.startsWith('id: ')) feed.position = line.slice(4);
    if (!line.includes('{')) continue;
    const { position, error, partition, offset, key, value } = JSON.parse(
      line.slice(line.indexOf('{')),
    ) as FeedRecord & Partial<Feed>;
    if (position) feed.position = position;
    if (error) feed.error = error;
    if (value) feed.records.push({ partition, offset, key, value });
  }
}
