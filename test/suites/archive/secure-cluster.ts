/**
 * Three broker processes, set up as in docs/operate/three-hosts.md: seeds, TLS, an administrator with
 * a certificate, and an application with a password and ACLs.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectAny } from '../../../src/client/connection/node-connection.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { ClusterProcesses, type ClusterOptions } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import type { TextStream } from '../../support/recovery-workload.ts';
import { GatewayClient } from '../../support/retrying-client.ts';
import { flotilla } from '../../support/run-command.ts';

const WAIT_MS_MAX = 600_000;
const SASL = {
  mechanism: 'scram-sha-512',
  username: 'shop',
  password: 'a-password-for-tests',
} as const;

export class SecureCluster implements AsyncDisposable {
  readonly processes: ClusterProcesses;
  readonly admin: GatewayClient;
  readonly application: GatewayClient;
  /** The application's WebSocket listeners. */
  readonly urls: string[];
  private readonly adminUrls: readonly string[];

  private constructor(processes: ClusterProcesses, adminPorts: readonly number[]) {
    this.processes = processes;
    this.adminUrls = adminPorts.map((port) => `wss://${HOST}:${port}`);
    this.urls = processes.places.map(({ httpPort }) => `wss://${HOST}:${httpPort}`);
    this.admin = new GatewayClient(() => connectAny(this.adminUrls, { ssl: this.tls }), sleep);
    this.application = new GatewayClient(() => connectAny(this.urls, this.login), sleep);
  }

  static async create(
    settings: Readonly<Record<string, string | number>>,
    options: Pick<ClusterOptions, 'environmentOf' | 'onEnded'> = {},
  ): Promise<SecureCluster> {
    const adminPorts = await freePorts(3);
    const processes = await ClusterProcesses.format({
      ...options,
      settings,
      waitMsMax: WAIT_MS_MAX,
      settingsOf: ({ nodeId, httpPort, kafkaPort, configPath }) => ({
        'http.host': null,
        'http.port': null,
        'kafka.host': null,
        'kafka.port': null,
        'http.listeners': `USERS://${HOST}:${httpPort},ADMIN://${HOST}:${adminPorts[nodeId - 1]}`,
        listeners: `KAFKA://${HOST}:${kafkaPort}`,
        'listener.security.protocol.map': 'USERS:SASL_SSL,KAFKA:SASL_SSL,ADMIN:SSL',
        'ssl.certificate.location': join(configPath, '../certificates/broker.pem'),
        'ssl.key.location': join(configPath, '../certificates/broker.key'),
        'ssl.ca.location': join(configPath, '../certificates/ca.pem'),
        'ssl.client.auth': 'required',
        'peer.ssl': 'required',
        'super.users': 'User:CN=admin',
      }),
    });
    await flotilla(['cert', 'dev', '--hosts', HOST], { cwd: processes.directory });
    return new SecureCluster(processes, adminPorts);
  }

  /** The application's client options, for both protocols. */
  get login() {
    return { ssl: { ca: this.tls.ca }, sasl: SASL };
  }

  private get tls() {
    const read = (name: string) =>
      readFileSync(join(this.processes.directory, 'certificates', name));
    return { ca: read('ca.pem'), cert: read('admin.pem'), key: read('admin.key') };
  }

  /** Kills the brokers of these hosts, and starts them with empty directories. */
  async wipe(...hosts: number[]): Promise<void> {
    const { processes } = this;
    await Promise.all(
      hosts.filter((host) => processes.isRunning(host)).map((host) => processes.kill9(host)),
    );
    const seeds = processes.places.map(({ peerPort }) => `${HOST}:${peerPort}`).join();
    for (const host of hosts) {
      rmSync(processes.place(host).dataPath, { recursive: true });
      processes.startBroker(host, { FLOTILLA_SEEDS: seeds });
    }
  }

  /** Waits until three brokers are left, and each of them has all replicas. */
  async untilHealthy(): Promise<void> {
    await this.processes.until('the cluster is healthy', async () => {
      await sleep(500);
      const { brokers } = await this.admin.use((one) => one.describeCluster());
      assert.deepEqual((await this.admin.use((one) => one.clusterHealth())).reasons, []);
      return brokers.length === 3 && (await this.run('cluster health'));
    });
  }

  async addApplication(): Promise<void> {
    await this.run('user add shop', [], SASL.password);
    for (const kind of ['topic', 'group', 'transactional-id'])
      await this.run(`acl add shop all ${kind} *`);
  }

  /** Runs the CLI as the administrator, and returns its output. */
  async run(words: string, more: readonly string[] = [], input = ''): Promise<string> {
    const env = {
      FLOTILLA_BROKERS: this.adminUrls.join(),
      FLOTILLA_CA: 'certificates/ca.pem',
      FLOTILLA_CERT: 'certificates/admin.pem',
      FLOTILLA_KEY: 'certificates/admin.key',
    };
    const options = { env, input, cwd: this.processes.directory, msMax: WAIT_MS_MAX };
    const { code, stdout, stderr } = await flotilla([...words.split(' '), ...more], options);
    // A cluster that is lost under load has archived parts of transactions after its last cut.
    const expected = /^Left out \d+ records? of later/m.test(stdout.toString()) ? 1 : 0;
    assert.equal(
      code,
      words === 'restore' ? expected : 0,
      `${words}: ${stderr}${stdout.toString()}`,
    );
    return stderr + stdout.toString();
  }

  async metricsOf(nodeId: number): Promise<string> {
    const url = `${this.adminUrls[nodeId - 1]!.replace('wss', 'https')}/metrics`;
    const [response] = (await once(request(url, this.tls).end(), 'response')) as [IncomingMessage];
    return await textOf(response);
  }

  readonly stream: TextStream = {
    create: () => this.send('PUT'),
    append: async (text, seq) => {
      const producer = { 'producer-id': 'writer', 'producer-epoch': 0, 'producer-seq': seq };
      return (await this.send('POST', '', seq === undefined ? {} : producer, text)).position;
    },
    read: async () => {
      for (let [from, text] = ['-1', '']; ;) {
        const { body, position, isUpToDate, status } = await this.send('GET', `?offset=${from}`);
        assert.equal(status, 200);
        [from, text] = [position, text + body];
        if (isUpToDate) return text;
      }
    },
    isGone: async (position) => (await this.send('GET', `?offset=${position}`)).status === 410,
  };

  /** Uses the last host, which keeps its disk until all are lost. */
  private send(method: string, query = '', more = {}, text = '') {
    const url = `${this.adminUrls.at(-1)!.replace('wss', 'https')}/v1/stream/chat${query}`;
    const options = { ...this.tls, method, headers: { 'content-type': 'text/plain', ...more } };
    return this.admin.use(async () => {
      const [response] = (await once(request(url, options).end(text), 'response')) as [
        IncomingMessage,
      ];
      const [{ statusCode: status = 0, headers }, body] = [response, await textOf(response)];
      if (status === 503 || status === 504) throw new BrokerError('REQUEST_TIMED_OUT', body);
      assert.ok(status < 300 || status === 410, `${status} ${body}`);
      const position = String(headers['stream-next-offset']);
      return { status, body, position, isUpToDate: 'stream-up-to-date' in headers };
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.processes.stop();
  }
}
