// Goal: the HTTP routes respond correctly. Method: fetch and raw sockets against a real port, with
// a fake broker.
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage, type Server } from 'node:http';
import { connect as connectTcp, type AddressInfo, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/client/system-clock.ts';
import {
  startHttpGateway,
  type HttpGateway,
  type HttpGatewayOptions,
} from '../../../src/gateway/http/server.ts';
import { encodeMemberAssignment } from '../../../src/client/consumer/assigner-protocol.ts';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import type { GroupRequest, GroupResponse } from '../../../src/api/group/requests.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, offset, term } from '../../../src/model/ids.ts';
import { NetworkFault } from '../../../src/platform/network.ts';
import { brokerWith, CLUSTER_ID, recordingLogger, silentMeter, TOPIC_ID } from './broker.ts';

let gateway: HttpGateway | undefined;
afterEach(async () => {
  await gateway?.close();
  gateway = undefined;
});

async function start(options: Partial<HttpGatewayOptions> = {}): Promise<string> {
  gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: brokerWith(),
    readiness: () => [],
    metricsText: () => Promise.resolve('up 1\n'),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    ...options,
  });
  return `http://127.0.0.1:${gateway.address.port}`;
}

const TOPIC = {
  name: 'demo',
  topicId: TOPIC_ID,
  partitions: [
    {
      partition: 0,
      leader: nodeId(1),
      leaderEpoch: term(2),
      replicas: [nodeId(1)],
      inSyncReplicas: [nodeId(1)],
    },
    { partition: 1, leader: undefined, leaderEpoch: term(0), replicas: [], inSyncReplicas: [] },
  ],
};

const HEALTH = {
  isHealthy: true,
  reasons: [],
  brokersConnected: 3,
  brokersKnown: 3,
  partitions: 2,
  partitionsWithoutLeader: 0,
  partitionsUnderReplicated: 0,
};

describe('the health and metrics endpoints', () => {
  it('/livez is ok as long as the process responds', async () => {
    const response = await fetch(
      `${await start({ readiness: () => ['The log is recovering.'] })}/livez`,
    );
    expect([response.status, await response.text()]).toEqual([200, 'ok\n']);
  });

  it('/readyz gives the reasons why the broker is not ready', async () => {
    const reasons = ['The log is recovering.'];
    const url = await start({ readiness: () => reasons });
    const notReady = await fetch(`${url}/readyz`);
    expect([notReady.status, await notReady.json()]).toEqual([503, { ready: false, reasons }]);
    reasons.pop();
    const ready = await fetch(`${url}/readyz`);
    expect([ready.status, await ready.json()]).toEqual([200, { ready: true, reasons: [] }]);
  });

  it('/metrics returns the metrics as text', async () => {
    const response = await fetch(`${await start()}/metrics`);
    expect(response.headers.get('content-type')).toMatch(/^text\/plain; version=0\.0\.4/);
    expect(await response.text()).toBe('up 1\n');
  });
});

