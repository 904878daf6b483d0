// Goal: in every state of a broker, every client of it gets a current answer, a wait or a retriable
// error, and the current answer in the end.
// Method: brokers on real sockets. Topics, configs and ACLs change while broker X is in one of
// `STATES`. Then all `SURFACES` start at X. A slow machine only gives them less time to be wrong.
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { deleteAcls } from '../../../src/broker/admin-operation-registry.ts';
import type { Kafka } from '../../../src/client/node/kafka.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC, partitionKey } from '../../../src/model/topic-partition.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { eventually } from '../../support/eventually.ts';
import { addAcls, eventsOf, httpUrlOf, nodeOf, startListener } from '../../support/http-data.ts';
import { endOf, jsonClient } from '../../support/json-socket.ts';
import { flotilla } from '../../support/run-command.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { hasKcat } from '../kafka/kcat-idempotent.ts';

/** Broker 1 reaches all others, and makes the changes. */
const [CONTROLLER, X] = [2, 3];
const RECORDS = 24;
/** The key, and its partition among four. */
const [KEY, PARTITION] = ['k2', 1];
const LARGE = 'x'.repeat(5000);
const FAULT_MS = 3000;

type Step = (cluster: TestCluster) => unknown;

interface State {
  /** Runs before the changes. */
  readonly begin?: Step;
  /** Runs after them. */
  readonly after?: Step;
  /** Runs while the clients do. If it is absent, they must succeed without a repair. */
  readonly end?: Step;
}

const idsOf = (cluster: TestCluster) => cluster.brokers.map(({ id }) => id);
const othersOf = (cluster: TestCluster) => idsOf(cluster).filter((id) => id !== X);
const metadataOf = (cluster: TestCluster) =>
  nodeOf(cluster, X).replicas.replica(partitionKey(METADATA_PARTITION))!;
const isolate: Step = (cluster) => cluster.partition(X, othersOf(cluster));
const heal: Step = (cluster) => cluster.heal();
const restart: Step = (cluster) => cluster.kill(X).then(() => cluster.restart(X));
const startFirst: Step = (cluster) =>
  Promise.all(idsOf(cluster).map((id) => cluster.crash(id))).then(() => cluster.restart(X));
const startOthers: Step = (cluster) =>
  Promise.all(othersOf(cluster).map((id) => cluster.restart(id)));

const STATES: Readonly<Record<string, State>> = {
  'has no link to the controller': {
    begin: (cluster) => cluster.partition(X, CONTROLLER),
    end: healOnceCurrent,
  },
  'is cut off': { begin: isolate, end: heal },
  'restarts while it is cut off': { begin: isolate, after: restart, end: heal },
  'has a failed metadata replica': {
    begin: (cluster) => metadataOf(cluster).fail('a bad sector'),
    end: restart,
  },
  'starts before the others': { after: startFirst, end: startOthers },
  'starts before the others, from a snapshot': {
    begin: snapshot,
    after: startFirst,
    end: startOthers,
  },
  'is beside a partition without a majority': { after: (cluster) => cluster.kill(CONTROLLER) },
  'sees leaders move': { after: (cluster) => void moveLeaders(cluster) },
};

