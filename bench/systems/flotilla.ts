/** Three Flotilla brokers with default settings, each started with `flotilla broker start`. */
import { CliError } from '../../src/cli/cli-error.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import type { Cluster, ClusterOptions } from './cluster.ts';

/** `main` is the main.js of another build. The brokers may not be ready yet when this resolves. */
export async function startFlotilla(
  { directory, wrapper }: ClusterOptions,
  main: string | undefined,
): Promise<Cluster> {
  const cluster = await ClusterProcesses.format({
    root: directory,
    surroundings: () => ({ wrapper }),
    ...(main !== undefined && { commandOf: () => main }),
  });
  cluster.startAll();
  return {
    servers: cluster.kafkaAddresses.join(','),
    dataDirectories: cluster.places.map(({ dataPath }) => dataPath),
    pids: () => cluster.nodeIds.flatMap((nodeId) => cluster.pidOf(nodeId) ?? []),
    assertRunning() {
      const exited = cluster.nodeIds.find((nodeId) => !cluster.isRunning(nodeId));
      if (exited === undefined) return;
      const last = cluster.logOf(exited).trimEnd().split('\n').at(-1);
      throw new CliError(`Flotilla broker ${exited} exited. Its log ends with: ${last}`);
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}
