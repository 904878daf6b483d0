// Goal: TLS works for every client protocol and between brokers, and clients and brokers are
// identified by their certificates.
// Method: runs broker processes with mutual TLS. One user has all permissions, and another has
// none.
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { connect } from 'node:tls';
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { socketFactory } from '../../../src/client/kafkajs/index.ts';
import { Kafka as FlotillaKafka } from '../../../src/client/node/kafka.ts';
import { createAcls } from '../../../src/broker/admin-operation-registry.ts';
import { CLUSTER_NAME } from '../../../src/model/acl.ts';
import { TestAuthority, type CertificateFiles } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';

const TOPIC = 'secrets';
const authority = new TestAuthority();
const alice = authority.issue('alice', { owner: 'user' });
const bob = authority.issue('bob', { owner: 'user' });
const ca = authority.ca.certificate;
const broker = authority.issue('broker');
const sslOf = ({ certificate: cert, key }: CertificateFiles) => ({ ca, cert, key });
type Ssl = Partial<ReturnType<typeof sslOf>>;
let cluster: ClusterProcesses;
let securePorts: readonly number[];

beforeAll(async () => {
  securePorts = await freePorts(3);
  cluster = await ClusterProcesses.start({
    settings: {
      'peer.ssl': 'required',
      'ssl.certificate.location': broker.certificateFile,
      'ssl.key.location': broker.keyFile,
      'ssl.ca.location': authority.caFile,
      'ssl.client.auth': 'requested',
      'anonymous.access': 'all',
      'ssl.principal.mapping.rules': 'RULE:^CN=([^,]+)$/$1/',
      'listener.security.protocol.map': 'PLAINTEXT:SSL,SECURE:SSL',
      'super.users': 'User:alice',
    },
    settingsOf: ({ nodeId, httpPort }) => ({
      'http.host': null,
      'http.port': null,
      'http.listeners': `HTTP://${HOST}:${httpPort},SECURE://${HOST}:${securePorts[nodeId - 1]}`,
    }),
  });
  await cluster.createTopic(TOPIC, 3);
  const rule = { permission: 'allow', pattern: 'literal', host: '*' } as const;
  const anonymous = { ...rule, principal: 'User:ANONYMOUS' };
  await cluster.ask((client) =>
    client.ask(createAcls, [
      { ...anonymous, operation: 'write', resource: 'topic', name: TOPIC },
      { ...anonymous, operation: 'describe', resource: 'cluster', name: CLUSTER_NAME },
    ]),
  );
});

afterAll(async () => {
  await cluster?.stop();
  authority[Symbol.dispose]();
});

function serialAt(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: HOST, port, ca }, () => {
      resolve(socket.getPeerX509Certificate()!.serialNumber);
      socket.destroy();
    });
    socket.on('error', reject);
  });
}

/** Writes to every partition, and therefore to every broker. */
async function writeWith(config: KafkaConfig): Promise<void> {
  const producer = new Kafka({ ...config, logLevel: logLevel.NOTHING }).producer({
    retry: { retries: 2 },
  });
  await producer.connect();
  const messages = [0, 1, 2].map((partition) => ({ partition, value: 'hello' }));
  try {
    await producer.send({ topic: TOPIC, messages });
  } finally {
    await producer.disconnect();
  }
}

describe('Kafka clients', () => {
  const write = (ssl: Ssl) => writeWith({ brokers: cluster.kafkaAddresses, ssl });

  it('are authenticated by their certificates', async () => {
    await write(sslOf(alice));
    await expect(write(sslOf(bob))).rejects.toThrow(/not authorized/i);
  });

  it('without a certificate get the permissions of the anonymous user if client certificates are optional', async () => {
    await write({ ca });
    const admin = new Kafka({
      brokers: cluster.kafkaAddresses,
      ssl: { ca },
      retry: { retries: 0 },
      logLevel: logLevel.NOTHING,
    }).admin();
    await admin.connect();
    const topics = [{ topic: 'theirs' }];
    await expect(admin.createTopics({ topics })).rejects.toThrow(/not authorized|topic creation/i);
    await admin.disconnect();
  });
});

