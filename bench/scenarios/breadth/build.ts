/** Measures rows with the client, the command and the brokers of one build. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { TestAuthority } from '../../../test/support/certificates.ts';
import { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import type { Input, Row } from './row.ts';
import { type Clients, Stage } from './stage.ts';

/** Microseconds for each operation. */
export interface Cost {
  readonly elapsed: number;
  readonly client: number;
  readonly brokers: number;
}

/** Linux counts CPU time in hundredths of a second. */
const TICK_MICROS = 10_000;
const WAIT_MS_MAX = 300_000;

export class Build implements AsyncDisposable {
  private readonly dist: string;
  private readonly clients: Clients;
  private readonly shared: ClusterProcesses;

  private constructor(dist: string, clients: Clients, shared: ClusterProcesses) {
    this.dist = dist;
    this.clients = clients;
    this.shared = shared;
  }

  static async start(dist: string): Promise<Build> {
    const load = (path: string) => import(pathToFileURL(join(dist, path)).href);
    const clients: Clients = {
      node: await load('library/client.mjs'),
      browser: await load('browser/client.js'),
    };
    return new Build(dist, clients, await startCluster(dist, 'plain'));
  }

  async measure(row: Row, input: Input): Promise<Cost> {
    using authority = row.cluster === 'tls' ? new TestAuthority() : undefined;
    await using own = row.cluster && (await startCluster(this.dist, row.cluster, authority));
    const cluster = own ?? this.shared;
    await using stage = new Stage(this.dist, this.clients, cluster);
    const timed = await row.prepare(stage, input);
    const before = clocksOf(cluster);
    await timed();
    const after = clocksOf(cluster);
    const each = (clock: keyof Cost) => (after[clock] - before[clock]) / input.count;
    return { elapsed: each('elapsed'), client: each('client'), brokers: each('brokers') };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.shared.stop();
  }
}

function startCluster(dist: string, kind: Row['cluster'], authority?: TestAuthority) {
  const certificate = authority?.issue('broker');
  return ClusterProcesses.start({
    commandOf: () => join(dist, 'command/main.js'),
    waitMsMax: WAIT_MS_MAX,
    settings: { 'group.initial.rebalance.delay.ms': 0, 'log.cleaner.backoff.ms': 100 },
    settingsOf: ({ dataPath }) => ({
      ...(kind === 'archive' && {
        'remote.storage.url': pathToFileURL(join(dataPath, '../archive')).href,
      }),
      ...(certificate && {
        'peer.ssl': 'required',
        'ssl.certificate.location': certificate.certificateFile,
        'ssl.key.location': certificate.keyFile,
        'ssl.ca.location': authority!.caFile,
      }),
    }),
  });
}

/** No broker may end between two readings, because its time would count as the client's. */
function clocksOf(cluster: ClusterProcesses): Cost {
  const { user, system } = process.cpuUsage();
  const running = cluster.nodeIds.filter((id) => cluster.isRunning(id));
  return {
    elapsed: performance.now() * 1000,
    client: user + system + timesOf(process.pid).endedChildren,
    brokers: running.reduce((sum, id) => sum + timesOf(cluster.pidOf(id)!).own, 0),
  };
}

function timesOf(pid: number): { own: number; endedChildren: number } {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const sumAt = (at: number) => (Number(fields[at]) + Number(fields[at + 1])) * TICK_MICROS;
  return { own: sumAt(11), endedChildren: sumAt(13) };
}
