// Goal: whatever users do with the public API, every acknowledged record ends up handled, listed as a
// dead letter, deleted on request or reported as lost, and the effects of a key stay in order.
// Method: random sequences of sends, consumers of every form, JSON sockets, queue workers, closes,
// crashes, outages, trims, seeks, added partitions, recreated topics, dead-letter commands, quotas
// and broker kills, over slow links. One group reads two topics, one of them with `startAt`.
// ACCOUNTING_SEEDS=1..500 runs more seeds.
import { expect, it } from 'vitest';
import { commitSeek, planSeek } from '../../../src/cli/group/reset-offsets.ts';
import type { Admin, Kafka } from '../../../src/client/index.ts';
import { simulate } from '../../../src/testing/index.ts';
import type { SimulatedBroker } from '../../../src/testing/simulated-broker.ts';
import type { SimulatedCluster } from '../../../src/testing/simulated-cluster.ts';
import {
  Application,
  CONCURRENCY,
  ENDINGS,
  FORMS,
  type Member,
  OUTAGE,
  type Shop,
} from '../../support/accounting/applications.ts';
import { JsonMember, JsonReader, writeJson } from '../../support/accounting/json-clients.ts';
import { Ledger, type Order } from '../../support/accounting/ledger.ts';

const [FIRST, LAST = FIRST] = process.env['ACCOUNTING_SEEDS']?.split('..').map(Number) ?? [];
/** The last three reach races around a recreated topic and a repeated key that few seeds do. */
const USUAL_SEEDS = [1, 2, 3, 4, 5, 6, 94, 217, 244];
const SEEDS =
  FIRST === undefined
    ? USUAL_SEEDS
    : Array.from({ length: LAST! - FIRST + 1 }, (_, at) => FIRST + at);
const TOPICS = { orders: 3, refunds: 1, jobs: 2 };
const GROUPS = { orders: 'billing', refunds: 'billing', jobs: 'mailer' };
const POLICIES = [{}, { deadLetters: true }, { retryLater: { delays: [1000] } }];
const STEPS = 30;
const OUTAGE_MS = 15_000;
/** A record keeps its slot for at least 6 s of retries before it becomes a dead letter. */
const PARKED_PER_OUTAGE_MAX = CONCURRENCY * Math.ceil(OUTAGE_MS / 6000);

type TopicName = keyof typeof TOPICS;

class Scenario {
  private readonly cluster: SimulatedCluster;
  private readonly shop: Shop;
  private readonly kafka: Kafka;
  private readonly admin: Admin;
  private readonly members: Member[] = [];
  private readonly refunders: Member[] = [];
  private readonly workers: Application[] = [];
  private readonly sends: Promise<unknown>[] = [];
  private readonly partitionCounts = { ...TOPICS };
  private nextId = 0;
  /** Part of every key. It changes whenever keys move to other partitions or another log. */
  private layout = 0;
  private outages = 0;

  constructor(cluster: SimulatedCluster) {
    const groupProtocol = cluster.seed % 2 === 0 ? 'classic' : 'consumer';
    this.cluster = cluster;
    this.shop = {
      cluster,
      orders: new Ledger(),
      refunds: new Ledger(),
      jobs: new Ledger(),
      options: { groupProtocol, ...POLICIES[cluster.seed % POLICIES.length] },
      stored:
        cluster.seed % POLICIES.length === 0 ? { next: new Map(), lastDeletedId: 0 } : undefined,
      handling: new Map(),
      failedOnce: new Set(),
      failures: [],
      isFixed: false,
      isSettling: false,
      isDown: false,
    };
    this.kafka = cluster.kafka();
    this.admin = this.kafka.admin();
  }