describe('HTTP and WebSocket clients', () => {
  function topicsSeenBy(user: CertificateFiles): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = { host: HOST, port: securePorts[0], path: '/v1/topics', ...sslOf(user) };
      const asking = request(options, (response) => {
        let text = '';
        response.on('data', (piece) => (text += String(piece)));
        response.on('end', () => resolve(text));
      });
      asking.on('error', reject).end();
    });
  }

  it('see only the topics that their user is authorized for when they list topics over HTTPS', async () => {
    expect(await topicsSeenBy(alice)).toContain(TOPIC);
    expect(await topicsSeenBy(bob)).not.toContain(TOPIC);
  });

  it('are authenticated by their certificates over wss', async () => {
    const topicsOf = async (ssl: Ssl): Promise<number> => {
      const admin = new FlotillaKafka({ brokers: [`${HOST}:${securePorts[1]}`], ssl }).admin();
      await admin.connect();
      try {
        return (await admin.listTopics()).length;
      } finally {
        await admin.disconnect();
      }
    };
    expect(await topicsOf(sslOf(alice))).toBe(1);
    expect(await topicsOf(sslOf(bob))).toBe(0);
    expect(await topicsOf({ ca })).toBe(1);
  });

  it('connect to a partition leader over wss with their certificate, although it also offers ws', async () => {
    const topic = 'direct';
    await cluster.createTopic(topic, 1);
    const urls = securePorts.map((port) => `wss://${HOST}:${port}`);
    const used = new Set<string>();
    let isDirect = false;
    // At least one of the two starts on a follower. Only alice may write to this topic.
    const writers = urls.slice(0, 2).map(async (url) => {
      await using producer = new FlotillaKafka({ brokers: [url], ssl: sslOf(alice) }).producer({
        batchBytes: 100,
      });
      producer.on('producer.network.request', ({ payload }) => {
        used.add(payload.broker);
        isDirect ||= payload.apiName === 'Produce' && payload.broker !== url;
      });
      await producer.connect();
      const send = () => producer.send({ topic, messages: [{ value: 'x'.repeat(100) }] });
      await eventually(async () => {
        await Promise.all(Array.from({ length: 20 }, send));
        expect(isDirect).toBe(true);
      });
      await send();
    });
    await Promise.all(writers);
    expect(urls).toEqual(expect.arrayContaining([...used]));
  });

  it('are authorized as the user in their certificate even when their connection is tunneled to another broker', async () => {
    const write = async (ssl: Ssl): Promise<void> => {
      const urls = `wss://${HOST}:${securePorts[0]}`;
      await writeWith({ brokers: ['flotilla:9092'], ssl, socketFactory: socketFactory(urls) });
    };
    await write(sslOf(alice));
    await expect(write(sslOf(bob))).rejects.toThrow(/not authorized/i);
  });
});

describe('a renewed certificate', () => {
  /** The certificate that a broker presents on each listener. */
  const shown = (): Promise<string[]> =>
    Promise.all([cluster.place(1).kafkaPort, securePorts[0]!].map(serialAt));
  const logged = (event: string): Promise<boolean> =>
    cluster.until(event, () =>
      Promise.resolve(cluster.nodeIds.every((id) => cluster.logOf(id).includes(event))),
    );

  it('is used for new connections if it is valid and ignored if it is not, without interrupting connected producers', async () => {
    const over = new AbortController();
    const kafkajs = new Kafka({
      brokers: cluster.kafkaAddresses,
      ssl: { ca },
      logLevel: logLevel.NOTHING,
    });
    const brokers = securePorts.map((port) => `${HOST}:${port}`);
    const writers = [kafkajs, new FlotillaKafka({ brokers, ssl: { ca } })].map(async (kafka) => {
      const producer = kafka.producer();
      await producer.connect();
      let count = 0;
      for (; !over.signal.aborted; count += 1)
        await producer.send({ topic: TOPIC, messages: [{ value: 'x' }] });
      await producer.disconnect();
      return count;
    });

    const before = await shown();
    const { certificate } = authority.issue('broker');
    await logged('certificate-renewed');
    const renewed = await shown();
    const { serialNumber } = new X509Certificate(certificate);
    expect(renewed).toEqual([serialNumber, serialNumber]);
    expect(before).not.toContain(serialNumber);

    writeFileSync(broker.certificateFile, certificate.slice(0, 99));
    await logged('certificate-not-renewed');
    expect(await shown()).toEqual(renewed);
    over.abort();
    for (const count of await Promise.all(writers)) expect(count).toBeGreaterThan(0);
  });
});

describe('CLI commands', () => {
  const run = (command: string, scheme: string, env: Readonly<Record<string, string>> = {}) =>
    flotilla([...command.split(' '), '--broker', `${scheme}://${HOST}:${securePorts[0]}`], { env });

  it('read the CA and their certificate from the environment', async () => {
    const FLOTILLA_CA = authority.caFile;
    const { certificateFile: FLOTILLA_CERT, keyFile: FLOTILLA_KEY } = alice;
    const { stdout } = await run('topic list', 'https', {
      FLOTILLA_CA,
      FLOTILLA_CERT,
      FLOTILLA_KEY,
    });
    expect(stdout.toString()).toContain(TOPIC);
    const described = await run('cluster describe', 'wss', { FLOTILLA_CA });
    expect(described.stdout.toString()).toContain(`wss://${HOST}:${securePorts[2]}`);
    const { stderr } = await run('topic list', 'wss', { FLOTILLA_CA, FLOTILLA_CERT });
    expect(stderr).toContain('set both FLOTILLA_CERT and FLOTILLA_KEY');
  });

  it('explain why they cannot connect, and what to do', async () => {
    const unknown = await run('topic list', 'wss');
    expect(unknown.stderr).toMatch(
      /^Error: Cannot connect to .*: the certificate of the broker comes from an authority \(CA\) that is not trusted here .*\nNext: .*export FLOTILLA_CA=/,
    );
    const forKafka = `wss://${HOST}:${cluster.place(1).kafkaPort}`;
    const env = { FLOTILLA_CA: authority.caFile };
    const { stderr } = await flotilla(['topic', 'list', '--broker', forKafka], { env });
    expect(stderr).toContain('is a port for Kafka clients');
    const plain = await run('topic list', 'ws');
    expect(plain.stderr).toMatch(/closed without a response; .*use wss:\/\/ if it requires TLS/);
  });
});
