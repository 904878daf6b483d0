/**
 * Producers in virtual time: the real client, a simulated network, the real gateway, and two
 * brokers that share the same logs. A test can inject a fault into each produce request.
 */
import type { ProduceReceipt, ProduceRequest } from '../../../../src/api/broker-api.ts';
import { Kafka } from '../../../../src/client/kafka.ts';
import type { ClientPlatform } from '../../../../src/client/platform-interface.ts';
import type {
  KafkaConfig,
  Producer,
  ProducerConfig,
  RecordMetadata,
} from '../../../../src/client/types.ts';
import { Session } from '../../../../src/gateway/ws/session.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';
import { nodeId, term } from '../../../../src/model/ids.ts';
import type { ProduceTrace } from '../../../../src/model/produce-latency-trace.ts';
import type { Clock, Timer } from '../../../../src/platform/clock.ts';
import type { Random } from '../../../../src/platform/random.ts';
import type { Connection } from '../../../../src/platform/network.ts';
import { Simulation } from '../../../../src/sim/simulation.ts';
import { settle } from '../../../support/settle.ts';
import { brokerWith, CLUSTER_ID, recordingLogger, TOPIC_ID } from '../../gateway/broker.ts';
import { sessionModules } from '../../gateway/session-modules.ts';
import { SequencedLog } from './sequenced-log.ts';

export type Fault =
  | undefined
  /** The request fails before the append. */
  | { readonly before: ErrorName }
  /** The batch is written, but the producer gets this error. */
  | { readonly after: ErrorName }
  | 'cut-before'
  | 'cut-after';

const PORT = 9080;
export const URLS = ['ws://b1:9080', 'ws://b2:9080'];

/** The fixed latency trace that the fake brokers return when a produce request asks for one. */
export const TRACE: ProduceTrace = {
  leader: nodeId(1),
  answeredMs: 0.25,
  replicas: [{ nodeId: nodeId(1), acknowledgedMs: 0.125 }],
};

export class ProducerWorld {
  readonly sim: Simulation;
  readonly logs = new Map<string, SequencedLog>();
  readonly partitions = new Map<string, number>([['t', 1]]);
  readonly requests: ProduceRequest[] = [];
  readonly sessions: Session[] = [];
  readonly connectedTo: string[] = [];
  readonly down = new Set<string>();
  readonly lines: string[] = [];
  inFlightMax = 0;
  producerIds = 0;
  /** How long a broker takes to handle a batch. */
  latencyMs = 5;
  /** While set, all topic metadata requests fail with this error. */
  describeFault: ErrorName | undefined;
  /** While set, all producer id requests fail with this error. */
  identityFault: ErrorName | undefined;
  /** Brokers that receive no metadata updates. */
  readonly uninformed = new Set<string>();
  /** The broker list that metadata responses contain. */
  named: readonly string[] = [];
  fault: (request: ProduceRequest, attempt: number) => Fault = () => undefined;
  private inFlight = 0;
  private readonly timers = new Set<Timer>();
  private readonly sockets = new Set<Connection>();
  private readonly producers: Producer[] = [];

  private constructor(seed: number) {
    this.sim = new Simulation({ seed, settle });
  }

  static async start(seed = 1): Promise<ProducerWorld> {
    const world = new ProducerWorld(seed);
    for (const host of ['b1', 'b2']) {
      const modules = sessionModules(world.broker(host), world.sim.clock(host), recordingLogger());
      await world.sim.network.node(host).listen({ host, port: PORT }, (connection) => {
        if (world.down.has(host)) connection.close('down');
        else world.sessions.push(new Session(modules, connection));
      });
    }
    return world;
  }

  log(topic = 't', partition = 0): SequencedLog {
    const key = `${topic}/${partition}`;
    const log = this.logs.get(key) ?? new SequencedLog();
    this.logs.set(key, log);
    return log;
  }

  kafka(config: Partial<KafkaConfig> = {}): Kafka {
    return new Kafka({ brokers: URLS, ...config }, this.platform());
  }

  /** Creates the platform for another client. */
  platform(): ClientPlatform {
    const name = `client-${this.producers.length}`;
    const network = this.sim.network.node(name);
    const createSocket = async (url: string): Promise<Connection> => {
      const { hostname } = new URL(url);
      const socket = await network.connect({ host: hostname, port: PORT });
      this.connectedTo.push(hostname);
      this.sockets.add(socket);
      return socket;
    };
    const logCreator = () => (entry: { log: { message: string; error?: string } }) =>
      void this.lines.push([entry.log.message, entry.log.error ?? []].flat().join(': '));
    const toBytes = (bytes: Uint8Array): Buffer => Buffer.from(bytes);
    const clock = this.watched(this.sim.clock(name));
    const source = this.sim.random(name);
    const random: Random = {
      uint32: () => source.uint32(),
      bytes: (length) => source.bytes(length),
      // Keeps the order of the two brokers, so that a test knows which one the client tries first.
      integer: (low, high) => (high === 1 ? high : source.integer(low, high)),
    };
    return { clock, random, createSocket, logCreator, toBytes };
  }