/** A surface throws `TryAgain`, or an error of its library that `isRetriable` accepts. */
const SURFACES: Readonly<Record<string, readonly [(at: Clients) => Promise<unknown>, unknown]>> = {
  'send with a key': [
    async ({ kafka }) => (await kafka.topic('keyed').send({ key: KEY, value: 1 })).partition,
    PARTITION,
  ],
  'send to a recreated topic': [sendAndFind, true],
  read: [({ kafka }) => count(kafka.topic('orders').read({ until: 'now' })), RECORDS],
  'read of a new topic': [
    ({ kafka }) => count(kafka.topic('fresh').read({ until: 'now' })),
    RECORDS,
  ],
  table: [tableSize, RECORDS],
  consumer: [
    ({ kafka }) => handleAll(kafka.topic('fresh').consumer({ groupId: 'c', fromBeginning: true })),
    RECORDS,
  ],
  worker: [
    ({ kafka }) => handleAll(kafka.topic('orders').worker({ groupId: 'w', fromBeginning: true })),
    RECORDS,
  ],
  'admin: topics': [async (at) => changedIn(await (await at.admin()).listTopics()), ['fresh']],
  'admin: configs': [recordLimit, '100000'],
  'group offsets': [
    async (at) =>
      (await (await at.admin()).fetchOffsets({ groupId: 'idle' }))[0]?.partitions.length,
    4,
  ],
  'group lag': [idleLag, RECORDS],
  leaders: [agreesOnLeaders, true],
  'kafkajs: send with a key': [kafkajsSend, PARTITION],
  'kafkajs: topics': [
    (at) => at.kafkajsAdmin(async (admin) => changedIn(await admin.listTopics())),
    ['fresh'],
  ],
  'kafkajs: offsets': [
    (at) => at.kafkajsAdmin(async (admin) => (await admin.fetchTopicOffsets('orders')).length),
    4,
  ],
  ...(hasKcat() && { kcat: [kcatRead, RECORDS] }),
  'HTTP POST': [
    (at) => at.http(`/v1/topics/keyed/records?key=${KEY}`, { body: LARGE }),
    expect.stringContaining(`"partition":${PARTITION}`),
  ],
  'HTTP GET': [
    async (at) => linesOf(await at.http('/v1/topics/orders/records?until=now')),
    RECORDS,
  ],
  'JSON socket': [jsonRead, RECORDS],
  'durable stream': [(at) => at.http('/v1/stream/chat'), 'hello'],
  'CLI: consume': [
    async (at) => linesOf(await at.cli('consume', 'orders', '--from-beginning', '-e')),
    RECORDS,
  ],
  'CLI: topic list': [async (at) => changedIn(await at.cli('topic', 'list')), ['fresh']],
  "console's routes": [async (at) => changedIn(await at.http('/v1/topics?summary')), ['fresh']],
  'a new ACL: read': [
    (at) => count(at.kafkaAs('ann').topic('orders').read({ until: 'now' })),
    RECORDS,
  ],
  'a new ACL: EventSource': [eventSourceRead, RECORDS],
  'a removed ACL': [
    (at) => at.http('/v1/topics/keyed/records', { body: '1', user: 'eve' }),
    expect.stringContaining('TOPIC_AUTHORIZATION_FAILED'),
  ],
  '/metrics': [async (at) => (await at.http('/metrics')).includes('flotilla_has_controller'), true],
  '/readyz': [async (at) => changedIn(await at.http('/readyz').then(() => at.known())), ['fresh']],
};

describe.each([3, 5])('among %i brokers, clients get no old answer from one that', (brokers) => {
  test.each(Object.entries(STATES))('%s', async (_, { begin, after, end }) => {
    await using cluster = await prepare(brokers);
    await begin?.(cluster);
    await change(cluster);
    await after?.(cluster);
    // A broker notices within a few seconds that it has lost the controller.
    await expect.poll(() => hasNoticed(cluster)).toBe(true);
    const clients = new Clients(cluster);
    await clients.listen();
    const surfaces = Object.entries(SURFACES);
    const answers = Promise.all(
      surfaces.map(async ([name, [ask]]) => [name, await finalAnswer(() => ask(clients))]),
    );
    if (end !== undefined) {
      await sleep(FAULT_MS);
      await end(cluster);
      await clients.listen();
    }
    const answered = Object.fromEntries(await answers) as object;
    await clients.close();
    expect(answered).toEqual(
      Object.fromEntries(surfaces.map(([name, [, right]]) => [name, right])),
    );
  });
});

