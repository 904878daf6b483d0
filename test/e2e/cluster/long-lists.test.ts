// Goal: no list in a request ends a broker with a heap of 256 MiB, or blocks it for long enough to
// cause an election.
// Method: sends each case of support/long-lists.ts at the greatest length that is accepted, with
// repeated and with missing names. A probe in the broker measures its longest turn in CPU time.
import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { createAcls } from '../../../src/broker/admin-operation-registry.ts';
import { KAFKA_LIMITS } from '../../../src/gateway/kafka/limits.ts';
import { planRequest } from '../../../src/gateway/kafka/request-lists.ts';
import { ENTRIES_MAX, entriesIn } from '../../../src/model/list-limits.ts';
import { decodeServerFrame, SUBPROTOCOL } from '../../../src/protocol/client-frame.ts';
import { flotilla } from '../../../src/protocol/generated/flotilla.js';
import { encodeRequest, type KafkaRequest } from '../../../src/protocol/kafka/frames.ts';
import { REQUEST_ELEMENTS_MAX } from '../../../src/protocol/kafka/wire-reader.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { jsonClient } from '../../support/json-socket.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import {
  GROUP,
  HTTP_CASES,
  JSON_RECORD,
  KAFKA_CASES,
  SINCE,
  SOCKET_CASES,
  TOPIC,
} from '../../support/long-lists.ts';
import { ROOT } from '../../tidy/sources.ts';

vi.setConfig({ testTimeout: 600_000, hookTimeout: 120_000 });

/** In the units of turn-probe.ts. One takes 30 to 60 ms on a slow machine; elections start at 600. */
const TURN_MAX = 20;
const NAMES = ['repeated', 'missing'] as const;
const MIB = 1024 * 1024;

let cluster: ClusterProcesses;
let topicId: string;
let probes = 0;

async function longestTurn(): Promise<number> {
  cluster.signal(1, 'SIGUSR2');
  probes += 1;
  const reports = () => [...cluster.logOf(1).matchAll(/^longest-turn (\S+).*\n/gm)];
  await vi.waitUntil(() => reports().length === probes, { timeout: 60_000, interval: 5 });
  return Number(reports().at(-1)![1]);
}

beforeAll(async () => {
  const node = `NODE_OPTIONS=--max-old-space-size=256 --import=${ROOT}test/support/turn-probe.ts`;
  cluster = await ClusterProcesses.start({
    brokers: 1,
    // The controller decides one change per tick.
    settings: {
      'raft.tick.ms': 1,
      'default.replication.factor': 1,
      'memory.bytes': 512 * MIB,
      'group.initial.rebalance.delay.ms': 0,
    },
    environmentOf: () => ({ wrapper: ['env', node] }),
  });
  const client = await cluster.client();
  ({ topicId } = await client.createTopic({ name: TOPIC, partitionCount: 200 }));
  const offsets = Array.from({ length: 200 }, (_, partition) => ({
    topic: TOPIC,
    partition,
    offset: 0,
    metadata: 'm'.repeat(4000),
  }));
  const member = { groupId: GROUP, generationId: -1, memberId: '' };
  await vi.waitFor(() => client.group({ kind: 'commit-offsets', ...member, offsets }), 60_000);
  const rule = { resource: 'topic', pattern: 'literal', host: '*', permission: 'allow' } as const;
  const acls = Array.from({ length: 2000 }, (_, at) => ({ name: TOPIC, principal: `User:${at}` }));
  await client.ask(
    createAcls,
    acls.map((acl) => ({ ...rule, ...acl, operation: 'read' as const })),
  );
  await longestTurn();
});

afterEach(async () => {
  expect(cluster.isRunning(1), cluster.logOf(1).slice(-2000)).toBe(true);
  expect(await longestTurn()).toBeLessThan(TURN_MAX);
});

afterAll(() => cluster.stop());

function withNames<Case extends { readonly title: string }>(cases: readonly Case[]) {
  return cases.flatMap((one) =>
    NAMES.map((names) => [`${one.title}, ${names}`, one, names] as const),
  );
}

function elementsIn(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  const own = Array.isArray(value) ? value.length : 0;
  return Object.values(value).reduce<number>((sum, one) => sum + elementsIn(one), own);
}

