/**
 * The producers behind the typed topics of one `Kafka` object. Topic objects with equal `producer`
 * options share one, so creating such an object for every send costs no connection.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import { withAwakeClock } from '../awake-clock.ts';
import type { ClientContext } from '../client-context.ts';
import type { TopicCache } from '../cluster/topic-cache.ts';
import { Lifecycle } from '../lifecycle.ts';
import { PRODUCER } from '../options/producer.ts';
import { optionalDuration } from '../parse-numbers.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { Backlog, type Budget, budgetOf } from '../producer/backlog.ts';
import { CallQueue } from '../producer/call-queue.ts';
import { createProducer } from '../producer/producer.ts';
import { producerSettings } from '../producer/producer-settings.ts';
import { retryOptions } from '../retry.ts';
import type { Producer, ProducerConfig } from '../types/producer.ts';
import { BacklogConnections } from './backlog-connections.ts';
import type { Tracer } from './tracer.ts';

/** More producers than this suggest a partitioner that is defined anew for each topic object. */
const USUAL_PRODUCERS_MAX = 50;
const DAY_MS = 86_400_000;
/** The oldest metadata that a new topic object takes over. The topic may have been recreated. */
const INHERITED_AGE_MS_MAX = 3000;

export class SharedProducers {
  private readonly client: ClientContext;
  private readonly tracer: Tracer | undefined;
  private readonly byOptions = new Map<string, SharedProducer>();
  private readonly partitioners = new WeakMap<object, number>();
  private partitionersCount = 0;

  constructor(client: ClientContext, tracer: Tracer | undefined) {
    this.client = client;
    this.tracer = tracer;
  }

  /** Throws if `config` is invalid. Returns a function that adds a user to its producer. */
  prepare(topic: string, config: ProducerConfig): () => SharedProducer {
    const { checker, retry } = this.client;
    checker.check(PRODUCER, config);
    const { createPartitioner: create } = config;
    const metadataMaxAge = optionalDuration(config, 'metadataMaxAge', undefined);
    if (create && !this.partitioners.has(create)) {
      this.partitioners.set(create, (this.partitionersCount += 1));
    }
    const settings = producerSettings(config, retry);
    const own = retryOptions(config.retry);
    const key = JSON.stringify([
      settings,
      own,
      metadataMaxAge,
      create && this.partitioners.get(create),
    ]);
    return () => {
      const { client, tracer, byOptions } = this;
      const closed = (): unknown => byOptions.delete(key);
      const shared = byOptions.get(key) ?? new SharedProducer(client, tracer, config, closed);
      if (byOptions.set(key, shared).size > USUAL_PRODUCERS_MAX) this.warn();
      shared.users += 1;
      shared.topics.requireRecent(topic, INHERITED_AGE_MS_MAX, client.topicsChanged.atMs);
      return shared;
    };
  }

  private warn(): void {
    this.client.checker.warnOnce(
      PRODUCER,
      'shared',
      () =>
        `Topic objects use more than ${USUAL_PRODUCERS_MAX} different producer options, each with its own connection; define the options and createPartitioner once, or close each object.`,
    );
  }
}

export class SharedProducer {
  readonly producer: Producer;
  readonly topics: TopicCache;
  /** The clock of the producer's timeouts. */
  readonly clock: Clock;
  /** How long a call waits for its codec and schema. */
  readonly encodeMsMax: number;
  /** How long a call waits for the connection. Undefined if the application limits the retries. */
  readonly connectMsMax: number | undefined;
  /** The calls that have not reached the producer, for each topic that has some. */
  readonly waiting = new Map<string, CallQueue>();
  /** The last failure to connect. Each attempt has its own object. */
  failure: { readonly error: unknown } | undefined;
  /** The topic objects that have sent and are not closed. */
  users = 0;
  isConnected = false;
  private readonly budget: Budget;
  private readonly platform: ClientPlatform;
  private readonly lifecycle: Lifecycle;
  private readonly closed: () => void;
  private connecting: Promise<void> | undefined;
  private holds = 0;
  private keepAlive: Timer | undefined;

  constructor(
    client: ClientContext,
    tracer: Tracer | undefined,
    config: ProducerConfig,
    closed: () => void,
  ) {
    const { platform } = client;
    this.platform = platform;
    this.lifecycle = new Lifecycle(platform.clock, 'The topic', client.lifecycle);
    this.closed = closed;
    const context = {
      ...client,
      platform: withAwakeClock(inBackground(platform)),
      lifecycle: this.lifecycle,
    };
    this.clock = context.platform.clock;
    let topics!: TopicCache;
    const producer = createProducer(context, config, (cluster) => {
      ({ topics } = cluster);
      return new BacklogConnections(cluster);
    });
    this.topics = topics;
    this.producer = tracer?.producer(producer) ?? producer;
    const settings = producerSettings(config, client.retry);
    const { deadlineMs } = settings;
    this.budget = budgetOf(this.clock, settings);
    const { retries } = retryOptions(client.retry, config.retry);
    this.encodeMsMax = deadlineMs;
    this.connectMsMax = retries === undefined && deadlineMs < Infinity ? deadlineMs : undefined;
  }

  queueOf(topic: string): CallQueue {
    const { waiting, budget } = this;
    const queue =
      waiting.get(topic) ?? new CallQueue(new Backlog(budget), () => waiting.delete(topic));
    waiting.set(topic, queue);
    return queue;
  }

  /** Concurrent calls share one attempt, which sets `isConnected` or `failure`. */
  connect(): Promise<void> {
    this.connecting ??= this.producer.connect().then(
      () => void (this.isConnected = true),
      (error: unknown) => {
        this.connecting = undefined;
        this.failure = { error };
      },
    );
    return this.connecting;
  }

  /** Keeps the process alive until `letGo` is called. The producer's own sockets and timers do not. */
  hold(): void {
    this.holds += 1;
    if (this.holds === 1 && this.platform.backgroundClock) this.stayAlive();
  }

  letGo(): void {
    this.holds -= 1;
    if (this.holds === 0) this.keepAlive?.cancel();
  }

  /** Disconnects after the last user. With `graceMs`, it drops the records that are still unsent. */
  async release(graceMs: number | undefined): Promise<void> {
    this.users -= 1;
    if (this.users > 0) return;
    this.closed();
    this.hold();
    await this.lifecycle.close(graceMs);
    this.letGo();
  }

  private stayAlive(): void {
    this.keepAlive = this.platform.clock.setTimer(DAY_MS, () => this.stayAlive());
  }
}

function inBackground(platform: ClientPlatform): ClientPlatform {
  const { backgroundClock: clock, createSocket } = platform;
  if (clock === undefined) return platform;
  return {
    ...platform,
    clock,
    createSocket: async (...options) => {
      const socket: Connection & { unref?(): unknown } = await createSocket(...options);
      socket.unref?.();
      return socket;
    },
  };
}
