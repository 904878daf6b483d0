/**
 * The connections of one Kafka client, on a network that holds back some requests. The client then times out, abandons the
 * connection and retries on a new one. The original request still arrives later, as a delayed duplicate.
 */
import type { ApiName, RequestDraft, ResponseBody } from '../../../protocol/kafka/api-registry.ts';
import { hostOf } from '../../sim-cluster.ts';
import { KAFKA_PORT } from '../../simulated-client-listeners.ts';
import { RawKafkaClient } from '../../raw-kafka-client.ts';
import type { SimRandom } from '../../sim-random.ts';
import { pause, within, type SwarmWorld } from '../shared-simulation-state.ts';

const REQUEST_TIMEOUT_MS = 1000;

/**
 * The API versions that a real client library uses. The Kafka listener recognizes clients by the
 * versions of their requests, and treats them differently.
 */
export interface ClientProfile extends Readonly<Partial<Record<ApiName, number>>> {
  readonly ApiVersions: number;
  readonly softwareName: string;
}

export class DelayingConnections {
  private readonly world: SwarmWorld;
  private readonly profile: ClientProfile;
  private readonly random: SimRandom;
  private readonly connections = new Map<number, RawKafkaClient>();

  constructor(world: SwarmWorld, profile: ClientProfile, random: SimRandom) {
    this.world = world;
    this.profile = profile;
    this.random = random;
  }

  /** Returns undefined if the broker cannot be reached. */
  async to(broker: number): Promise<RawKafkaClient | undefined> {
    const known = this.connections.get(broker);
    if (known?.isClosed === false) return known;
    const address = { host: hostOf(broker), port: KAFKA_PORT };
    const connecting = this.world.simulation.network.node('kafka-producer').connect(address);
    const socket = await connecting.catch(() => undefined);
    if (socket === undefined) return undefined;
    const connection = new RawKafkaClient(socket);
    const software = { clientSoftwareName: this.profile.softwareName, clientSoftwareVersion: '1' };
    if ((await this.send(connection, 'ApiVersions', software)) === undefined) return undefined;
    this.connections.set(broker, connection);
    return connection;
  }

  /** Returns undefined if the connection closes or the request times out. */
  async send<Name extends ApiName>(
    connection: RawKafkaClient,
    name: Name,
    draft: RequestDraft<Name>,
  ): Promise<ResponseBody<Name> | undefined> {
    const sent = connection.ask(name, this.profile[name]!, draft).catch(() => undefined);
    const response = await within(this.world, sent, REQUEST_TIMEOUT_MS);
    if (response === undefined) connection.close();
    return response;
  }

  /**
   * Simulates a request that arrives after the client has timed out. The client abandons the
   * connection immediately. The request is sent on it after a random delay, and the response is
   * ignored.
   */
  delay<Name extends ApiName>(
    connection: RawKafkaClient,
    name: Name,
    draft: RequestDraft<Name>,
  ): void {
    const { world, random, connections } = this;
    for (const [broker, open] of connections) if (open === connection) connections.delete(broker);
    const ms = random.integer(1, random.chance(0.8) ? 600 : 2000);
    world.simulation.trace(`swarm: a ${name} request is delayed by ${ms} ms`);
    world.scenarioFaults['delayed-request'] += 1;
    void pause(world, ms)
      .then(() => (world.isOver ? undefined : this.send(connection, name, draft)))
      .then(() => connection.close());
  }

  close(): void {
    for (const connection of this.connections.values()) connection.close();
  }
}