async function prepare(brokers: number): Promise<TestCluster> {
  const cluster = await startCluster({
    brokers,
    topics: { orders: 1, gone: 1, keyed: { configs: { 'max.message.bytes': '2000' } } },
    config: { 'auto.create.topics.enable': false },
  });
  const { broker } = nodeOf(cluster);
  await broker.createTopic({ name: 'single', placed: [[X]] });
  await broker.createTopic({ name: 'pair', placed: [[1, CONTROLLER]] });
  await addAcls(cluster, 'allow User:eve write topic keyed');
  await eventually(() => broker.findCoordinator('any'));
  await fetch(`${httpUrlOf(cluster)}/v1/stream/chat`, { method: 'PUT', body: 'hello' });
  await eventually(() =>
    broker.transferLeadership({ topic: METADATA_TOPIC, partition: 0 }, nodeId(CONTROLLER)),
  );
  await eventually(() => nodeOf(cluster, X).broker.own.metadataCaughtUp());
  return cluster;
}

async function change(cluster: TestCluster): Promise<void> {
  const { broker } = nodeOf(cluster);
  // Broker 1 leads what is new, so that a client of X needs no other broker.
  const placed = (length: number) => Array.from({ length }, () => [1, CONTROLLER, X]);
  for (const name of ['gone', 'single']) await broker.deleteTopic(name);
  await Promise.all([
    broker.addPartitions('orders', 4, { placed: placed(3) }),
    broker.addPartitions('keyed', 4, { placed: placed(3) }),
    broker.alterTopicConfig('keyed', { 'max.message.bytes': '100000' }),
    broker.createTopic({ name: 'single', placed: [[1]] }),
    broker.ask(deleteAcls, [{ principal: 'User:eve' }]),
    addAcls(cluster, 'allow User:ann read topic orders'),
  ]);
  // It comes last, so a broker that knows it has all changes.
  await broker.createTopic({ name: 'fresh', placed: placed(4) });
  const kafka = cluster.kafka({ brokers: [cluster.urls[0]!], logLevel: 0 });
  const messages = Array.from({ length: RECORDS }, (_, n) => ({
    key: `k${n}`,
    value: n,
    partition: n % 4,
  }));
  for (const name of ['orders', 'fresh']) await kafka.topic(name).send(messages);
  const admin = kafka.admin();
  await admin.connect();
  const partitions = [0, 1, 2, 3].map((partition) => ({ partition, offset: '0' }));
  await admin.setOffsets({ groupId: 'idle', topic: 'orders', partitions });
  await kafka.close();
}

async function snapshot(cluster: TestCluster): Promise<void> {
  const replica = metadataOf(cluster);
  replica['applier']!['bytesSinceSnapshot'] = Infinity;
  await nodeOf(cluster).broker.alterTopicConfig('gone', { 'retention.ms': '-1' });
  await expect.poll(() => replica.raft.base.position.nextOffset).toBeGreaterThan(0);
}

/** The metadata must arrive without the link. HTTP needs it for the leaders behind it. */
async function healOnceCurrent(cluster: TestCluster): Promise<void> {
  await eventually(() => nodeOf(cluster, X).broker.own.metadataCaughtUp());
  cluster.heal();
}

async function moveLeaders(cluster: TestCluster): Promise<void> {
  for (let move = 0; move < 60 && cluster.brokers[0]!.isRunning; move += 1) {
    const tp = { topic: ['orders', 'keyed'][move % 2]!, partition: PARTITION };
    await nodeOf(cluster)
      .broker.transferLeadership(tp, nodeId(1 + (move % 3)))
      .catch(() => undefined);
    await sleep(20);
  }
}

function hasNoticed(cluster: TestCluster): boolean {
  const { broker, memberParts } = nodeOf(cluster, X);
  const { image } = memberParts.metadata;
  const leadsReplicated = broker.own
    .describeLogs()
    .logs.some((log) => log.isLeader && log.topic !== 'single');
  const status = broker.metadataStatus();
  return status === 'current'
    ? image.topic('fresh') !== undefined
    : status !== 'cut-off' || !leadsReplicated;
}

class TryAgain extends Error {}