/** The most entries whose encoding fits. Missing names are longest at the end of a list. */
function fitting(sizeOf: (count: number) => number, bytesMax: number): number {
  const each = (sizeOf(3000) - sizeOf(2000)) / 1000;
  return Math.floor((bytesMax - 1000) / (each * 1.2 + 0.01));
}

const kafkaCases = withNames(KAFKA_CASES);

test.for(kafkaCases)('%s', async ([, { name, version, body }, names]) => {
  const call = { kind: 'request', name, version, correlationId: 1, clientId: '' } as const;
  const bodyOf = (count: number) => body({ count, names, topicId });
  const sizeOf = (count: number) =>
    encodeRequest(call, bodyOf(count)).reduce((sum, { length }) => sum + length, 0);
  const elements = elementsIn(bodyOf(2)) - elementsIn(bodyOf(1));
  const decodable = Math.floor((REQUEST_ELEMENTS_MAX - 10) / elements);
  const longest = Math.min(fitting(sizeOf, KAFKA_LIMITS.requestBytesMax), decodable);
  const isAccepted = (count: number) =>
    planRequest({ ...call, body: bodyOf(count) } as KafkaRequest).kind !== 'refused';
  const each = Math.max(entriesIn(bodyOf(2)) - entriesIn(bodyOf(1)), 1);
  const accepted = [longest, (100_000 - 5) / each, ENTRIES_MAX, (ENTRIES_MAX - 5) / each, 10_000]
    .map(Math.floor)
    .filter((count) => count <= longest)
    .sort((a, b) => b - a)
    .find(isAccepted)!;
  await using client = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
  // A refusal must be cheap too.
  if (accepted < longest) {
    const refusal = await client.ask(name, version, bodyOf(longest));
    expect(/rrorCode":42\b/.test(JSON.stringify(refusal))).toBe(true);
  }
  await expect(client.ask(name, version, bodyOf(accepted))).resolves.toBeDefined();
});

const socketCases = withNames(SOCKET_CASES);

test.for(socketCases)('WebSocket %s', async ([, { frame }, names]) => {
  const frameOf = (count: number) => frame({ count, names, topicId });
  const socket = new WebSocket(cluster.urls[0]!, SUBPROTOCOL);
  const ask = async (bytes: Uint8Array) => {
    socket.send(bytes);
    const [data] = (await once(socket, 'message')) as [Buffer];
    return decodeServerFrame(data);
  };
  try {
    await once(socket, 'open');
    const hello = { protocolVersionMin: 1, protocolVersionMax: 1 };
    await ask(flotilla.v1.ClientFrame.encode({ correlationId: 1, hello }).finish());
    let count = Math.min(
      fitting((some) => frameOf(some).length, MIB),
      MIB,
    );
    while (frameOf(count).length > MIB) count = Math.floor(count * 0.9);
    for (const most of [count, ENTRIES_MAX - 5, 10_000, 1000]) {
      if (most > count) continue;
      const { error } = await ask(frameOf(most));
      expect(error?.name).not.toBe('UNKNOWN_SERVER_ERROR');
      if (error?.name !== 'INVALID_REQUEST') break;
    }
  } finally {
    socket.terminate();
  }
});

test.for(HTTP_CASES)('HTTP $operation, case %#', async ({ operation, query, type, body }) => {
  const [method, template] = operation.split(' ') as [string, string];
  const path = template.replace('{topic}', TOPIC).replace('{name}', `s${template.length}`);
  const response = await fetch(`${cluster.urls[0]!.replace('ws', 'http')}${path}?${query ?? ''}`, {
    method,
    headers: { 'content-type': type ?? 'text/plain' },
    body: body ?? null,
  });
  await response.arrayBuffer();
  expect([200, 201, 204, 400, 404]).toContain(response.status);
});

test('a JSON socket writes a record with 90,000 headers, and reads from the longest positions', async () => {
  const url = `${cluster.urls[0]}/v1/topics/${TOPIC}/records`;
  using writer = await jsonClient(url);
  writer.send(JSON_RECORD);
  await vi.waitUntil(() => writer.frames.length > 0, { timeout: 60_000 });
  expect(writer.frames).toMatchObject([{ offset: expect.any(Number) }]);
  for (const since of SINCE) {
    using reader = await jsonClient(`${url}?until=now&since=${since}`);
    expect([1000, 1008]).toContain(await reader.closed);
  }
});
