/** Lists the partition reassignments that are in progress, and how far each has come. */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { MovesNow } from '../../api/views/reassignments.ts';
import { listMoves } from '../admin-operations/list-partition-reassignments.ts';
import { progressOfMove } from '../../cluster/reassignments/reassignment-progress.ts';

/**
 * The maximum number of partition reassignments whose progress is reported. It is limited because
 * each one needs a request to every replica of its partition.
 */
const ASKED_MAX = 20;

export async function movesNow(
  broker: Pick<BrokerApi, 'ask' | 'describeCluster' | 'describePartition'>,
): Promise<MovesNow> {
  const moves = await broker.ask(listMoves, {});
  if (moves.length === 0) return { count: 0, moves: [] };
  const { brokers } = await broker.describeCluster();
  const connected = new Set(brokers.filter((one) => one.isConnected).map((one) => one.nodeId));
  const requested = moves.slice(0, ASKED_MAX).map(async (move) => {
    const { replicas } = await broker.describePartition(move);
    return { ...move, ...progressOfMove(move, replicas, (id) => connected.has(id)) };
  });
  return { count: moves.length, moves: await Promise.all(requested) };
}