/** Clients also retry an unknown topic, but it is a wrong answer. */
function isRetriable(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { retriable, type } = error as { retriable?: boolean; type?: string };
  if (type === 'UNKNOWN_TOPIC_OR_PARTITION') return false;
  return error instanceof TryAgain || retriable === true || isRetriable(error.cause);
}

async function finalAnswer(ask: () => Promise<unknown>): Promise<unknown> {
  const deadline = sleep(WAIT_MS_MAX, 'late', { ref: false });
  for (;;) {
    try {
      return await Promise.race([ask(), deadline]);
    } catch (error) {
      if (!isRetriable(error) || (await Promise.race([deadline, sleep(300)]))) return String(error);
    }
  }
}

/** Clients that know only broker X. */
class Clients {
  readonly cluster: TestCluster;
  readonly kafka: Kafka;
  readonly kafkajs: kafkajs.Kafka;
  /** The URL of a listener that requires a token. */
  tokenUrl = '';
  private readonly opened: Kafka[] = [];
  private listener: (AsyncDisposable & { node: unknown }) | undefined;

  constructor(cluster: TestCluster) {
    this.cluster = cluster;
    this.kafka = cluster.kafka({ brokers: [cluster.urls[X - 1]!], logLevel: 0 });
    this.kafkajs = new kafkajs.Kafka({ brokers: [cluster.kafkaAddresses[X - 1]!], logLevel: 0 });
  }

  /** Opens the token listener, again if the broker has restarted. */
  async listen(): Promise<void> {
    const node = nodeOf(this.cluster, X);
    if (node === this.listener?.node) return;
    const tokens = { ann: { user: 'ann' }, eve: { user: 'eve' } };
    const listener = await startListener(this.cluster, { tokens }, X);
    this.tokenUrl = listener.url;
    await this.listener?.[Symbol.asyncDispose]();
    this.listener = { ...listener, node };
  }

  kafkaAs(user: string): Kafka {
    const brokers = () => [this.tokenUrl.replace('http', 'ws')];
    this.opened.push(this.cluster.kafka({ brokers, getToken: () => user, logLevel: 0 }));
    return this.opened.at(-1)!;
  }

  async admin() {
    const admin = this.kafka.admin();
    await admin.connect();
    return admin;
  }

  async kafkajsAdmin<T>(ask: (admin: kafkajs.Admin) => Promise<T>): Promise<T> {
    const admin = this.kafkajs.admin();
    onTestFinished(() => admin.disconnect());
    await admin.connect();
    return ask(admin);
  }

  async http(path: string, { body, user }: { body?: string; user?: string } = {}): Promise<string> {
    const url = (user ? this.tokenUrl : httpUrlOf(this.cluster, X)) + path;
    const headers = user ? { Authorization: `Bearer ${user}` } : {};
    const response = await fetch(url, { headers, ...(body && { method: 'POST', body }) }).catch(
      tryAgain,
    );
    const text = await response.text().catch(tryAgain);
    if (response.status > 502 || text.includes('staleMetadata')) tryAgain(text);
    return text;
  }

  async cli(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await flotilla([
      ...args,
      '--broker',
      this.cluster.urls[X - 1]!,
    ]);
    if (/try another broker|out of date|no leader|No broker is responding/.test(stderr))
      tryAgain(stderr);
    if (code !== 0) throw new Error(stderr);
    return stdout.toString();
  }

  /** The topics in the broker's own metadata. */
  known(): string[] {
    return nodeOf(this.cluster, X).memberParts.metadata.image.topics.map(({ name }) => name);
  }

  async close(): Promise<void> {
    await Promise.all([this.kafka, ...this.opened].map((kafka) => kafka.close({ graceMs: 0 })));
    await this.listener?.[Symbol.asyncDispose]();
  }
}

function tryAgain(cause: unknown): never {
  throw new TryAgain(String(cause));
}

function changedIn(topics: string | string[]): string[] {
  return ['fresh', 'gone'].filter((name) => topics.includes(name));
}

function linesOf(text: string): number {
  return text.trim().split('\n').length;
}

