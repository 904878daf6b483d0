/** Real brokers with something to show at every path of the HTTP API. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { bothProtocols, urlForUsers } from '../../e2e/cluster/both-protocols.ts';
import { ROOT } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { HOST } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';

const STREAM_TYPES: Readonly<Record<string, string>> = {
  'chat-17': 'application/json',
  'logs/today': 'text/plain',
  upload: 'application/octet-stream',
};
/** Live reads go to this stream, because they end at once. Nothing else names it. */
const CLOSED_STREAM = 'finished';

/** Values of path parameters that exist, for hooks.py. */
export const NAMES = {
  topic: [
    'orders',
    'orders',
    'prices',
    'mails',
    'moving',
    '__cluster_metadata',
    '__flotilla_scheduled',
  ],
  partition: [0, 0, 1],
  group: ['billing', 'shipping', 'mailer', 'stopped'],
  broker: [1, 2, 3],
  id: ['1', '2', '3'],
  name: Object.keys(STREAM_TYPES),
  closedStream: CLOSED_STREAM,
};

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'id', type: ['null', 'long'] }] };
const SCHEMAS: Readonly<Record<string, object>> = {
  '/schemas/ids/1': { schema: JSON.stringify(ORDER) },
  '/schemas/ids/2': {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; enum E { A = 0; } message M { map<string, E> a = 1; int32 b = 2; }',
  },
  '/schemas/ids/3': { schemaType: 'JSON', schema: '{}' },
};

const COMMANDS = [
  'topic create moving --replication-factor 2',
  'acl add shop all topic orders',
  'acl add shop read topic streams',
  'acl add shop read group billing',
  'quota set --for-user shop request_percentage=62.5',
  'user add shop',
];

export class BusyCluster implements AsyncDisposable {
  readonly cluster: ClusterProcesses;
  readonly openUrl: string;
  /** The listener that requires a token. */
  readonly loginUrl: string;
  private readonly issuerPath: string;
  private readonly registry: Server;
  private readonly kafka: Kafka;

  private constructor(cluster: ClusterProcesses, issuerPath: string, registry: Server) {
    this.cluster = cluster;
    this.issuerPath = issuerPath;
    this.registry = registry;
    this.openUrl = cluster.place(1).url.replace('ws:', 'http:');
    this.loginUrl = urlForUsers(cluster.place(1)).replace('ws:', 'http:');
    this.kafka = new Kafka({ brokers: [cluster.place(1).url], logLevel: logLevel.NOTHING });
  }

  static async start(): Promise<BusyCluster> {
    const issuerPath = mkdtempSync(join(tmpdir(), 'flotilla-issuer-'));
    // The first token creates the issuer's key.
    tokenFrom(issuerPath);
    const registry = await startRegistry();
    const cluster = await ClusterProcesses.start({
      settingsOf: bothProtocols,
      settings: {
        'auto.create.topics.enable': false,
        'schema.registry.url': `http://${HOST}:${(registry.address() as AddressInfo).port}`,
        'sasl.enabled.mechanisms': 'OAUTHBEARER,SCRAM-SHA-256',
        'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(join(issuerPath, 'issuer.json')).href,
        'sasl.oauthbearer.expected.issuer': 'https://login.example.org',
        'sasl.oauthbearer.expected.audience': 'flotilla',
      },
    });
    const busy = new BusyCluster(cluster, issuerPath, registry);
    try {
      await busy.fill();
    } catch (error) {
      await busy[Symbol.asyncDispose]();
      throw error;
    }
    return busy;
  }

  /** A token of a user who may use one topic and one group, and read the streams. */
  newToken(): string {
    return tokenFrom(this.issuerPath);
  }

  /** Kills broker 3, and starts a partition move that cannot finish without it. */
  async loseBroker(): Promise<void> {
    await this.command('topic reassign moving --to 0:1,2 --watch --yes');
    await this.cluster.kill9(3);
    await this.cluster.waitLed();
    await this.command('topic reassign moving --to 0:1,2,3 --yes');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kafka.close();
    await this.cluster.stop();
    this.registry.close();
    rmSync(this.issuerPath, { recursive: true });
  }

  private async fill(): Promise<void> {
    const { cluster, kafka } = this;
    await cluster.createTopic('orders', 2);
    await cluster.createTopic('prices', 2, { 'cleanup.policy': 'compact' });
    await cluster.createTopic('mails');
    for (const command of COMMANDS) await this.command(command);

    const [orders, mails] = [kafka.topic('orders'), kafka.topic('mails')];
    await orders.send(['ann', 'bob', 'eve'].map((key) => ({ key, value: { key } })));
    await orders.schedule({ id: 'cart-17', key: '17', value: {} }, { delay: '24h' });
    await this.command('group seek stopped --topic orders --to start --execute');
    for (const [groupId, groupProtocol] of [
      ['billing', 'classic'],
      ['shipping', 'consumer'],
    ] as const) {
      const consumer = kafka.consumer({ groupId, groupProtocol });
      await consumer.connect();
      await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
      await consumer.run({ eachMessage: async () => undefined });
    }
    await mails.send({ value: 'postponed' });
    await mails.worker({ groupId: 'mailer' }).run(async (job) => job.postpone('10m'));

    const producer = kafka.producer({ transactionalId: 'checkout', transactionTimeout: 900_000 });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'mails', messages: [{ value: 'uncommitted' }] });

    for (const [name, type] of Object.entries(STREAM_TYPES)) {
      await this.createStream(name, { 'Content-Type': type });
    }
    await this.createStream(CLOSED_STREAM, { 'Stream-Closed': 'true', 'Stream-TTL': '86400' });
    // Otherwise, most of the generated expiry times would be rejected.
    await this.command('topic config streams --set retention.ms=-1 --yes');
    await cluster.waitLed();
  }

  private async createStream(name: string, headers: Record<string, string>): Promise<void> {
    const request = { method: 'PUT', headers, body: '"first"' };
    const response = await fetch(`${this.openUrl}/v1/stream/${name}`, request);
    assert.equal(response.status, 201, await response.text());
  }

  private async command(line: string): Promise<void> {
    const args = [...line.split(' '), '--broker', this.cluster.place(1).url];
    const { code, stderr } = await flotilla(args, { input: 'the password of a new user' });
    assert.equal(code, 0, `${line}: ${stderr}`);
  }
}

function tokenFrom(cwd: string): string {
  const args = [join(ROOT, 'docs/examples/token.mjs'), 'shop', '[{"operations":["all"]}]'];
  return execFileSync(process.execPath, args, { cwd, encoding: 'utf8' }).trim();
}

async function startRegistry(): Promise<Server> {
  const server = createServer(({ url = '' }, response) => {
    const schema = SCHEMAS[url.split('?')[0]!];
    response.writeHead(schema === undefined ? 404 : 200, { 'Content-Type': 'application/json' });
    response.end(JSON.stringify(schema ?? { error_code: 40403, message: 'Schema not found' }));
  });
  await once(server.listen(0, HOST).unref(), 'listening');
  return server;
}
