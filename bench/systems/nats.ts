/** Three NATS servers with JetStream on files. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, HOST } from '../../test/support/free-ports.ts';
import { NATS_SERVER } from '../peers/install.ts';
import type { ClusterOptions } from './cluster.ts';
import { ServerProcess } from './server-process.ts';

export interface NatsCluster extends AsyncDisposable {
  readonly servers: string[];
  readonly webSockets: string[];
  /** The URLs of the HTTP monitoring endpoints. */
  readonly monitors: string[];
  pids(): number[];
  /** Stops all servers, and starts them again without waiting for them. */
  restart(): Promise<void>;
}

/** The servers may not be ready yet when this resolves. */
export async function startNats(
  { directory, wrapper }: ClusterOptions,
  name: 'nats' | 'nats-synced',
  program = NATS_SERVER,
): Promise<NatsCluster> {
  const addresses = (await freePorts(12)).map((port) => `${HOST}:${port}`);
  const [servers, routes] = [addresses.slice(0, 3), addresses.slice(3, 6)];
  const [webSockets, monitors] = [addresses.slice(6, 9), addresses.slice(9)];
  const start = (listen: string, i: number): ServerProcess => {
    const data = join(directory, `${name}-${i}`);
    const config = {
      server_name: String(i),
      listen,
      http: monitors[i],
      websocket: { listen: webSockets[i], no_tls: true },
      jetstream: { store_dir: data, ...(name === 'nats-synced' && { sync_interval: 'always' }) },
      cluster: { name, listen: routes[i], routes: routes.map((route) => `nats://${route}`) },
    };
    writeFileSync(`${data}.conf`, JSON.stringify(config, undefined, 2));
    const command = [...wrapper, program, '--config', `${data}.conf`];
    return new ServerProcess(`NATS server ${i}`, command, `${data}.log`);
  };
  let processes = servers.map(start);
  return {
    servers,
    webSockets: webSockets.map((address) => `ws://${address}`),
    pids: () => processes.flatMap((server) => server.pids()),
    monitors: monitors.map((address) => `http://${address}`),
    async restart() {
      await Promise.all(processes.map((server) => server.stop()));
      processes = servers.map(start);
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(processes.map((server) => server.kill()));
    },
  };
}
