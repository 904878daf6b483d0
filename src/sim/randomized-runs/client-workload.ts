/**
 * Applications that use the production client (src/client) over the brokers' real WebSocket
 * sessions: idempotent producers, and consumer group members that join, leave and die.
 */
import { LeaderRoutes } from '../../client/cluster/leader-routes.ts';
import { KafkaJSError } from '../../client/errors.ts';
import { Kafka } from '../../client/kafka.ts';
import type { Bytes } from '../../client/types/bytes.ts';
import type { RecordMetadata } from '../../client/types/producer.ts';
import type { Connection } from '../../platform/network.ts';
import { GuaranteeViolation } from '../checkers/checker-base-class.ts';
import { hostOf } from '../sim-cluster.ts';
import { WEB_SOCKET_PORT } from '../simulated-client-listeners.ts';
import { producerValue } from './unique-record-values.ts';
import { noteBroken, pause, within, type SwarmWorld } from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';

const GROUP = 'crowd';
/** The maximum number of sends that a producer has in flight. */
const UNANSWERED_MAX = 10;
const DELIVERY_MS = [2000, 60_000] as const;
/**
 * How long to wait for a producer's last sends at the end of the run. The cluster is healthy by
 * then, but a client might still be in a reconnect backoff of up to 20 s.
 */
const LAST_ANSWERS_MS_MAX = 25_000;
const SESSION_MS = 2000;
const CUT_CHANCE = 0.02;
const CONNECTS_MAX = 500;

/** One application on a machine of its own. */
export class ClientWorkload {
  readonly kafka: Kafka;
  private readonly world: SwarmWorld;
  private readonly host: string;
  private readonly sockets = new Set<Connection>();

  constructor(world: SwarmWorld, host: string) {
    const { simulation, fleet } = world;
    this.world = world;
    this.host = host;
    const network = simulation.network.node(host);
    const brokers = fleet.ids.map((id) => `ws://${hostOf(id)}:${WEB_SOCKET_PORT}`);
    this.kafka = new Kafka(
      { brokers, logLevel: 0 },
      {
        clock: simulation.clock(host),
        random: simulation.random(host),
        createSocket: async (url) => {
          const [, name = ''] = /^ws:\/\/([^:]+):/.exec(url) ?? [];
          const socket = await network.connect({ host: name, port: WEB_SOCKET_PORT });
          this.sockets.add(socket);
          return socket;
        },
        LeaderRoutes,
        atEndOfTurn: (work) => simulation.clock(host).setTimer(0, work),
        logCreator: () => () => undefined,
        toBytes: (bytes) => bytes as Bytes,
      },
    );
  }

  /** Cuts all connections, as a proxy may do at any time. */
  cutConnections(): void {
    for (const socket of this.sockets) socket.close('cut');
    this.sockets.clear();
  }

  /** Stops the client at once, as a crash does. */
  die(): void {
    this.world.simulation.killNode(this.host, 'process');
  }
}

export async function produceForEver(world: SwarmWorld, number: number): Promise<void> {
  const name = `producer-${number}`;
  const random = world.simulation.random(`swarm/${name}`);
  const application = new ClientWorkload(world, name);
  const producer = application.kafka.producer({
    allowAutoTopicCreation: false,
    batchBytes: random.integer(300, 3000),
    deliveryTimeoutMs: DELIVERY_MS[random.integer(0, 1)]!,
  });
  await untilConnected(world, () => producer.connect());
  const unanswered = new Set<Promise<void>>();
  for (let n = 0; !world.isOver; n += 1) {
    const partition = random.integer(0, world.plan.partitions - 1);
    const value = producerValue(number, n, random);
    const history = world.histories[partition]!;
    const endWhenSent = history.acknowledgedEnd;
    history.sending([value]);
    const sent: Promise<void> = producer
      .send({ topic: TOPIC, messages: [{ value, partition }] })
      .then((receipts) => acknowledged(history, { value, endWhenSent, receipts }), checkClientError)
      .catch((error: unknown) => noteBroken(world, error))
      .finally(() => unanswered.delete(sent));
    unanswered.add(sent);
    if (unanswered.size >= UNANSWERED_MAX) await Promise.race(unanswered);
    if (!world.isRepairing && random.chance(CUT_CHANCE)) application.cutConnections();
    await pause(world, world.pace * random.integer(1, 40));
  }
  await within(world, Promise.all(unanswered), LAST_ANSWERS_MS_MAX);
  if (unanswered.size > 0) {
    throw new GuaranteeViolation(`${name} has ${unanswered.size} sends that were never answered`);
  }
  await producer.disconnect();
}

