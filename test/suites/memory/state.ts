/**
 * Fills replicated state until it is refused, while a bystander produces and commits. One broker
 * then takes over all coordinators, and the whole cluster is killed and started again.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { nodeId } from '../../../src/model/ids.ts';
import {
  GROUPS_TOPIC,
  SCHEDULE_TOPIC,
  TRANSACTIONS_TOPIC,
} from '../../../src/model/topic-partition.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commitOf, committedOffset, persistently } from '../../support/group-member.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import {
  FILLED_TOPIC,
  fillState,
  isMemoryRefusal,
  STATE_FILLERS,
  type Fill,
  type FillerName,
  type FillTarget,
  type StateFiller,
} from '../../support/state-fillers.ts';
import { showCount } from '../scale/figures.ts';
import type { MemoryCase } from './limited-cluster.ts';

const BYSTANDER = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 30_000 } as const;
const SCRAPE_MS = 15_000;
/** If the memory holds `broker.producers.max` producers, more are evicted and none is refused. */
const PRODUCERS_MAX = 250_000;

export const STATE_CASES: Readonly<Record<string, MemoryCase>> = {
  'state-offsets': filling('offsets'),
  'state-groups': filling('groups'),
  'state-members': filling('members'),
  'state-transactional-ids': filling('transactional-ids'),
  'state-share-groups': filling('share-groups'),
  'state-producers': filling('producers'),
  'state-streams': filling('streams'),
  'state-scheduled-records': filling('scheduled-records'),
  'state-users': filling('users'),
  'state-partitions': filling('partitions'),
  // The later kinds fill their reserves.
  'state-all': filling(
    'offsets',
    'transactional-ids',
    'share-groups',
    'streams',
    'scheduled-records',
    'users',
    'partitions',
  ),
};

/** An application that was there first, and a monitoring system. */
class Bystander {
  count = 0;
  private readonly cluster: ClusterProcesses;
  private readonly producerId: number;

  constructor(cluster: ClusterProcesses, producerId: number) {
    this.cluster = cluster;
    this.producerId = producerId;
  }

  async step(client: FlotillaConnection): Promise<void> {
    const records = producedBatch({ id: this.producerId, sequence: this.count });
    await persistently(() => client.produce({ ...BYSTANDER, records }), sleep);
    this.count += 1;
    const commit = commitOf('billing', BYSTANDER.topic, this.count);
    const { partitions } = await persistently(() => client.group(commit), sleep);
    assert.equal(partitions[0]!.error, undefined);
  }

  async during<T>(client: FlotillaConnection, work: Promise<T>): Promise<T> {
    const done = work.then(() => true);
    let scrapedMs = performance.now();
    while (!(await Promise.race([done, sleep(100, false)]))) {
      await this.step(client);
      if (performance.now() - scrapedMs < SCRAPE_MS) continue;
      await this.scrape();
      scrapedMs = performance.now();
    }
    return work;
  }

  async scrape(): Promise<void> {
    for (const { host, httpPort } of this.cluster.places)
      await (await fetch(`http://${host}:${httpPort}/metrics`)).text();
  }

  async check(client: FlotillaConnection): Promise<void> {
    const { topic, partition } = BYSTANDER;
    const end = () => client.listOffsets({ topic, partition, at: { kind: 'latest' } });
    assert.equal((await persistently(end, sleep)).offset, this.count);
    assert.equal(
      await persistently(() => committedOffset(client, 'billing', topic), sleep),
      this.count,
    );
  }
}