describe('the JSON routes', () => {
  it('/v1/cluster describes the brokers and their health', async () => {
    const url = await start({
      broker: brokerWith({ clusterHealth: () => Promise.resolve(HEALTH) }),
    });
    const response = await fetch(`${url}/v1/cluster`);
    expect(response.headers.get('content-type')).toMatch(/^application\/json/);
    expect(await response.json()).toMatchObject({
      clusterId: CLUSTER_ID,
      controller: 2,
      health: HEALTH,
    });
  });

  it('a request with an out-of-range broker id gets 404', async () => {
    const url = await start();
    for (const part of ['settings', 'disk']) {
      expect((await fetch(`${url}/v1/brokers/2147483648/${part}`)).status).toBe(404);
    }
  });

  it('/v1/topics and /v1/partitions include every field, and use null for unknown values', async () => {
    const url = await start({
      broker: brokerWith({ describeTopics: () => Promise.resolve([TOPIC]) }),
    });
    expect(await (await fetch(`${url}/v1/topics`)).json()).toMatchObject({
      topics: [{ name: 'demo' }],
    });
    expect(await (await fetch(`${url}/v1/partitions?x=y`)).json()).toEqual({
      partitions: [
        {
          topic: 'demo',
          topicId: TOPIC_ID,
          partition: 0,
          leader: 1,
          leaderEpoch: 2,
          replicas: [1],
          inSyncReplicas: [1],
        },
        {
          topic: 'demo',
          topicId: TOPIC_ID,
          partition: 1,
          leader: null,
          leaderEpoch: 0,
          replicas: [],
          inSyncReplicas: [],
        },
      ],
    });
  });

  it('/v1/groups lists groups, and /v1/groups/ID shows members, offsets and lag', async () => {
    const asked: string[] = [];
    const member = { memberId: 'm-1', clientId: 'c', clientHost: '/h' };
    const group = (async (request: GroupRequest): Promise<GroupResponse> => {
      asked.push(JSON.stringify(request));
      const listed = { groupId: 'a/b', protocolType: 'consumer', state: 'Stable' } as const;
      if (request.kind === 'list') return { kind: 'list', groups: [listed] };
      if (request.kind === 'describe') {
        const assignment = encodeMemberAssignment({ version: 0, assignment: { demo: [1, 2] } });
        const bytes = { metadata: new Uint8Array(3), assignment };
        const of = { generationId: 4, protocolName: 'range', members: [{ ...member, ...bytes }] };
        return { kind: 'describe', groups: [{ ...listed, ...of }] };
      }
      if (request.kind === 'inspect') {
        const samples = [
          { atMs: 10, lag: 1 },
          { atMs: 20, lag: 3 },
        ];
        const trail = { topic: 'demo', partition: 0, committedAtMs: 5, samples };
        const signs = { memberId: 'm-1', heardAtMs: 15, isAwaited: false, topics: ['demo'] };
        const times = { sessionTimeoutMs: 9, rebalanceTimeoutMs: 8 };
        return {
          kind: 'inspect',
          atMs: 21,
          members: [{ ...signs, ...times }],
          partitions: [trail],
        };
      }
      const offsets = [
        { topic: 'demo', partition: 0, offset: 7, metadata: 'mine' },
        { topic: 'demo', partition: 1, offset: 2, metadata: '' },
      ];
      return { kind: 'fetch-offsets', offsets };
    }) as BrokerApi['group'];
    const listOffsets: BrokerApi['listOffsets'] = async ({ partition, at }) => {
      if (partition === 1) throw new BrokerError('LEADER_NOT_AVAILABLE');
      const found = offset(at.kind === 'earliest' ? 4 : 10);
      const timestampMs = at.kind === 'record' ? 12 : undefined;
      return { offset: found, timestampMs, leaderEpoch: term(1) };
    };
    const unknown = { trend: null, committedAtMs: null, unreadSinceMs: null };
    const url = await start({ broker: brokerWith({ group, listOffsets }) });
    expect(await (await fetch(`${url}/v1/groups`)).json()).toEqual({
      groups: [{ groupId: 'a/b', protocolType: 'consumer', state: 'Stable' }],
    });
    const shown = await fetch(`${url}/v1/groups/${encodeURIComponent('a/b')}`);
    expect(await shown.json()).toEqual({
      allowed: ['read', 'delete', 'describe', 'describe-configs', 'alter-configs'],
      groupId: 'a/b',
      type: 'classic',
      state: 'Stable',
      generationId: 4,
      protocolType: 'consumer',
      protocolName: 'range',
      atMs: 21,
      members: [
        { ...member, groupInstanceId: null, heardAtMs: 15, joinedAtMs: null, sessionTimeoutMs: 9 },
      ],
      // One partition could not be queried, so a total would be misleading.
      lag: null,
      partitions: [
        {
          topic: 'demo',
          partition: 0,
          offset: 7,
          metadata: 'mine',
          logStartOffset: 4,
          highWatermark: 10,
          lag: 3,
          memberId: null,
          trend: 'growing',
          committedAtMs: 5,
          unreadSinceMs: 12,
          lags: [
            [10, 1],
            [20, 3],
          ],
        },
        {
          topic: 'demo',
          partition: 1,
          offset: 2,
          metadata: '',
          memberId: 'm-1',
          logStartOffset: null,
          highWatermark: null,
          lag: null,
          ...unknown,
          lags: [],
        },
        {
          topic: 'demo',
          partition: 2,
          offset: null,
          metadata: '',
          memberId: 'm-1',
          logStartOffset: 4,
          highWatermark: 10,
          lag: 6,
          ...unknown,
          unreadSinceMs: 12,
          lags: [],
        },
      ],
    });
    expect(asked).toContain('{"kind":"describe","groupIds":["a/b"]}');
  });

  it('/v1/groups/ID returns 404 for an unknown group, after a single call to the broker', async () => {
    const kinds: string[] = [];
    const group = (async (request: GroupRequest): Promise<GroupResponse> => {
      kinds.push(request.kind);
      const nothing = { generationId: 0, protocolType: '', protocolName: '', members: [] };
      return { kind: 'describe', groups: [{ groupId: 'x', state: 'Dead', ...nothing }] };
    }) as BrokerApi['group'];
    const url = await start({ broker: brokerWith({ group }) });
    const response = await fetch(`${url}/v1/groups/x`);
    expect(response.status).toBe(404);
    expect(await response.json()).toMatchObject({ error: { name: 'GROUP_ID_NOT_FOUND' } });
    expect(kinds).toEqual(['describe']);
    expect((await fetch(`${url}/v1/groups/%E0%A4%A`)).status).toBe(404);
    expect((await fetch(`${url}/v1/groups/a/b`)).status).toBe(404);
  });

  it('/v1/partitions/TOPIC/P describes one partition, the metadata partition included', async () => {
    const asked: unknown[] = [];
    const url = await start({
      broker: brokerWith({
        describePartition: (tp) => {
          asked.push(tp);
          return Promise.resolve({
            ...tp,
            topicId: TOPIC_ID,
            leader: undefined,
            leaderEpoch: term(0),
            replicas: [{ nodeId: nodeId(3), isReachable: false, reason: 'no connection' }],
          });
        },
      }),
    });
    expect(await (await fetch(`${url}/v1/partitions/demo/12`)).json()).toMatchObject({
      leader: null,
    });
    await fetch(`${url}/v1/partitions/__cluster_metadata/0`);
    expect(asked).toEqual([
      { topic: 'demo', partition: 12 },
      { topic: '__cluster_metadata', partition: 0 },
    ]);
  });

  it('return errors as JSON with the Kafka error name and a matching HTTP status, and hide the message of an unexpected error', async () => {
    const errors = [
      new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'No such topic.'),
      new BrokerError('LEADER_NOT_AVAILABLE'),
      new BrokerError('INVALID_REQUEST'),
      new Error('secret'),
    ];
    const url = await start({
      broker: brokerWith({ describePartition: () => Promise.reject(errors.shift()) }),
    });
    const ask = async (): Promise<[number, unknown]> => {
      const response = await fetch(`${url}/v1/partitions/demo/0`);
      return [response.status, await response.json()];
    };
    expect(await ask()).toEqual([
      404,
      { error: { name: 'UNKNOWN_TOPIC_OR_PARTITION', message: 'No such topic.' } },
    ]);
    expect((await ask())[0]).toBe(503);
    expect((await ask())[0]).toBe(400);
    const [status, body] = await ask();
    expect(status).toBe(500);
    expect(JSON.stringify(body)).not.toContain('secret');
  });
});

