/** A broker process that joins a running cluster through the CLI, as on a new machine. */
import { removeSync } from 'fs-extra/esm';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BrokerChild } from './broker-child.ts';
import { builtCommand } from './built-command.ts';
import type { ClusterProcesses } from './cluster-processes.ts';
import { freePorts } from './free-ports.ts';
import { flotilla } from './run-command.ts';

export class JoinedBroker {
  readonly url: string;
  readonly kafkaAddress: string;
  private readonly child: BrokerChild;
  private readonly directory: string;

  private constructor(child: BrokerChild, directory: string, ports: readonly number[]) {
    this.child = child;
    this.directory = directory;
    this.url = `ws://127.0.0.1:${ports[0]}`;
    this.kafkaAddress = `127.0.0.1:${ports[1]}`;
  }

  /** Starts the broker, and resolves once `cluster describe` reports it as connected. */
  static async start(cluster: ClusterProcesses, nodeId: number): Promise<JoinedBroker> {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-joined-'));
    const ports = await freePorts(3);
    const [http, kafka, peer] = ports;
    const settings = {
      'data.dir': join(directory, 'data'),
      'http.port': http,
      'kafka.port': kafka,
    };
    const lines = Object.entries({ ...settings, 'peer.port': peer });
    const configPath = join(directory, 'broker.yaml');
    writeFileSync(configPath, lines.map(([name, value]) => `${name}: ${value}\n`).join(''));
    const running = cluster.nodeIds.filter((id) => cluster.isRunning(id));
    const urls = running.map((id) => cluster.place(id).url).join(',');
    const args = ['broker', 'join', '--join', urls, '--stop-with-stdin'];
    const logPath = join(directory, 'broker.log');
    const child = new BrokerChild({ command: await builtCommand(), configPath, logPath, args });
    const joined = new JoinedBroker(child, directory, ports);
    await cluster.until(`broker ${nodeId} has joined`, async () => {
      const asked = ['cluster', 'describe', '--format', 'json', '--broker', urls];
      const { stdout } = await flotilla(asked);
      const brokers = JSON.parse(stdout.toString()) as { nodeId: number; isConnected: boolean }[];
      return brokers.some((broker) => broker.nodeId === nodeId && broker.isConnected);
    });
    return joined;
  }

  get log(): string {
    return readFileSync(join(this.directory, 'broker.log'), 'utf8');
  }

  async stop(): Promise<void> {
    this.child.signal('SIGTERM');
    await this.child.ended;
    removeSync(this.directory);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}