  async run(): Promise<void> {
    const { cluster, shop, members, workers } = this;
    cluster.slowClients(this.pick([0, 5, 50]));
    await this.setQuota();
    await this.admin.connect();
    // The group starts at the end, so the first member must have its start offsets.
    const first = new Application(shop, 'run');
    members.push(first);
    workers.push(new Application(shop, 'worker'));
    const refunder = new Application(shop, 'run', 'refunds');
    this.refunders.push(refunder);
    await Promise.all([first, refunder, ...workers].map(({ started }) => started));
    const reader = new JsonReader(shop);
    while (!reader.hasStarted) await cluster.sleep(100);
    members.push(this.newMember());
    const steps = this.steps();
    for (let step = 0; step < STEPS; step += 1) {
      this.send(this.pick(['orders', 'orders', 'refunds', 'jobs']));
      if (step % 3 === 0) this.sendJson(`socket${step}`);
      await cluster.sleep(cluster.random.integer(0, 1500));
      await this.pick(steps)();
    }
    await Promise.all(this.sends);
    await this.settle(reader);
  }

  private steps(): (() => unknown)[] {
    const topic = (): TopicName => this.pick(['orders', 'orders', 'jobs']);
    return [
      () => this.replace(this.members, () => this.newMember()),
      () => this.replace(this.members, () => this.newMember()),
      () => this.replace(this.workers, () => new Application(this.shop, 'worker')),
      () => this.replace(this.refunders, () => this.newRefunder()),
      () => this.outage(),
      () => this.seek(),
      () => this.addPartition(),
      () => this.recreate(),
      () => this.trimUnread(),
      () => this.trimJobs(),
      () => this.retryDeadLetters(topic()),
      () => this.deleteDeadLetters(topic()),
      () => this.killBroker(),
      () => this.setQuota(),
    ];
  }

  /** A burst has a key for each record, and goes to one partition. */
  private send(name: TopicName, burst?: number): void {
    const { random } = this.cluster;
    const ledger = this.shop[name];
    const mayFail = !burst && (name === 'jobs' || this.hasDeadLetters);
    for (let count = burst ?? random.integer(1, 12); count > 0; count -= 1) {
      const id = (this.nextId += 1);
      const customer = burst ? 0 : random.integer(0, 7);
      const key = burst ? `b${id}` : `${name[0]}${customer}.${this.layout}`;
      const flaw = mayFail ? (['invalid', 'poison'] as const)[random.integer(0, 15)] : undefined;
      if (flaw) ledger.moved.add(id);
      const acknowledged = this.kafka
        .topic(name)
        .send({ key, value: { id, flaw }, partition: customer % this.partitionCounts[name] })
        .then(({ partition, offset }) => {
          ledger.acknowledged.set(id, { key, partition, offset: Number(offset) });
        })
        // At the lowest rate, a burst can outlast the delivery timeout.
        .catch((error: Error) => expect(error.message).toContain('exceeded its quota'));
      this.sends.push(acknowledged);
    }
  }

  private sendJson(key: string): void {
    const length = this.cluster.random.integer(1, 12);
    const orders = Array.from({ length }, () => ({ id: (this.nextId += 1) }));
    this.sends.push(writeJson(this.shop, key, orders));
  }

  /** As in a deployment, the successor may start before the old process has ended. */
  private async replace(all: Member[], create: () => Member): Promise<void> {
    const [old] = all.splice(this.cluster.random.integer(0, all.length - 1), 1);
    const ended = old!.end(this.pick(ENDINGS));
    if (this.pick([true, false])) await ended;
    all.push(create());
  }

  private async outage(): Promise<void> {
    this.outages += 1;
    this.shop.isDown = true;
    this.send('orders', 3 * PARKED_PER_OUTAGE_MAX);
    await this.cluster.sleep(OUTAGE_MS);
    this.shop.isDown = false;
  }

  /** A seek to the end skips unread records on request, but no retry that is waiting. */
  private async seek(): Promise<void> {
    const { cluster, members, refunders } = this;
    const all = [...members.splice(0), ...refunders.splice(0)];
    await Promise.all([...this.sends, ...all.map((member) => member.end('kafka.close'))]);
    const groupId = GROUPS.orders;
    const isEmpty = async () => (await this.admin.describeGroups([groupId])).groups[0]!.state;
    while ((await isEmpty()) !== 'Empty') await cluster.sleep('1s');
    await cluster.ready();
    const { broker } = (cluster.brokers[0] as SimulatedBroker).node!;
    const to = { kind: this.pick(['start', 'end']) };
    const steps = await planSeek(broker, { groupId, to });
    await commitSeek(broker, groupId, steps);
    for (const { topic, partition, from = 0, to: end } of steps) {
      this.shop[topic as TopicName]?.sought(partition, from, end);
      if (topic === 'refunds') this.shop.stored?.next.set(partition, end);
    }
    members.push(this.newMember(), this.newMember());
    refunders.push(this.newRefunder());
  }

