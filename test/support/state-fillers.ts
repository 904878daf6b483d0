/** Adds replicated state of each kind to a cluster, one numbered step at a time. */
import assert from 'node:assert/strict';
import type { BrokerApi, ShareApi } from '../../src/api/broker-api.ts';
import {
  createAcls,
  listAcls,
  listScheduled,
  scheduleRecords,
} from '../../src/broker/admin-operation-registry.ts';
import { BrokerError } from '../../src/model/errors.ts';
import type { StateKind } from '../../src/model/state-limit.ts';
import { joinRequest, sync } from './group-member.ts';
import { producedBatch } from './producer-batches.ts';

/** The topic that the state refers to. */
export const FILLED_TOPIC = { name: 'filled', partitionCount: 50 };

export interface FillTarget {
  readonly broker: BrokerApi & ShareApi;
  /** The broker's HTTP address, which only streams need. */
  readonly httpUrl?: string;
}

export interface StateFiller {
  readonly kind: StateKind;
  /** What one step adds. */
  readonly entry: string;
  readonly entriesPerStep: number;
  /** May be repeated. Rejects with a BrokerError. */
  add(target: FillTarget, step: number): Promise<unknown>;
  /** Throws unless the state of these steps exists. */
  check?(target: FillTarget, steps: readonly number[]): Promise<void>;
}

const topic = FILLED_TOPIC.name;
const CHECKED_STEPS = 2000;
const DAY_MS = 86_400_000;
const CLIENT = { clientId: 'application', clientHost: '/127.0.0.1' };
const MEMBER = { sessionTimeoutMs: 1_800_000, requiresKnownMemberId: false };

/** As long as a UUID. */
export function idOf(prefix: string, step: number): string {
  return prefix + String(step).padStart(36 - prefix.length, '0');
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

/** Checks the newest steps, which a crash would lose first, and an even sample of the others. */
async function checkEach(steps: readonly number[], check: (step: number) => Promise<void>) {
  const every = Math.ceil(steps.length / CHECKED_STEPS);
  const checked = steps.filter((_, at) => at % every === 0 || at >= steps.length - CHECKED_STEPS);
  for (let at = 0; at < checked.length; at += 200)
    await Promise.all(checked.slice(at, at + 200).map(check));
}

function groupsWithOffsets(count: number): StateFiller {
  const groupIdOf = (step: number): string => idOf(`offsets-${count}-`, step);
  return {
    kind: 'groups',
    entry: count === 1 ? 'group with one offset' : `group with ${count} offsets`,
    entriesPerStep: 1,
    add: async ({ broker }, step) => {
      const { partitions } = await broker.group({
        kind: 'commit-offsets',
        groupId: groupIdOf(step),
        generationId: -1,
        memberId: '',
        offsets: range(count).map((partition) => ({
          topic,
          partition,
          offset: 2 ** 32 + step,
          leaderEpoch: 1,
          metadata: '',
        })),
      });
      for (const { error } of partitions) if (error !== undefined) throw new BrokerError(error);
    },
    check: ({ broker }, steps) =>
      checkEach(steps, async (step) => {
        const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId: groupIdOf(step) });
        const found = offsets.filter(({ offset }) => offset === 2 ** 32 + step);
        assert.equal(found.length, count, `the offsets of ${groupIdOf(step)}`);
      }),
  };
}

function producersWithBatches(count: number): StateFiller {
  return {
    kind: 'producers',
    entry: `producer in one partition, with ${count} of its last five batches`,
    entriesPerStep: 10,
    add: async ({ broker }, step) => {
      const { producerId: id } = await broker.initProducerId();
      const write = async (at: number): Promise<void> => {
        const partition = (10 * step + at) % FILLED_TOPIC.partitionCount;
        for (const sequence of range(count)) {
          const records = producedBatch({ id, sequence });
          await broker.produce({ topic, partition, records, acks: -1, timeoutMs: 30_000 });
        }
      };
      await Promise.all(range(10).map(write));
    },
  };
}

