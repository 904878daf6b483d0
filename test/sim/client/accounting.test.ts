// Goal: whatever users do with the public API, every acknowledged record ends up handled, listed as a
// dead letter, deleted on request or reported as lost, and the effects of a key stay in order.
// Method: random sequences of sends, consumers of every form, JSON sockets, queue workers, closes,
// crashes, trims, dead-letter commands, quotas and broker kills, over slow links.
// ACCOUNTING_SEEDS=1..500 runs more seeds.
import { expect, it } from 'vitest';
import type { Admin, Kafka } from '../../../src/client/index.ts';
import { simulate } from '../../../src/testing/index.ts';
import type { SimulatedCluster } from '../../../src/testing/simulated-cluster.ts';
import {
  Application,
  ENDINGS,
  FORMS,
  type Member,
  type Shop,
} from '../../support/accounting/applications.ts';
import { JsonMember, writeJson } from '../../support/accounting/json-clients.ts';
import { Ledger, type Order } from '../../support/accounting/ledger.ts';

const [FIRST = 1, LAST = 6] = process.env['ACCOUNTING_SEEDS']?.split('..').map(Number) ?? [];
const SEEDS = Array.from({ length: LAST - FIRST + 1 }, (_, at) => FIRST + at);
const TOPICS = { orders: 3, jobs: 2 };
const GROUPS = { orders: 'billing', jobs: 'mailer' };
const POLICIES = [{}, { deadLetters: true }, { retryLater: { delays: [1000] } }];
const STEPS = 30;

type TopicName = keyof typeof TOPICS;

class Scenario {
  private readonly cluster: SimulatedCluster;
  private readonly shop: Shop;
  private readonly kafka: Kafka;
  private readonly admin: Admin;
  private readonly topics;
  private readonly members: Member[] = [];
  private readonly workers: Application[] = [];
  private readonly sends: Promise<unknown>[] = [];
  private nextId = 0;

  constructor(cluster: SimulatedCluster) {
    const groupProtocol = cluster.seed % 2 === 0 ? 'classic' : 'consumer';
    this.cluster = cluster;
    this.shop = {
      cluster,
      orders: new Ledger(),
      jobs: new Ledger(),
      options: { groupProtocol, ...POLICIES[cluster.seed % POLICIES.length] },
      handling: new Map(),
      failedOnce: new Set(),
      failures: [],
      isFixed: false,
    };
    this.kafka = cluster.kafka();
    this.admin = this.kafka.admin();
    this.topics = { orders: this.kafka.topic('orders'), jobs: this.kafka.topic('jobs') };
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
    await Promise.all([first, ...workers].map(({ started }) => started));
    members.push(this.newMember());
    const steps = this.steps();
    for (let step = 0; step < STEPS; step += 1) {
      this.send(this.pick(['orders', 'orders', 'jobs']));
      if (step % 3 === 0) this.sendJson(`socket${step}`);
      await cluster.sleep(cluster.random.integer(0, 1500));
      await this.pick(steps)();
    }
    await Promise.all(this.sends);
    await this.settle();
  }

  private steps(): (() => unknown)[] {
    const topic = (): TopicName => this.pick(['orders', 'orders', 'jobs']);
    return [
      () => this.replace(this.members, () => this.newMember()),
      () => this.replace(this.members, () => this.newMember()),
      () => this.replace(this.workers, () => new Application(this.shop, 'worker')),
      () => this.trimUnread(),
      () => this.trimJobs(),
      () => this.retryDeadLetters(topic()),
      () => this.deleteDeadLetters(topic()),
      () => this.killBroker(),
      () => this.setQuota(),
    ];
  }

