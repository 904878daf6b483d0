// Goal: internal clients and external clients, which reach the brokers on different ports, work at
// the same time. Method: broker processes with two listeners per protocol. A proxy forwards the
// external ports, like Docker's port mapping. An external client that was given an internal address
// would bypass the proxy.
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { Kafka as FlotillaKafka } from '../../../src/client/node/kafka.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { CuttingProxy } from '../../support/cutting-proxy.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';

const BROKERS = [1, 2, 3];

/** The proxies in front of one broker's external listeners, and that broker's listener settings. */
interface Outside {
  readonly kafka: CuttingProxy;
  readonly http: CuttingProxy;
  readonly settings: Record<string, string | null>;
}

let cluster: ClusterProcesses;
let outside: readonly Outside[];

async function openOutside(): Promise<Outside> {
  const [kafkaIn, kafkaOut, httpIn, httpOut] = await freePorts(4);
  const kafka = await CuttingProxy.start(kafkaOut!);
  const http = await CuttingProxy.start(httpOut!);
  return {
    kafka,
    http,
    settings: {
      'kafka.host': null,
      'kafka.port': null,
      'http.host': null,
      'http.port': null,
      listeners: `INTERNAL://${HOST}:${kafkaIn},EXTERNAL://${HOST}:${kafkaOut}`,
      'advertised.listeners': `EXTERNAL://localhost:${kafka.port}`,
      'http.listeners': `INTERNAL://${HOST}:${httpIn},EXTERNAL://${HOST}:${httpOut}`,
      'advertised.http.listeners': `EXTERNAL://localhost:${http.port}`,
    },
  };
}

/**
 * Returns one address per broker: that of the listener at index `at` in the broker's
 * comma-separated `setting`.
 */
function addressesAt(setting: 'listeners' | 'http.listeners', at: number): string[] {
  return outside.map(({ settings }) => settings[setting]!.split(',')[at]!.replace(/^\w+:\/\//, ''));
}

beforeAll(async () => {
  outside = await Promise.all(BROKERS.map(openOutside));
  cluster = await ClusterProcesses.format({
    environmentOf: (nodeId) => ({ settings: outside[nodeId - 1]!.settings }),
  });
  cluster.startAll();
  await cluster.until('a topic is made and led', async () => {
    const client = await connect(`ws://${addressesAt('http.listeners', 0)[0]}`);
    try {
      await client.createTopic({ name: 'places', partitionCount: 3, replicationFactor: 3 });
      return true;
    } finally {
      await client.close();
    }
  });
});

afterAll(async () => {
  await cluster?.stop();
  for (const { kafka, http } of outside ?? []) {
    await kafka[Symbol.asyncDispose]();
    await http[Symbol.asyncDispose]();
  }
});

describe('Kafka clients', () => {
  async function brokersSeenFrom(broker: string): Promise<string[]> {
    const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
    const admin = kafka.admin();
    const producer = kafka.producer();
    await Promise.all([admin.connect(), producer.connect()]);
    try {
      const messages = [0, 1, 2].map((partition) => ({ partition, value: broker }));
      const receipts = await producer.send({ topic: 'places', messages });
      expect(receipts.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0]);
      const { brokers } = await admin.describeCluster();
      return brokers.map(({ host, port }) => `${host}:${port}`);
    } finally {
      await Promise.all([admin.disconnect(), producer.disconnect()]);
    }
  }

  it('on the internal listener get the internal addresses', async () => {
    const inner = addressesAt('listeners', 0);
    expect(await brokersSeenFrom(inner[1]!)).toEqual(inner);
  });

  it('on the external listener get the external addresses, and reach every leader through them', async () => {
    const outer = outside.map(({ kafka }) => `localhost:${kafka.port}`);
    expect(await brokersSeenFrom(outer[1]!)).toEqual(outer);
  });
});

describe('WebSocket clients', () => {
  async function brokersSeenFrom(url: string): Promise<string[]> {
    const admin = new FlotillaKafka({ brokers: [url] }).admin();
    await admin.connect();
    const { brokers } = await admin.describeCluster();
    await admin.disconnect();
    return brokers.map(({ host, port }) => `${host}:${port}`);
  }

  it('get the addresses of the listener that they connected to', async () => {
    const inner = addressesAt('http.listeners', 0);
    const outer = outside.map(({ http }) => `localhost:${http.port}`);
    expect(await brokersSeenFrom(`ws://${inner[0]}`)).toEqual(inner);
    expect(await brokersSeenFrom(`ws://${outer[0]}`)).toEqual(outer);
  });

  it('on the external listener keep producing after their only bootstrap broker stops', async () => {
    const [first] = outside;
    const kafka = new FlotillaKafka({ brokers: [first!.http.url] });
    const producer = kafka.producer();
    await producer.connect();
    const send = () => producer.send({ topic: 'places', messages: [{ value: 'still' }] });
    await send();
    await cluster.stopBroker(1);
    await send();
    await producer.disconnect();
    expect(outside.slice(1).some(({ http }) => http.hasServed)).toBe(true);
  });

  it("that request /v1/cluster over HTTP on the external listener get the brokers' external addresses", async () => {
    const at = outside[1]!.http;
    const answer = await fetch(`http://${HOST}:${at.port}/v1/cluster`);
    const { brokers } = (await answer.json()) as { brokers: { host: string; httpPort: number }[] };
    expect(brokers[1]).toMatchObject({ host: 'localhost', httpPort: at.port });
  });
});