async function streamRequest({ httpUrl }: FillTarget, method: string, step: number): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${httpUrl}/v1/stream/${idOf('chat/', step)}`, { method, headers });
  const text = await response.text();
  if (response.ok) return;
  throw new BrokerError(
    response.status === 503 ? 'LEADER_NOT_AVAILABLE' : 'POLICY_VIOLATION',
    `${response.status} ${text}`,
  );
}

export const STATE_FILLERS = {
  groups: groupsWithOffsets(1),
  offsets: groupsWithOffsets(FILLED_TOPIC.partitionCount),
  members: {
    kind: 'groups',
    entry: 'group with one classic member',
    entriesPerStep: 1,
    add: async ({ broker }, step) => {
      const groupId = idOf('classic-', step);
      const joined = await broker.group(joinRequest(groupId, '', MEMBER));
      await sync(broker, groupId, joined, () => ['x'.repeat(100)]);
    },
  },
  consumers: {
    kind: 'groups',
    entry: 'group with one member of the new protocol',
    entriesPerStep: 1,
    add: ({ broker }, step) =>
      broker.group({
        ...CLIENT,
        kind: 'consumer-heartbeat',
        groupId: idOf('consumer-', step),
        memberId: idOf('member-', step),
        memberEpoch: 0,
        rebalanceTimeoutMs: 60_000,
        topics: [topic],
        owned: [],
      }),
  },
  'share-groups': {
    kind: 'share-groups',
    entry: 'share group with 10 partitions',
    entriesPerStep: 1,
    add: ({ broker }, step) =>
      broker.share({
        kind: 'set-offsets',
        groupId: idOf('share-', step),
        partitions: range(10).map((partition) => ({ topic, partition, offset: 0 })),
      }),
    check: ({ broker }, steps) =>
      checkEach(steps, async (step) => {
        await broker.share({ kind: 'describe', groupId: idOf('share-', step) });
      }),
  },
  'transactional-ids': {
    kind: 'transactional-ids',
    entry: 'transactional ID',
    entriesPerStep: 1,
    add: ({ broker }, step) =>
      broker.transaction({ kind: 'init', transactionalId: idOf('txn-', step), timeoutMs: 60_000 }),
    check: ({ broker }, steps) =>
      checkEach(steps, async (step) => {
        await broker.transaction({ kind: 'describe', transactionalId: idOf('txn-', step) });
      }),
  },
  producers: producersWithBatches(1),
  'busy-producers': producersWithBatches(5),
  streams: {
    kind: 'streams',
    entry: 'durable stream',
    entriesPerStep: 1,
    add: (target, step) => streamRequest(target, 'PUT', step),
    check: (target, steps) => checkEach(steps, (step) => streamRequest(target, 'HEAD', step)),
  },
  'scheduled-records': {
    kind: 'scheduled-records',
    entry: 'scheduled record',
    entriesPerStep: 1000,
    add: ({ broker }, step) =>
      broker.ask(scheduleRecords, {
        topic,
        requestId: `request-${step}`,
        time: { delayMs: DAY_MS },
        messages: range(1000).map((at) => ({
          id: `${step}-${at}`,
          partition: 0,
          key: null,
          value: null,
          headers: [],
        })),
      }),
    check: async ({ broker }, steps) => {
      const { total = 0 } = await broker.ask(listScheduled, { topic, limit: 1 });
      assert.ok(total >= 1000 * steps.length, `${total} scheduled records are left`);
    },
  },
  users: {
    kind: 'users',
    entry: 'permission',
    entriesPerStep: 100,
    add: ({ broker }, step) =>
      broker.ask(
        createAcls,
        range(100).map(
          (at) =>
            ({
              resource: 'topic',
              name: idOf(`topic-${at}-`, step).padEnd(200, 'x'),
              pattern: 'literal',
              principal: `User:${idOf('user-', step)}`,
              host: '*',
              operation: 'read',
              permission: 'allow',
            }) as const,
        ),
      ),
    check: ({ broker }, steps) =>
      checkEach(
        steps.filter((_, at) => at % 50 === 0 || at === steps.length - 1),
        async (step) => {
          const acls = await broker.ask(listAcls, { principal: `User:${idOf('user-', step)}` });
          assert.equal(acls.length, 100);
        },
      ),
  },
  partitions: {
    kind: 'partitions',
    entry: 'partition replica',
    entriesPerStep: 50,
    add: ({ broker }, step) => broker.createTopic({ name: `wide-${step}`, partitionCount: 50 }),
    check: async ({ broker }, steps) => {
      await broker.describeTopics(steps.map((step) => `wide-${step}`));
    },
  },
} as const satisfies Record<string, StateFiller>;

export type FillerName = keyof typeof STATE_FILLERS;

/** True for the refusal of the limit on replicated state. */
export function isMemoryRefusal(error: unknown): boolean {
  return error instanceof BrokerError && error.message.includes('has no memory for more');
}

/** With more memory, a limit on the count comes first. Its error can be retriable too. */
function isFull(error: BrokerError): boolean {
  return isMemoryRefusal(error) || error.message.includes('the maximum;');
}

export interface Fill {
  /** The steps that succeeded. */
  readonly steps: number[];
  readonly refusal: BrokerError | undefined;
}

export interface FillOptions {
  readonly first?: number;
  readonly end?: number;
  readonly atOnce: number;
  readonly pause: (ms: number) => Promise<unknown>;
}

/** Adds state until the broker refuses it for good, or `end` is reached. */
export async function fillState(
  filler: StateFiller,
  target: FillTarget,
  options: FillOptions,
): Promise<Fill> {
  const { first = 0, end = Infinity, atOnce, pause } = options;
  const steps: number[] = [];
  let refusal: BrokerError | undefined;
  let next = first;
  const add = async (step: number): Promise<void> => {
    try {
      await filler.add(target, step);
      steps.push(step);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      if (isFull(error) || !error.retriable) refusal ??= error;
      else await pause(50).then(() => add(step));
    }
  };
  const loop = async (): Promise<void> => {
    for (let step = next++; step < end; step = next++) {
      if (refusal !== undefined) return;
      await add(step);
    }
  };
  await Promise.all(range(atOnce).map(loop));
  return { steps, refusal };
}
