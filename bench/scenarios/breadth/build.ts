/** Measures rows with the client, the command and the brokers of one build. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { TestAuthority } from '../../../test/support/certificates.ts';
import { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import { freePorts, HOST } from '../../../test/support/free-ports.ts';
import type { Input, Row } from './row.ts';
import { type Clients, Stage } from './stage.ts';

/** Microseconds for each operation. */
export interface Cost {
  readonly elapsed: number;
  readonly client: number;
  readonly brokers: number;
}

export interface Measurement extends AsyncDisposable {
  measure(): Promise<Cost>;
}

interface Tls {
  readonly authority: TestAuthority;
  /** The port of each broker's listener with TLS. */
  readonly ports: readonly number[];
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

  /** The rounds share their topics, because filling and deleting one takes longer than a round. */
  async open(row: Row, input: Input): Promise<Measurement> {
    if (row.cluster === undefined) return this.prepare(row, input);
    const measure = async (): Promise<Cost> => {
      await using own = await this.prepare(row, input);
      return await own.measure();
    };
    return { measure, [Symbol.asyncDispose]: async () => undefined };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.shared.stop();
  }

  private async prepare(row: Row, input: Input): Promise<Measurement> {
    await using owned = new AsyncDisposableStack();
    const tls = row.cluster === 'tls' && {
      authority: owned.use(new TestAuthority()),
      ports: await freePorts(3),
    };
    const cluster = row.cluster
      ? owned.use(await startCluster(this.dist, row.cluster, tls))
      : this.shared;
    const stage = owned.use(new Stage(this.dist, this.clients, cluster));
    if (tls)
      stage.useTls(
        tls.ports.map((port) => `wss://${HOST}:${port}`),
        tls.authority.caFile,
      );
    const timed = await row.prepare(stage, input);
    const measure = async (): Promise<Cost> => {
      const before = clocksOf(cluster);
      await timed();
      const after = clocksOf(cluster);
      const each = (clock: keyof Cost) => (after[clock] - before[clock]) / input.count;
      return { elapsed: each('elapsed'), client: each('client'), brokers: each('brokers') };
    };
    return Object.assign(owned.move(), { measure });
  }
}

function startCluster(dist: string, kind: Row['cluster'], tls: Tls | false = false) {
  const certificate = tls && tls.authority.issue('broker');
  return ClusterProcesses.start({
    commandOf: () => join(dist, 'command/main.js'),
    waitMsMax: WAIT_MS_MAX,
    settings: { 'group.initial.rebalance.delay.ms': 0, 'log.cleaner.backoff.ms': 100 },
    settingsOf: ({ dataPath, nodeId, httpPort }) => ({
      ...(kind === 'archive' && {
        'remote.storage.url': pathToFileURL(join(dataPath, '../archive')).href,
      }),
      ...(certificate && {
        'peer.ssl': 'required',
        'ssl.certificate.location': certificate.certificateFile,
        'ssl.key.location': certificate.keyFile,
        'ssl.ca.location': tls.authority.caFile,
        'listener.security.protocol.map': 'SECURE:SSL',
        'http.host': null,
        'http.port': null,
        'http.listeners': `HTTP://${HOST}:${httpPort},SECURE://${HOST}:${tls.ports[nodeId - 1]}`,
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
