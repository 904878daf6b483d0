/** Helpers for testing the transactional client against simulated brokers. */
import type { BrokerApi, ProduceRequest } from '../../src/api/broker-api.ts';
import type { Kafka } from '../../src/client/kafka.ts';
import type { Producer, ProducerConfig } from '../../src/client/types.ts';
import type { GroupRequest } from '../../src/api/group/requests.ts';
import { BrokerError } from '../../src/model/errors.ts';
import type { TransactionRequest } from '../../src/api/transaction/requests.ts';
import { clientIn, openGatewayOf } from './sim-clients.ts';
import { inWorld, leaderOf, pause, type World } from './sim-broker.ts';

export const IN = { topic: 'in', partition: 0 };
export const OUT = { topic: 'out', partition: 0 };

/**
 * Intercepts requests between the gateways and the brokers. `pass` lets the broker execute the
 * request.
 */
export type Interceptor = (
  request: InterceptedRequest,
  pass: () => Promise<unknown>,
) => Promise<unknown>;
type InterceptedRequest =
  | TransactionRequest
  | GroupRequest
  | ({ readonly kind: 'produce' } & ProduceRequest);

export interface TransactionWorld extends World {
  readonly kafka: Kafka;
  interceptor: Interceptor | undefined;
}

type Options = Partial<Parameters<typeof inWorld>[0]> & { readonly partitionCount?: number };

/** Three brokers with gateways, and the topics `in` and `out`. */
export function withTopics(
  script: (world: TransactionWorld) => Promise<void>,
  options: Options = {},
): Promise<void> {
  const { partitionCount = 1 } = options;
  const settings = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    ...options.settings,
  };
  return inWorld({ brokers: 3, virtualMsMax: 600_000, ...options, settings }, async (plain) => {
    const world: TransactionWorld = { ...plain, kafka: clientIn(plain), interceptor: undefined };
    const { cluster } = world;
    for (const { topic: name } of [IN, OUT]) {
      await cluster
        .broker(1)
        .createTopic({ name, partitionCount, replicationFactor: cluster.ids.length });
    }
    for (const id of cluster.ids) await openInterceptedGateway(world, id);
    await script(world);
  });
}

export async function producerOf(kafka: Kafka, config: ProducerConfig = {}): Promise<Producer> {
  const producer = kafka.producer({ transactionalId: 'pay', ...config });
  await producer.connect();
  return producer;
}

export function to({ topic, partition }: typeof IN, ...values: readonly string[]) {
  return { topic, messages: values.map((value) => ({ value, partition })) };
}

/** Builds the argument for `sendOffsets`. */
export function offsetOf(consumerGroupId: string, { topic, partition }: typeof IN, next: number) {
  return {
    consumerGroupId,
    topics: [{ topic, partitions: [{ partition, offset: String(next) }] }],
  };
}

export function anyBroker({ cluster }: World): BrokerApi {
  return cluster.broker(cluster.ids.find((id) => cluster.isRunning(id))!);
}

/**
 * Polls until the condition is true. There is no timeout other than the simulation's time limit.
 */
export async function until(world: World, isTrue: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isTrue())) await pause(world.simulation, 20);
}

/** Kills the broker that leads partition 0 of a topic. Resolves with its id. */
export async function killLeader(world: World, topic: string): Promise<number> {
  let leader: number | undefined;
  await until(world, async () => {
    leader = await leaderOf(anyBroker(world), topic).catch(() => undefined);
    return leader !== undefined && world.cluster.isRunning(leader);
  });
  world.cluster.kill(leader!, 'power');
  return leader!;
}

export async function restart(world: TransactionWorld, id: number): Promise<void> {
  await world.cluster.startBroker(id);
  await openInterceptedGateway(world, id);
}

/** The error that a gateway returns when its connection to another broker breaks. */
export function lostAnswer(): BrokerError {
  return new BrokerError('NETWORK_EXCEPTION');
}

function openInterceptedGateway(world: TransactionWorld, id: number): Promise<void> {
  const broker = world.cluster.broker(id);
  const through = <T>(request: InterceptedRequest, pass: () => Promise<T>): Promise<T> =>
    (world.interceptor?.(request, pass) as Promise<T> | undefined) ?? pass();
  const intercepted: Pick<BrokerApi, 'produce' | 'group' | 'transaction'> = {
    produce: (request, ...more) =>
      through({ kind: 'produce', ...request }, () => broker.produce(request, ...more)),
    group: (request, ...more) => through(request, () => broker.group(request, ...more)),
    transaction: (request) => through(request, () => broker.transaction(request)),
  };
  const get = (_: unknown, name: keyof BrokerApi): unknown => {
    const found: unknown = (intercepted as Partial<BrokerApi>)[name] ?? broker[name];
    return typeof found === 'function' ? found.bind(broker) : found;
  };
  return openGatewayOf(world, id, new Proxy<BrokerApi>(broker, { get }));
}