  private async addPartition(): Promise<void> {
    const topic = this.pick(['orders', 'refunds']);
    await Promise.all(this.sends);
    const count = this.partitionCounts[topic] + 1;
    await this.admin.createPartitions({ topicPartitions: [{ topic, count }] });
    this.partitionCounts[topic] = count;
    this.layout += 1;
  }

  /** The members are still busy with the old topic when the new one gets its records. */
  private async recreate(): Promise<void> {
    const topic = this.pick(['orders', 'refunds']);
    this.send(topic);
    await Promise.all(this.sends);
    const { stored } = this.shop;
    if (stored && topic === 'refunds') {
      stored.lastDeletedId = this.nextId;
      stored.next.clear();
    }
    await this.admin.deleteTopics({ topics: [topic] });
    await this.admin.createTopics({
      topics: [{ topic, numPartitions: this.partitionCounts[topic] }],
    });
    this.shop[topic].topicDeleted();
    this.layout += 1;
    for (let round = 0; round < 3; round += 1) this.send(topic);
  }

  /** Members fetch ahead, so only a stopped group can miss a record. */
  private async trimUnread(): Promise<void> {
    const { admin, members } = this;
    await Promise.all(members.splice(0).map((member) => member.end('kafka.close')));
    this.send('orders');
    await Promise.all(this.sends);
    const [group] = await admin.fetchOffsets({ groupId: GROUPS.orders, topics: ['orders'] });
    const { partition, offset } = this.pick(group!.partitions);
    const ends = await admin.fetchTopicOffsets('orders');
    const { high } = ends.find((end) => end.partition === partition)!;
    const before = String(Math.min(Number(offset) + 1, Number(high)));
    await admin.deleteTopicRecords({
      topic: 'orders',
      partitions: [{ partition, offset: before }],
    });
    members.push(this.newMember(), this.newMember());
  }

  private async trimJobs(): Promise<void> {
    for await (const job of this.kafka.topic('jobs').read({ until: 'now', partition: 0 })) {
      this.shop.jobs.deleted.add((job.value as Order).id);
      const partitions = [{ partition: 0, offset: String(Number(job.offset) + 1) }];
      await this.admin.deleteTopicRecords({ topic: 'jobs', partitions });
      break;
    }
  }

  private async retryDeadLetters(name: TopicName): Promise<void> {
    if ((await this.list(name)).length === 0) return;
    const retry = async () => {
      const groupId = GROUPS[name];
      const { skipped } = await this.admin.retryDeadLetters({ groupId });
      const ids = skipped.flatMap(({ id, reason }) => (reason === 'unverified' ? id : []));
      if (ids.length === 0) return;
      await this.admin.retryDeadLetters({ groupId, ids, trustCopies: true, appendToSource: true });
    };
    await retry().catch(async (error: Error) => {
      // A JSON member that is between two sockets does not read the retry topic.
      if (this.members.some((member) => member instanceof Application)) throw error;
      expect(error.message).toContain('run a consumer of the group with deadLetters');
      const consumer = new Application(this.shop, 'run');
      this.members.push(consumer);
      await consumer.started;
      await retry();
    });
  }

  private async deleteDeadLetters(name: TopicName): Promise<void> {
    const letters = await this.list(name);
    const [first] = letters;
    if (first === undefined) return;
    const request = { groupId: GROUPS[name], ids: [first.name] };
    const { deleted } = await this.admin.deleteDeadLetters(request);
    // A recreated topic repeats the names of dead letters, and one may have come since the list.
    const named = letters.filter((one) => one.name === first.name);
    for (const { ledger, id } of named) ledger.deleted.add(id);
    if (deleted.length <= named.length) return;
    for (const [id, { partition, offset }] of first.ledger.acknowledged) {
      if (first.name.endsWith(`/${partition}/${offset}`)) first.ledger.deleted.add(id);
    }
  }