export function acknowledged(
  history: SwarmWorld['histories'][number],
  {
    value,
    endWhenSent,
    receipts,
  }: {
    value: string;
    endWhenSent: number;
    receipts: readonly RecordMetadata[];
  },
): void {
  const { baseOffset } = receipts[0]!;
  // The offset may be missing for a retry of an old batch: the broker still knows that the batch
  // was written, but no longer knows its offset.
  if (baseOffset === undefined) history.acknowledgedSomewhere(value);
  else history.acknowledged(Number(baseOffset), [value], endWhenSent);
}

/**
 * Rethrows unexpected client errors. A client may give up or report an unknown outcome, but must
 * never report a non-retriable error for valid usage.
 */
function checkClientError(error: unknown): void {
  const isExpected =
    error instanceof KafkaJSError &&
    (error.retriable ||
      error.name === 'FlotillaOutcomeUnknown' ||
      error.name === 'KafkaJSNumberOfRetriesExceeded');
  if (!isExpected) throw error;
}

/**
 * Keeps one consumer running on a simulated host. After a random time the consumer leaves or
 * crashes, and a new one starts.
 */
export async function consumeForEver(world: SwarmWorld, number: number): Promise<void> {
  const random = world.simulation.random(`swarm/consumer-${number}`);
  while (!world.isOver) {
    const application = new ClientWorkload(world, `consumer-${number}`);
    const stopped = await consume(world, application);
    const untilMs = world.simulation.now + world.pace * random.integer(2000, 15_000);
    while (!world.isOver && world.simulation.now < untilMs) {
      await pause(world, 200);
      if (!world.isRepairing && random.chance(CUT_CHANCE)) application.cutConnections();
    }
    if (random.chance(0.7)) await within(world, stopped(), 3 * SESSION_MS);
    application.die();
    await pause(world, world.pace * random.integer(0, 1000));
  }
}

/** Starts a consumer, and returns a function that makes it leave. */
async function consume(world: SwarmWorld, { kafka }: ClientWorkload): Promise<() => Promise<void>> {
  const consumer = kafka.consumer({
    groupId: GROUP,
    // Use the classic protocol so that saved seeds still reproduce their runs. groups/consumer-group-workload.ts
    // covers the new protocol.
    groupProtocol: 'classic',
    sessionTimeout: SESSION_MS,
    rebalanceTimeout: 2 * SESSION_MS,
    heartbeatInterval: 300,
    retry: { initialRetryTime: 50, maxRetryTime: 1000 },
  });
  consumer.on('consumer.crash', ({ payload: { error, restart } }) => {
    if (restart) return;
    noteBroken(world, new GuaranteeViolation(`a consumer crashed for good: ${error.stack}`));
  });
  // Retry `subscribe` as well as `connect`, because it can fail while no broker has the topic
  // metadata yet.
  await untilConnected(world, async () => {
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  });
  const decoder = new TextDecoder();
  consumer
    .run({
      autoCommitInterval: 200,
      eachMessage: async ({ partition, message }) => {
        const offset = Number(message.offset);
        const value = decoder.decode(message.value ?? undefined);
        try {
          world.histories[partition]!.delivered({ offset, value });
        } catch (error) {
          noteBroken(world, error);
        }
      },
    })
    .catch((error: unknown) => noteBroken(world, error));
  return () => consumer.disconnect();
}

/** Runs a final consumer that reads all records that the earlier group members left unread. */
export async function catchUp(world: SwarmWorld, msMax: number): Promise<void> {
  const { histories, simulation, checks } = world;
  const application = new ClientWorkload(world, 'last-consumer');
  const stop = await consume(world, application);
  const startedMs = simulation.now;
  for (;;) {
    const behind = histories.find((one) => one.deliveredEnd < one.acknowledgedEnd);
    const problem =
      behind &&
      `the group has had ${behind.name} up to ${behind.deliveredEnd} of ${behind.acknowledgedEnd}`;
    checks.liveness.waited('caught up', simulation.now - startedMs, { ms: msMax, problem });
    if (problem === undefined) break;
    await pause(world, 100);
  }
  await within(world, stop(), 3 * SESSION_MS);
  application.die();
}

async function untilConnected(world: SwarmWorld, connect: () => Promise<void>): Promise<void> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      await connect();
      return;
    } catch (error) {
      if (attempt === CONNECTS_MAX) throw error;
      checkClientError(error);
      await pause(world, 100);
    }
  }
}
