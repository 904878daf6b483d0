/**
 * Simulated clients that read records with read_committed isolation and fetch groups' committed
 * offsets. They pass every response to the simulator's correctness checkers.
 */
import type { FetchRequest, FetchResult } from '../../../api/broker-api.ts';
import type { Broker } from '../../../broker/broker.ts';
import { BrokerError } from '../../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import { endOffsetOf } from '../../../storage/reading/find-timestamp.ts';
import { keyedRecordsOf } from '../../checkers/last-values.ts';
import type { CommittedRead } from '../../checkers/transactions/transaction-atomicity.ts';
import type { SimRandom } from '../../sim-random.ts';
import { BALANCES } from '../plan.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from '../shared-simulation-state.ts';
import { INPUT, TRANSACTIONAL_IDS } from './topics.ts';

const ANSWER_MS_MAX = 1000;

/**
 * Keeps reading the committed records of one partition until the simulation ends. Most fetches
 * continue from the last offset read, and some reread older records. About half of the fetches go
 * to the leader, and the rest read a random broker's own replica.
 */
export async function readForEver(world: SwarmWorld, tp: TopicPartition): Promise<void> {
  const random = world.simulation.random(`swarm/committed-reader-${showTopicPartition(tp)}`);
  let next = 0;
  const readOnce = async (broker: Broker): Promise<void> => {
    const back = random.chance(0.3) ? random.integer(0, random.chance(0.3) ? next : 15) : 0;
    const request = drawFetch(random, tp, Math.max(next - back, 0));
    try {
      const isLocal = random.chance(0.5);
      const answer = await (isLocal ? broker.own.fetchKnown(request) : broker.fetch(request));
      if (answer !== undefined) next = Math.max(next, shown(world, request, answer).next);
    } catch (error) {
      checkRefusal(error, 'read of committed records', 'OFFSET_OUT_OF_RANGE');
      if (error instanceof BrokerError) next = Math.max(next, error.logRange?.startOffset ?? 0);
    }
  };
  while (!world.isOver) {
    const read = world.fleet.pick(random);
    const reading = read && readOnce(read).catch((error: unknown) => noteBroken(world, error));
    if (reading !== undefined) await within(world, reading, ANSWER_MS_MAX);
    await pause(world, Math.min(world.pace, 10) * random.integer(1, 80));
  }
}

/**
 * Builds a fetch request with a random size. It is often so small that a transaction's marker is
 * not in the same response as its records.
 */
export function drawFetch(random: SimRandom, tp: TopicPartition, offset: number): FetchRequest {
  const bytesMax = random.integer(1, random.chance(0.5) ? 600 : 5000);
  return { ...tp, offset, bytesMin: 1, bytesMax, waitMsMax: 100 };
}

export function shown(
  { checks }: SwarmWorld,
  request: FetchRequest,
  { batches }: FetchResult,
): CommittedRead {
  const { offset: from } = request;
  const last = batches.at(-1);
  const read = {
    partition: showTopicPartition(request),
    from,
    next: last === undefined ? from : endOffsetOf(last),
    records: keyedRecordsOf(batches).filter(({ offset }) => offset >= from),
    isCompacted: request.topic === BALANCES,
  };
  checks.transactions.read(read);
  return read;
}

export async function watchOffsets(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/offset-reader');
  while (!world.isOver) {
    const groupId = TRANSACTIONAL_IDS[random.integer(0, TRANSACTIONAL_IDS.length - 1)]!;
    const broker = world.fleet.pick(random);
    const asked =
      broker &&
      isStable(world, broker, groupId).catch((error: unknown) => noteBroken(world, error));
    if (asked !== undefined) await within(world, asked, ANSWER_MS_MAX);
    await pause(world, Math.min(world.pace, 10) * random.integer(20, 300));
  }
}

/**
 * Fetches the group's committed offset. Returns false if an open transaction may still change it,
 * or if there is no response.
 */
export async function isStable(
  { checks }: SwarmWorld,
  broker: Broker,
  groupId: string,
): Promise<boolean> {
  const { offsetsAgree } = checks.transactions;
  const committed = offsetsAgree.asking(groupId);
  try {
    const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId, partitions: [INPUT] });
    offsetsAgree.fetched(groupId, offsets[0]!, committed);
    return offsets[0]!.isUnstable !== true;
  } catch (error) {
    checkRefusal(error, 'fetch of offsets');
    return false;
  }
}