describe('HTTP request validation', () => {
  it('an unknown path gets 404 without a call to the broker', async () => {
    const url = await start();
    const paths = [
      ...[
        '/nope',
        '/v1',
        '/v1/',
        '/v1/partitions/demo',
        '/v1/partitions/demo/-1',
        '/v1/partitions/demo/x',
      ],
      ...[
        '/v1/partitions/..%2f..%2fetc/0',
        '/v1/partitions//0',
        `/v1/partitions/${'a'.repeat(250)}/0`,
      ],
      ...['/v1/partitions/demo/99999999999', '/livez/', '//livez', '/__proto__', '/constructor'],
    ];
    for (const path of paths) {
      const response = await fetch(url + path);
      expect([path, response.status]).toEqual([path, 404]);
      expect(await response.json()).toEqual({
        error: { name: 'NOT_FOUND', message: expect.any(String) },
      });
    }
  });

  it('a method other than GET and HEAD gets 405', async () => {
    const url = await start();
    for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS']) {
      const response = await fetch(`${url}/livez`, { method });
      expect([response.status, response.headers.get('allow')]).toEqual([405, 'GET, HEAD']);
    }
    const head = await fetch(`${url}/livez`, { method: 'HEAD' });
    expect([head.status, head.headers.get('content-length'), await head.text()]).toEqual([
      200,
      '3',
      '',
    ]);
  });

  it('a request whose Host header names another site gets 403, which prevents DNS rebinding', async () => {
    const url = new URL(await start());
    const status = (host: string): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const asked = httpRequest({ port: url.port, path: '/v1/cluster', headers: { Host: host } });
        asked.on('response', (response) => {
          response.resume();
          resolve(response.statusCode);
        });
        asked.on('error', reject).end();
      });
    expect(await status('evil.example')).toBe(403);
    for (const host of ['127.0.0.1', 'localhost:1', '[::1]:80', 'a.localhost']) {
      expect(await status(host)).not.toBe(403);
    }
  });

  it('a page from another origin cannot query an unsecured broker, whatever address the broker listens on', async () => {
    const listeners = [{ host: '0.0.0.0', port: 0 }];
    // The listener is configured as 0.0.0.0, but bind it to loopback, so that the test opens no
    // port to the network.
    const listen = async (server: Server) => {
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    };
    const open = { listeners, listen, advertisedHosts: ['broker-1'] };
    const statusOf = async (host: string, more = {}, options = {}): Promise<number | undefined> => {
      const url = new URL(await start({ ...open, ...options }));
      const headers = { Host: host, 'Accept-Language': '*', ...more };
      const asked = httpRequest({ port: url.port, path: '/metrics', headers }).end();
      const [response] = (await once(asked, 'response')) as [IncomingMessage];
      response.resume();
      await gateway!.close();
      return response.statusCode;
    };
    expect(await statusOf('evil.example:8080')).toBe(403);
    expect(await statusOf('broker-1:8080')).toBe(200);
    expect(await statusOf('10.0.0.1:8080')).toBe(200);
    const allowedOrigins = ['https://console.example'];
    expect(await statusOf('console.example', {}, { allowedOrigins })).toBe(200);
    // Non-browser clients send no Accept-Language header, and may use any host name for the broker.
    expect(await statusOf('flotilla.default.svc', { 'Accept-Language': [] })).toBe(200);
    expect(await statusOf('flotilla.default.svc', { 'Sec-Fetch-Mode': 'cors' })).toBe(200);
    const ofBrowser = { 'Sec-Fetch-Mode': 'cors', 'Sec-Fetch-Site': 'same-origin' };
    expect(await statusOf('evil.example', ofBrowser)).toBe(403);
  });

  it('the number of connections from one client address is limited', async () => {
    const limits = { connectionsPerAddressMax: 2 };
    const { port } = new URL(await start({ limits }));
    const open = async (): Promise<Socket> => {
      const socket = connectTcp(Number(port), '127.0.0.1').resume();
      socket.on('error', () => undefined);
      await once(socket, 'connect');
      return socket;
    };
    const [first, second, third] = [await open(), await open(), await open()];
    await once(third, 'close');
    first.destroy();
    second.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await once(second, 'data');
    second.destroy();
  });

  it('web pages from other origins are not allowed to read the responses or embed them in a frame', async () => {
    const response = await fetch(await start());
    expect(response.headers.get('content-security-policy')).toContain("default-src 'none'");
    expect(response.headers.get('access-control-allow-origin')).toBeNull();
    expect(await response.text()).toContain('/v1/partitions');
  });

  it('non-HTTP input, such as a TLS handshake on the plaintext listener, gets a 4xx response and is disconnected', async () => {
    const logger = recordingLogger();
    const url = new URL(await start({ logger }));
    for (const bytes of [Buffer.from('\x16\x03\x01\x02\x00garbage'), Buffer.alloc(20_000, 'a')]) {
      const socket = connectTcp(Number(url.port), '127.0.0.1');
      socket.on('error', () => {});
      socket.write(bytes);
      let answer = '';
      socket.on('data', (chunk) => (answer += chunk.toString()));
      await new Promise((resolve) => socket.once('close', resolve));
      expect(answer).toMatch(/^HTTP\/1\.1 4\d\d/);
    }
    expect(logger.warnings.map(({ fields }) => fields?.['reason'])).toEqual([
      'A TLS client (https or wss) connected to a plaintext listener.',
    ]);
  });
});

