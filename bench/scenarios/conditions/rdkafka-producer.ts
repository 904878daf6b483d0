/**
 * Writes to partition 0 as librdkafka 2.0 does with its defaults. It is not idempotent, does not wait
 * for a response before the next request, and ignores throttle times. It drops a connection on
 * which a request times out, and retries until the message's own timeout.
 */
import { errorNameOf, ERRORS } from '../../../src/model/errors.ts';
import type { Clock, Timer } from '../../../src/platform/clock.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { BROKERS, type Testbed } from './testbed.ts';

const API_VERSION_REQUEST_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 30_000;
const SOCKET_TIMEOUT_MS = 60_000;
const MESSAGE_TIMEOUT_MS = 300_000;
const RETRY_BACKOFF_MS = 100;
const IDLE_MS = 1000;

export class RdkafkaProducer {
  private readonly testbed: Testbed;
  private readonly clock: Clock;
  private readonly topic: string;
  private readonly connections = new Map<number, Promise<RawKafkaClient>>();
  private leader: Promise<number> | undefined;
  private lookups = 0;
  private undelivered = 0;
  private idleTimer: Timer | undefined;

  constructor(testbed: Testbed, topic: string) {
    this.testbed = testbed;
    this.clock = testbed.simulation.clock('load');
    this.topic = topic;
  }

  /** Each message is a batch of its own, as it is if messages are large or far apart. */
  async send(key: string, value: string): Promise<void> {
    const { testbed } = this;
    const { simulation } = testbed;
    const encoder = new TextEncoder();
    const builder = new BatchBuilder();
    const timestampMs = this.clock.now();
    builder.append({ key: encoder.encode(key), value: encoder.encode(value), timestampMs });
    const records = builder.finish();
    const endMs = simulation.now + MESSAGE_TIMEOUT_MS;
    this.undelivered += 1;
    this.idleTimer?.cancel();
    try {
      for (; simulation.now < endMs; await testbed.sleep(RETRY_BACKOFF_MS)) {
        const leader = (this.leader ??= this.findLeader());
        const code = await leader.then((id) => this.produce(id, records)).catch(() => undefined);
        if (code === 0) return;
        const error = code === undefined ? 'NETWORK_EXCEPTION' : errorNameOf(code);
        if (!ERRORS[error].retriable) throw new Error(error);
        if (this.leader === leader && error !== 'REQUEST_TIMED_OUT') this.leader = undefined;
      }
      throw new Error('The message timed out.');
    } finally {
      this.undelivered -= 1;
      if (this.undelivered === 0) this.idleTimer = this.clock.setTimer(IDLE_MS, () => this.close());
    }
  }

  private async findLeader(): Promise<number> {
    const client = await this.connectionTo(BROKERS[this.lookups++ % BROKERS.length]!);
    const asked = client.ask('Metadata', 4, { topics: [{ name: this.topic }] });
    const { topics } = await this.within(SOCKET_TIMEOUT_MS, client, asked);
    const leader = topics[0]?.partitions[0]?.leaderId ?? -1;
    if (leader < 0) throw new Error('There is no leader.');
    return leader;
  }

  private async produce(leader: number, records: Uint8Array): Promise<number> {
    const client = await this.connectionTo(leader);
    const topicData = [{ name: this.topic, partitionData: [{ index: 0, records }] }];
    const asked = client.ask('Produce', 7, { acks: -1, timeoutMs: REQUEST_TIMEOUT_MS, topicData });
    const { responses } = await this.within(SOCKET_TIMEOUT_MS, client, asked);
    return responses[0]!.partitionResponses[0]!.errorCode;
  }

  private async connectionTo(id: number): Promise<RawKafkaClient> {
    const opening = this.connections.get(id) ?? this.open(id);
    this.connections.set(id, opening);
    const client = await opening.catch(() => undefined);
    if (client?.isClosed === false) return client;
    if (this.connections.get(id) === opening) this.connections.delete(id);
    throw new Error('The broker is down.');
  }

  private async open(id: number): Promise<RawKafkaClient> {
    const connection = await this.testbed.connect('load', hostOf(id), KAFKA_PORT);
    const client = new RawKafkaClient(connection, 'load');
    const software = { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2.0.2' };
    await this.within(
      API_VERSION_REQUEST_TIMEOUT_MS,
      client,
      client.ask('ApiVersions', 3, software),
    );
    return client;
  }

  private within<T>(ms: number, client: RawKafkaClient, response: Promise<T>): Promise<T> {
    const timer = this.clock.setTimer(ms, () => client.close());
    return response.finally(() => timer.cancel());
  }

  private close(): void {
    for (const opening of this.connections.values()) {
      opening.then((client) => client.close()).catch(() => undefined);
    }
    this.connections.clear();
  }
}
