/** Three brokers of Flotilla or Apache Kafka, with the controls that the faults need. */
import { CliError } from '../../../src/cli/cli-error.ts';
import type { BrokerNetwork } from '../../../test/support/broker-network.ts';
import { ClusterProcesses, type ClusterOptions } from '../../../test/support/cluster-processes.ts';
import { formatKafka } from '../../systems/kafka.ts';
import type { ServerProcess } from '../../systems/server-process.ts';
import { SlowDisk } from '../../systems/slow-disk.ts';

export const NODE_IDS = [1, 2, 3] as const;

type Network = Pick<BrokerNetwork, 'hostOf' | 'wrapperOf'>;

export interface Brokers extends AsyncDisposable {
  /** The addresses for Kafka clients: `host:port,host:port,...` */
  readonly servers: string;
  disk(nodeId: number): SlowDisk;
  /** Throws if the broker has exited. */
  pid(nodeId: number): number;
  kill(nodeId: number): Promise<unknown>;
  /** Stops the broker gracefully. */
  stop(nodeId: number): Promise<void>;
  start(nodeId: number): void;
}

export interface FlotillaBrokers extends Brokers {
  readonly cluster: ClusterProcesses;
}

interface FlotillaOptions extends ClusterOptions {
  readonly wrapper?: readonly string[];
  /** Without it, the brokers listen on the loopback address. */
  readonly network?: Network;
}

export async function startFlotillaBrokers(
  directory: string,
  { wrapper = [], network, ...options }: FlotillaOptions = {},
): Promise<FlotillaBrokers> {
  const disk = disksIn(directory, 'flotilla');
  const cluster = await ClusterProcesses.start({
    ...options,
    root: directory,
    environmentOf: (nodeId) => ({
      wrapper: [...(network?.wrapperOf(nodeId) ?? []), ...disk(nodeId).wrapper, ...wrapper],
      ...(network && { host: network.hostOf(nodeId), settings: { 'allow.unauthenticated': true } }),
    }),
  });
  return {
    cluster,
    servers: cluster.kafkaAddresses.join(','),
    disk,
    pid(nodeId) {
      const pid = cluster.pidOf(nodeId);
      if (pid !== undefined) return pid;
      const end = cluster.logOf(nodeId).slice(-1500);
      throw new CliError(`Flotilla broker ${nodeId} exited. Its log ends with:\n${end}`);
    },
    kill: (nodeId) => cluster.kill9(nodeId),
    stop: (nodeId) => cluster.stopBroker(nodeId),
    start: (nodeId) => cluster.startBroker(nodeId),
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

/** Starts Kafka with its default settings. The brokers may not be ready yet when this resolves. */
export async function startKafkaBrokers(directory: string, network: Network): Promise<Brokers> {
  const disk = disksIn(directory, 'kafka');
  const hostOf = (nodeId: number): string => network.hostOf(nodeId);
  const nodes = await formatKafka(directory, { config: {}, heap: '1G', hostOf });
  const running = new Map<number, ServerProcess>();
  const start = (nodeId: number): void =>
    void running.set(
      nodeId,
      nodes[nodeId - 1]!.start([...network.wrapperOf(nodeId), ...disk(nodeId).wrapper]),
    );
  NODE_IDS.forEach(start);
  return {
    servers: nodes.map(({ listener }) => listener).join(','),
    disk,
    pid(nodeId) {
      running.get(nodeId)!.assertRuns();
      return running.get(nodeId)!.pids()[0]!;
    },
    kill: (nodeId) => running.get(nodeId)!.kill(),
    stop: (nodeId) => running.get(nodeId)!.stop(),
    start,
    async [Symbol.asyncDispose]() {
      await Promise.all([...running.values()].map((broker) => broker.kill()));
    },
  };
}

function disksIn(directory: string, system: string): Brokers['disk'] {
  const disks = NODE_IDS.map((nodeId) => new SlowDisk(directory, `${system}-${nodeId}`));
  return (nodeId) => disks[nodeId - 1]!;
}