  private send(name: TopicName): void {
    const { random } = this.cluster;
    const ledger = this.shop[name];
    const mayFail = name === 'jobs' || this.hasDeadLetters;
    for (let count = random.integer(1, 12); count > 0; count -= 1) {
      const [id, key] = [(this.nextId += 1), `k${random.integer(0, 7)}`];
      const flaw = mayFail ? (['invalid', 'poison'] as const)[random.integer(0, 15)] : undefined;
      if (flaw) ledger.moved.add(id);
      const acknowledged = this.topics[name]
        .send({ key, value: { id, flaw } })
        .then(({ partition, offset }) => {
          ledger.acknowledged.set(id, { key, partition, offset: Number(offset) });
        });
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
    for await (const job of this.topics.jobs.read({ until: 'now', partition: 0 })) {
      this.shop.jobs.deleted.add((job.value as Order).id);
      const partitions = [{ partition: 0, offset: String(Number(job.offset) + 1) }];
      await this.admin.deleteTopicRecords({ topic: 'jobs', partitions });
      break;
    }
  }

  private async retryDeadLetters(name: TopicName): Promise<void> {
    if ((await this.list(name)).length === 0) return;
    const retry = () => this.admin.retryDeadLetters({ groupId: GROUPS[name], trustCopies: true });
    await retry().catch(async (error: Error) => {
      // JSON members do not read the retry topic, so the error asks for a consumer that does.
      if (this.members.some((member) => member instanceof Application)) throw error;
      expect(error.message).toContain('run a consumer of the group with deadLetters');
      const consumer = new Application(this.shop, 'run');
      this.members.push(consumer);
      await consumer.started;
      await retry();
    });
  }

  private async deleteDeadLetters(name: TopicName): Promise<void> {
    const [first] = await this.list(name);
    if (first === undefined) return;
    await this.admin.deleteDeadLetters({ groupId: GROUPS[name], ids: [first.name] });
    this.shop[name].deleted.add(first.id);
  }

  private async list(name: TopicName): Promise<{ name: string; id: number }[]> {
    if (name === 'orders' && !this.hasDeadLetters) return [];
    const letters = await this.admin.listDeadLetters({ groupId: GROUPS[name], withRecords: true });
    return letters.flatMap(({ id: letterId, record }) => {
      if (record === undefined) return [];
      const { id } = JSON.parse(String(record.value)) as Order;
      this.shop[name].moved.add(id);
      return [{ name: letterId, id }];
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

  private async settle(): Promise<void> {
    const { cluster, shop } = this;
    // Dead letters that were retried last must have had the time to fail again.
    await cluster.sleep('20s');
    shop.isFixed = this.pick([true, false]);
    if (shop.isFixed)
      for (const name of ['orders', 'jobs'] as const) await this.retryDeadLetters(name);
    const problems = async () => {
      for (const name of ['orders', 'jobs'] as const) {
        shop[name].listed.clear();
        for (const { id } of await this.list(name)) shop[name].listed.add(id);
      }
      const { orders, jobs, failures } = shop;
      return { orders: orders.missing(), jobs: jobs.missing(), order: orders.disorder(), failures };
    };
    let found = await problems();
    for (let round = 0; round < 60 && Object.values(found).flat().length > 0; round += 1) {
      await cluster.sleep('10s');
      found = await problems();
    }
    expect(found).toEqual({ orders: [], jobs: [], order: [], failures: [] });
    expect(shop.orders.effects.length).toBeGreaterThan(30);
  }

  private get hasDeadLetters(): boolean {
    return Boolean(this.shop.options.deadLetters ?? this.shop.options.retryLater);
  }

  /** A JSON member does not read retry topics, so only groups without them have such members. */
  private newMember(): Member {
    const mayBeJson = !this.shop.options.retryLater;
    if (mayBeJson && this.pick([true, false, false])) return new JsonMember(this.shop);
    return new Application(this.shop, this.pick(FORMS));
  }

  private pick<const T>(choices: readonly T[]): T {
    return choices[this.cluster.random.integer(0, choices.length - 1)]!;
  }
}

it.each(SEEDS)('every acknowledged record is accounted for (seed %i)', (seed) =>
  simulate({ seed, topics: TOPICS, virtualTimeMax: '1h' }, (cluster) =>
    new Scenario(cluster).run(),
  ),
);
