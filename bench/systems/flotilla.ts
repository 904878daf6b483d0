/** Three Flotilla brokers with default settings, each started with `flotilla broker start`. */
import { CliError } from '../../src/cli/cli-error.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import type { Cluster, ClusterOptions } from './cluster.ts';
import { V8CompilerClock } from './v8-compiler.ts';

/**
 * Starts the brokers without waiting for them to become ready. To benchmark a different build, pass
 * the path of its main.js as `main`.
 */
export async function startFlotilla(
  { directory, wrapper }: ClusterOptions,
  main: string | undefined,
): Promise<Cluster> {
  const compiler = new V8CompilerClock(directory);
  const cluster = await ClusterProcesses.format({
    root: directory,
    environmentOf: () => ({ wrapper: [...wrapper, ...compiler.wrapper] }),
    ...(main !== undefined && { commandOf: () => main }),
  });
  cluster.startAll();
  const pids = (): number[] => cluster.nodeIds.flatMap((nodeId) => cluster.pidOf(nodeId) ?? []);
  return {
    servers: cluster.kafkaAddresses.join(','),
    urls: cluster.urls,
    dataDirectories: cluster.places.map(({ dataPath }) => dataPath),
    pids,
    compilersMs: () => compiler.read(pids()),
    assertRunning() {
      const exited = cluster.nodeIds.find((nodeId) => !cluster.isRunning(nodeId));
      if (exited === undefined) return;
      const last = cluster.logOf(exited).trimEnd().split('\n').at(-1);
      throw new CliError(`Flotilla broker ${exited} exited. Its log ends with: ${last}`);
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}