describe('the HTTP server', () => {
  it('fails with a one-sentence NetworkFault if the port is in use', async () => {
    const url = new URL(await start());
    const first = gateway;
    const again = start({ listeners: [{ host: '127.0.0.1', port: Number(url.port) }] });
    await expect(again).rejects.toBeInstanceOf(NetworkFault);
    await expect(again).rejects.toMatchObject({
      kind: 'address-in-use',
      message: `Another program is already listening on 127.0.0.1:${url.port}; set another http.port.`,
    });
    gateway = first;
  });

  it('returns offsets up to 2^53 as JSON numbers', async () => {
    const state = {
      logEnd: [2 ** 52, 1] as const,
      syncedEnd: [0, 0] as const,
      commitIndex: [0, 0] as const,
    };
    const replica = {
      ...state,
      nodeId: nodeId(1),
      isReachable: true as const,
      role: 'leader' as const,
      term: term(1),
      votedFor: nodeId(1),
      leader: nodeId(1),
      logStartOffset: offset(0),
      highWatermark: offset(2 ** 52),
    };
    const url = await start({
      broker: brokerWith({
        describePartition: (tp) =>
          Promise.resolve({
            ...tp,
            topicId: TOPIC_ID,
            leader: nodeId(1),
            leaderEpoch: term(1),
            replicas: [replica],
          }),
      }),
    });
    expect(await (await fetch(`${url}/v1/partitions/demo/0`)).json()).toMatchObject({
      replicas: [{ logEnd: [2 ** 52, 1], highWatermark: 2 ** 52 }],
    });
  });
});