  private async list(name: TopicName): Promise<{ name: string; id: number; ledger: Ledger }[]> {
    if (name !== 'jobs' && !this.hasDeadLetters) return [];
    const letters = await this.admin.listDeadLetters({ groupId: GROUPS[name], withRecords: true });
    return letters.flatMap(({ id: letterId, record }) => {
      if (record === undefined) return [];
      const { id } = JSON.parse(String(record.value)) as Order;
      const ledger = this.shop[letterId.split('/')[0] as TopicName];
      ledger.moved.add(id);
      return [{ name: letterId, id, ledger }];
    });
  }

  /** All clients share it. The lowest rates are below what the scenario offers. */
  private setQuota(): Promise<void> {
    return this.cluster.setQuota({
      producer_byte_rate: this.pick([null, 100, 1000]),
      consumer_byte_rate: this.pick([null, 200, 2000]),
    });
  }

  private async killBroker(): Promise<void> {
    const id = this.cluster.random.integer(1, 3);
    await this.cluster.kill(id);
    await this.cluster.sleep(this.cluster.random.integer(0, 3000));
    await this.cluster.restart(id);
  }

  private async settle(reader: JsonReader): Promise<void> {
    const { cluster, shop } = this;
    shop.isSettling = true;
    // At the lowest rate, reading the dead letters and their originals again takes an hour.
    await cluster.setQuota({ consumer_byte_rate: null });
    // Dead letters that were retried last must have had the time to fail again.
    await cluster.sleep('20s');
    shop.isFixed = this.pick([true, false]);
    if (shop.isFixed)
      for (const name of ['orders', 'jobs'] as const) await this.retryDeadLetters(name);
    const problems = async () => {
      const { orders, refunds, jobs, failures } = shop;
      for (const ledger of [orders, refunds, jobs]) ledger.listed.clear();
      for (const name of ['orders', 'jobs'] as const) {
        for (const { id, ledger } of await this.list(name)) ledger.listed.add(id);
      }
      const missing = [orders, refunds, jobs].flatMap((ledger) => ledger.missing());
      const order = [...orders.disorder(), ...refunds.disorder()];
      return { missing, order, read: reader.problems(), failures };
    };
    let found = await problems();
    for (let round = 0; round < 60 && Object.values(found).flat().length > 0; round += 1) {
      await cluster.sleep('10s');
      found = await problems();
    }
    expect(found).toEqual({ missing: [], order: [], read: [], failures: [] });
    for (const ledger of [shop.orders, shop.refunds]) {
      // Only an outage makes dead letters of healthy records. `retryLater` holds no backlog back.
      expect(
        [...ledger.parked.values()].filter(
          (why) => !/^(?:Invalid|Declined|The database)/.test(why),
        ),
      ).toEqual([]);
      if (shop.options.retryLater) continue;
      expect(ledger.mostParked(OUTAGE)).toBeLessThanOrEqual(this.outages * PARKED_PER_OUTAGE_MAX);
    }
    expect(shop.orders.effects.length).toBeGreaterThan(30);
  }

  private get hasDeadLetters(): boolean {
    return Boolean(this.shop.options.deadLetters ?? this.shop.options.retryLater);
  }

  /** A JSON member has no `retryLater`, so only groups without it have such members. */
  private newMember(): Member {
    const mayBeJson = !this.shop.options.retryLater;
    if (mayBeJson && this.pick([true, false, false])) return new JsonMember(this.shop);
    return new Application(this.shop, this.pick(FORMS));
  }

  private newRefunder(): Member {
    return new Application(this.shop, this.pick(FORMS), 'refunds');
  }

  private pick<const T>(choices: readonly T[]): T {
    return choices[this.cluster.random.integer(0, choices.length - 1)]!;
  }
}

// At the lowest quota, each listing of the dead letters can take twenty minutes.
it.each(SEEDS)('every acknowledged record is accounted for (seed %i)', (seed) =>
  simulate({ seed, topics: TOPICS, virtualTimeMax: '3h' }, (cluster) =>
    new Scenario(cluster).run(),
  ),
);