function filling(...names: readonly FillerName[]): MemoryCase {
  const fillers: StateFiller[] = names.map((name) => STATE_FILLERS[name]);
  const run: MemoryCase['run'] = async (cluster, { elections }) => {
    const openingIf = <T>(hasManyReplicas: boolean, step: () => Promise<T>): Promise<T> =>
      hasManyReplicas ? elections.whileOpening(step) : step();
    await cluster.createTopic(FILLED_TOPIC.name, FILLED_TOPIC.partitionCount);
    await cluster.createTopic(BYSTANDER.topic);
    let client = await cluster.client(1);
    const bystander = new Bystander(cluster, (await client.initProducerId()).producerId);
    await bystander.step(client);
    const fills: Fill[] = [];
    for (const filler of fillers) {
      const end = filler.kind === 'producers' ? PRODUCERS_MAX / filler.entriesPerStep : Infinity;
      const options = { atOnce: atOnceFor(filler), end, pause: sleep };
      const fill = async () =>
        bystander.during(client, fillState(filler, await targetOf(cluster), options));
      fills.push(await openingIf(filler.kind === 'partitions', fill));
    }
    await addNewcomers(client, names, 'before');
    await leadAllCoordinators(cluster, client);
    await bystander.scrape();

    await Promise.all(
      cluster.nodeIds.map((id) => {
        const ended = cluster.endOf(id);
        cluster.signal(id, 'SIGKILL');
        return ended;
      }),
    );
    await openingIf(names.includes('partitions'), async () => {
      cluster.startAll();
      await cluster.waitReady();
      if (names.includes('partitions')) await cluster.waitLed();
    });
    client = await cluster.client(1);
    await leadAllCoordinators(cluster, client);
    await bystander.check(client);
    await bystander.step(client);
    await addNewcomers(client, names, 'after');
    const target = await targetOf(cluster);
    for (const [at, filler] of fillers.entries())
      await persistently(async () => filler.check?.(target, fills[at]!.steps), sleep);
    return fillers.map((filler, at) => showFill(filler, fills[at]!)).join('; ');
  };
  // A group waits three seconds for further members, which would only make the case slower.
  const settings = names.includes('members') ? { 'group.initial.rebalance.delay.ms': 0 } : {};
  return { run, fillsState: true, options: () => ({ settings }) };
}

function atOnceFor({ entriesPerStep }: StateFiller): number {
  return entriesPerStep > 10 ? 2 : Math.ceil(200 / entriesPerStep);
}

async function targetOf(cluster: ClusterProcesses): Promise<FillTarget> {
  const { host, httpPort } = cluster.place(1);
  return { broker: await cluster.client(1), httpUrl: `http://${host}:${httpPort}` };
}

/** The kinds that were not filled still admit new entries. */
async function addNewcomers(
  client: FlotillaConnection,
  filled: readonly FillerName[],
  name: string,
): Promise<void> {
  const kinds = filled.map((one) => STATE_FILLERS[one].kind);
  if (!kinds.includes('partitions')) await client.createTopic({ name, partitionCount: 3 });
  if (!kinds.includes('producers')) await client.initProducerId();
  if (!kinds.includes('groups')) await client.group(commitOf(name, BYSTANDER.topic, 0));
}

async function leadAllCoordinators(
  cluster: ClusterProcesses,
  client: FlotillaConnection,
): Promise<void> {
  // On a busy machine, broker 1 can lose an election while it takes over the later partitions.
  await cluster.until('broker 1 leads all coordinators', async () => {
    const topics = await client.describeTopics([GROUPS_TOPIC, TRANSACTIONS_TOPIC, SCHEDULE_TOPIC]);
    assert.notEqual(topics[0]!.partitions.length, 0);
    for (const { name: topic, partitions } of topics) {
      for (const { partition } of partitions)
        await client.transferLeadership({ topic, partition }, nodeId(1));
    }
    return topics.every(({ partitions }) => partitions.every(({ leader }) => leader === 1));
  });
}

function showFill({ entry, entriesPerStep }: StateFiller, { steps, refusal }: Fill): string {
  const added = `${showCount(steps.length * entriesPerStep)} × ${entry}`;
  if (refusal === undefined) return `${added}, of which the oldest were evicted`;
  return `${added}, refused for ${isMemoryRefusal(refusal) ? 'the memory' : `"${refusal.message}"`}`;
}