async function count(items: AsyncIterable<unknown>): Promise<number> {
  let total = 0;
  for await (const _ of items) total += 1;
  return total;
}

async function tableSize({ kafka }: Clients): Promise<number> {
  const table = kafka.topic('orders').table();
  await table.ready;
  return table.size;
}

async function handleAll(member: {
  run(handle: (record: { value: unknown }) => void): Promise<unknown>;
}): Promise<number> {
  const seen = new Set<unknown>();
  await member.run(({ value }) => void seen.add(value));
  await expect.poll(() => seen.size).toBe(RECORDS);
  return seen.size;
}

/** A broker that is cut off serves a partition that it can commit alone, as the manual says. */
async function sendAndFind({ cluster, kafka }: Clients): Promise<boolean> {
  if (nodeOf(cluster, X)?.broker.metadataStatus() === 'cut-off') tryAgain('cut off');
  await kafka.topic('single').send({ value: 1 });
  const latest = { topic: 'single', partition: 0, at: { kind: 'latest' } } as const;
  return (await eventually(() => nodeOf(cluster).broker.listOffsets(latest))).offset! > 0;
}

async function recordLimit(at: Clients): Promise<unknown> {
  const resources = [{ type: 2 as const, name: 'keyed', configNames: ['max.message.bytes'] }];
  const described = await (await at.admin()).describeConfigs({ resources, includeSynonyms: false });
  return described.resources[0]?.configEntries[0]?.configValue;
}

async function idleLag(at: Clients): Promise<number> {
  const { groups } = JSON.parse(await at.http('/v1/groups')) as {
    groups: { groupId: string; lag?: number }[];
  };
  const lag = groups.find(({ groupId }) => groupId === 'idle')?.lag ?? 0;
  // Lag is measured on followers too, which are a heartbeat behind.
  return lag < RECORDS ? tryAgain(`a lag of ${lag}`) : lag;
}

/** A leader may take a moment to step down, so only a lasting difference is wrong. */
async function agreesOnLeaders(at: Clients): Promise<boolean> {
  const { partitions } = JSON.parse(await at.http('/v1/topics/pair')) as {
    partitions: [{ leader: number | null }];
  };
  return (
    (partitions[0].leader !== null) === at.cluster.brokers[CONTROLLER - 1]!.isRunning ||
    tryAgain('another leader')
  );
}

async function kafkajsSend(at: Clients): Promise<unknown> {
  const producer = at.kafkajs.producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return (await producer.send({ topic: 'keyed', messages: [{ key: KEY, value: LARGE }] }))[0]
    ?.partition;
}

async function kcatRead({ cluster }: Clients): Promise<number> {
  const args = ['-C', '-e', '-t', 'orders', '-b', cluster.kafkaAddresses[X - 1]!];
  return linesOf(
    (await promisify(execFile)('kcat', args, { timeout: WAIT_MS_MAX }).catch(tryAgain)).stdout,
  );
}

async function jsonRead({ cluster }: Clients): Promise<unknown> {
  using client = await jsonClient(
    `${cluster.urls[X - 1]}/v1/topics/orders/records?since=beginning&until=now`,
  ).catch(tryAgain);
  const end = await endOf(client);
  if (/^(?:1006|1013)/.test(end)) tryAgain(end);
  return end === '1000' ? client.frames.filter(({ value }) => value).length : end;
}

/** An EventSource reconnects after any response with status 200, and after no other. */
async function eventSourceRead({ tokenUrl }: Clients): Promise<unknown> {
  const headers = { Accept: 'text/event-stream', Authorization: 'Bearer ann' };
  const response = await fetch(`${tokenUrl}/v1/topics/orders/records?until=now`, { headers }).catch(
    tryAgain,
  );
  if (response.status !== 200) return response.text();
  let records = 0;
  for await (const { event, data } of eventsOf(response)) {
    if (event === 'end') return records;
    if (data.includes('"offset"')) records += 1;
  }
  return tryAgain('no end');
}