  async producer(config: ProducerConfig = {}, kafka: Partial<KafkaConfig> = {}): Promise<Producer> {
    const producer = this.kafka(kafka).producer(config);
    this.producers.push(producer);
    await this.sim.run(producer.connect());
    return producer;
  }

  /** Drops all connections. */
  cut(): void {
    for (const socket of this.sockets) socket.close('cut by the test');
    this.sockets.clear();
  }

  /** Counts the pending timers of all clients. A real timer would keep the process alive. */
  openTimers(): number {
    return this.timers.size;
  }

  private watched(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      setTimer: (delayMs, fire) => {
        const timer = clock.setTimer(delayMs, () => {
          this.timers.delete(watched);
          fire();
        });
        const watched = {
          cancel: () => {
            this.timers.delete(watched);
            timer.cancel();
          },
        };
        this.timers.add(watched);
        return watched;
      },
    };
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.sim.after(ms, resolve));
  }

  async close(): Promise<void> {
    for (const producer of this.producers) await this.sim.run(producer.disconnect());
  }

  private broker(host: string): Parameters<typeof sessionModules>[0] {
    return brokerWith({
      describeCluster: () => {
        const brokers = this.named.map((name, at) => ({
          nodeId: nodeId(at + 1),
          host: name,
          httpPort: PORT,
          peerPort: PORT,
          isConnected: true,
        }));
        const id = nodeId(1);
        return Promise.resolve({ clusterId: CLUSTER_ID, nodeId: id, controller: id, brokers });
      },
      describeTopics: async (names) => {
        if (this.describeFault !== undefined) throw new BrokerError(this.describeFault);
        const wanted = names ?? [...this.partitions.keys()];
        if (this.uninformed.has(host)) return wanted.map(notKnown);
        return wanted.map((name) => this.describe(name));
      },
      createTopic: ({ name }) => {
        this.partitions.set(name, 1);
        const created = { name, topicId: TOPIC_ID, partitionCount: 1, replicationFactor: 1 };
        return Promise.resolve({ ...created, warnings: [] });
      },
      initProducerId: () => {
        if (this.identityFault !== undefined) {
          return Promise.reject(new BrokerError(this.identityFault));
        }
        this.producerIds += 1;
        return Promise.resolve({ producerId: this.producerIds, producerEpoch: 0 });
      },
      produce: (request) => this.produce(request),
    });
  }

  private async produce(request: ProduceRequest): Promise<ProduceReceipt> {
    this.requests.push(request);
    const fault = this.fault(request, this.requests.length);
    this.inFlight += 1;
    this.inFlightMax = Math.max(this.inFlightMax, this.inFlight);
    try {
      if (fault === 'cut-before') this.cut();
      // A "before" fault fails the request without appending the batch. In all other cases, the
      // batch is appended immediately and only the response is delayed.
      if (fault === 'cut-before') throw new BrokerError('NETWORK_EXCEPTION');
      if (typeof fault === 'object' && 'before' in fault) throw new BrokerError(fault.before);
      const receipt = this.log(request.topic, request.partition).append(request.records);
      await this.pause(this.latencyMs);
      if (fault === 'cut-after') this.cut();
      if (typeof fault === 'object') throw new BrokerError(fault.after);
      if (request.trace === true) return { ...receipt, trace: TRACE };
      return request.acks === 0 ? { ...receipt, waitedFor: 'sent' } : receipt;
    } finally {
      this.inFlight -= 1;
    }
  }

  private describe(name: string) {
    const count = this.partitions.get(name);
    if (count === undefined) {
      const error = { name: 'UNKNOWN_TOPIC_OR_PARTITION', message: `There is no topic ${name}.` };
      return { name, error, partitions: [] };
    }
    const replicas = [nodeId(1)];
    const partitions = Array.from({ length: count }, (_, partition) => ({
      partition,
      leader: nodeId(1),
      leaderEpoch: term(1),
      replicas,
      inSyncReplicas: replicas,
    }));
    return { name, topicId: TOPIC_ID, partitions };
  }
}

function notKnown(name: string) {
  const error = { name: 'LEADER_NOT_AVAILABLE', message: 'This broker hears nothing.' };
  return { name, error, partitions: [] };
}

/** Sends the values to partition 0 of the default topic. */
export function send(producer: Producer, ...values: string[]): Promise<RecordMetadata[]> {
  return producer.send({ topic: 't', messages: values.map(message) });
}

export function message(value: string): { value: string } {
  return { value };
}
