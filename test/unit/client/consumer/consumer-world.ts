/**
 * Complete consumers in virtual time: the real client, a simulated network, the real gateway, and
 * an in-memory broker behind it.
 */
import { afterAll, beforeAll, describe, it } from 'vitest';
import type { ClientContext } from '../../../../src/client/client-context.ts';
import { createConsumer } from '../../../../src/client/consumer/index.ts';
import { CombinedStatus } from '../../../../src/client/cluster/combined-status.ts';
import { Logins } from '../../../../src/client/login/logins.ts';
import { Lifecycle } from '../../../../src/client/lifecycle.ts';
import { createLogger } from '../../../../src/client/logger.ts';
import { createShareConsumer } from '../../../../src/client/share/consumer.ts';
import type {
  Consumer,
  ConsumerConfig,
  ConsumerPayloads,
  ConsumerRunConfig,
  KafkaMessage,
  ShareConsumer,
  ShareConsumerConfig,
} from '../../../../src/client/types.ts';
import { Session } from '../../../../src/gateway/ws/session.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import type { Connection } from '../../../../src/platform/network.ts';
import { Simulation } from '../../../../src/sim/simulation.ts';
import { settle } from '../../../support/settle.ts';
import { recordingLogger } from '../../gateway/broker.ts';
import { sessionModules } from '../../gateway/session-modules.ts';
import { MemoryBroker } from './memory-broker.ts';
import { OptionChecker } from '../../../../src/model/option-checker.ts';

const PORT = 9092;
export const GROUP = 'g';

/** The default group protocol for the consumers in a test. `describeInBoth` sets it. */
let usualProtocol: ConsumerConfig['groupProtocol'];

/**
 * Runs the tests once per group protocol. Use `classicOnly` instead of `it` for tests that apply
 * only to the classic protocol.
 */
export function describeInBoth(
  title: string,
  tests: (classicOnly: (title: string, test: () => Promise<void>) => void) => void,
): void {
  describe.each(['classic', 'consumer'] as const)(`${title} (%s protocol)`, (protocol) => {
    beforeAll(() => void (usualProtocol = protocol));
    afterAll(() => void (usualProtocol = undefined));
    tests((name, test) => void (protocol === 'classic' && it(name, test)));
  });
}

export class ConsumerWorld {
  readonly sim = new Simulation({ seed: 1, settle });
  readonly broker = new MemoryBroker(this.sim.clock('broker'));
  readonly isClassic = usualProtocol !== 'consumer';
  /** The request with which a consumer joins. */
  readonly joinKind = this.isClassic ? 'join' : 'consumer-heartbeat';
  readonly logs: string[] = [];
  /** The consumers' pending timers. */
  readonly timers = new Set<object>();
  /**
   * An offset that is added to the consumers' monotonic clock. A handler increases it to simulate
   * blocking the event loop.
   */
  blockedMs = 0;
  private readonly sockets = new Set<Connection>();
  private consumersMade = 0;
  private readonly consumers = new Map<Consumer, string>();

  static async start(): Promise<ConsumerWorld> {
    // Load the module now, because a dynamic import cannot complete in virtual time.
    await import('../../../../src/client/consumer/lazy-features.ts');
    const world = new ConsumerWorld();
    const clock = world.sim.clock('broker');
    const modules = sessionModules(world.broker.api, clock, recordingLogger());
    await world.sim.network
      .node('broker')
      .listen(
        { host: 'broker', port: PORT },
        (connection) => void new Session(modules, connection),
      );
    return world;
  }

  consumer(config: ConsumerConfig = { groupId: GROUP }): Consumer {
    const name = `client-${this.consumersMade}`;
    this.consumersMade += 1;
    const usual = {
      heartbeatInterval: 1000,
      ...(usualProtocol && { groupProtocol: usualProtocol }),
    };
    const consumer = createConsumer(this.context(name), { ...usual, ...config });
    this.consumers.set(consumer, name);
    return consumer;
  }

  shareConsumer(config: ShareConsumerConfig): ShareConsumer {
    return createShareConsumer(this.context('worker'), config);
  }

  /** Starts a consumer that reads `t` from the beginning. Resolves once it has its assignment. */
  async running(
    run: ConsumerRunConfig,
    config: ConsumerConfig = { groupId: GROUP },
  ): Promise<Consumer> {
    const consumer = this.consumer(config);
    await this.sim.run(consumer.connect());
    await this.sim.run(consumer.subscribe({ topics: ['t'], fromBeginning: true }));
    await this.sim.run(consumer.run(run));
    return consumer;
  }

  /** Drops all connections. The consumers then reconnect. */
  cut(): void {
    for (const socket of this.sockets) socket.close('cut by the test');
    this.sockets.clear();
  }

  /**
   * Simulates kill -9. The consumer's handlers may keep running, but nothing reaches the broker.
   */
  kill(consumer: Consumer): void {
    this.sim.killNode(this.consumers.get(consumer)!);
    this.consumers.delete(consumer);
  }

  async until(predicate: () => boolean, msMax = 60_000): Promise<void> {
    if (await this.sim.runUntil(predicate, msMax)) return;
    throw new Error(`not so within ${msMax} ms: ${predicate.toString()}\n${this.logs.join('\n')}`);
  }

  async close(): Promise<void> {
    for (const consumer of this.consumers.keys()) await this.sim.run(consumer.disconnect());
  }

  private counted(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonic: () => clock.monotonic() + this.blockedMs,
      setTimer: (delayMs, fire) => {
        const timer = clock.setTimer(delayMs, () => {
          this.timers.delete(timer);
          fire();
        });
        this.timers.add(timer);
        const cancel = (): void => {
          this.timers.delete(timer);
          timer.cancel();
        };
        return { cancel };
      },
    };
  }

  private context(name: string): ClientContext {
    const clock = this.counted(this.sim.clock(name));
    const network = this.sim.network.node(name);
    const random = this.sim.random(name);
    const createSocket = async (): Promise<Connection> => {
      const socket = await network.connect({ host: 'broker', port: PORT });
      this.sockets.add(socket);
      return socket;
    };
    const logCreator = () => (entry: { namespace: string; log: { message: string } }) =>
      void this.logs.push(`${this.sim.now} ${name} ${entry.log.message}`);
    const toBytes = (bytes: Uint8Array): Buffer =>
      Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    return {
      platform: { clock, random, createSocket, logCreator, toBytes },
      logger: createLogger({ level: 5, logCreator, clock }),
      checker: new OptionChecker(Error),
      clientId: name,
      brokers: ['ws://broker:9092'],
      learned: {},
      keepsToListed: false,
      topicsChanged: { atMs: -Infinity },
      isSecure: false,
      login: {},
      connectionTimeoutMs: 1000,
      adminWaitMs: 1000,
      probeIntervalMs: 2000,
      requestTimeoutMs: 30_000,
      retry: { initialRetryTime: 100, retries: 3 },
      members: {
        running: new Set(),
        histories: new Set(),
        hasTransactions: false,
      },
      logins: new Logins(),
      readersStatus: new CombinedStatus(),
      lifecycle: new Lifecycle(clock, 'The client'),
    };
  }
}

export function textOf({ value }: KafkaMessage): string {
  return String(value);
}

/**
 * Returns an array that collects the payloads of the consumer's future events of the given type.
 */
export function eventsOf<Type extends keyof ConsumerPayloads>(
  consumer: Consumer,
  type: Type,
): ConsumerPayloads[Type][] {
  const payloads: ConsumerPayloads[Type][] = [];
  consumer.on(type, ({ payload }) => void payloads.push(payload));
  return payloads;
}
