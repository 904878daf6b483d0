/**
 * When entries in the local log are unreadable, this module fetches copies of them from other
 * brokers.
 */
import { BrokerError } from '../../model/errors.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { isAtOrBefore, isBefore } from '../../model/log-position.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { RepairEntries } from '../../partition/repair-entries.ts';
import type { Replica } from '../../partition/replica.ts';
import { membersOf } from '../../raft/quorum.ts';
import { LogDamage, type LogRange } from '../../storage/log.ts';
import { RemoteBroker } from '../remote-broker.ts';

const REQUEST_MS_MAX = 5000;

/**
 * Fetches the missing entries from the other replicas, one replica at a time. Rejects with
 * OFFSET_OUT_OF_RANGE if every other replica has deleted them.
 */
export async function fetchFromOtherReplicas(
  { peers }: MultiRaftHost,
  { raft, options }: Replica,
  gathered: RepairEntries,
): Promise<void> {
  const others = membersOf(raft.configuration).filter(({ nodeId }) => nodeId !== raft.self.nodeId);
  let fault: unknown = new BrokerError('KAFKA_STORAGE_ERROR', 'No other replica can read it.');
  let deletedBy = 0;
  for (const { nodeId } of others) {
    if (gathered.all !== undefined) return;
    try {
      const remote = new RemoteBroker(peers, nodeId, REQUEST_MS_MAX);
      gathered.add(await remote.entries(options.id, gathered.range));
    } catch (error) {
      if (error instanceof BrokerError && error.errorName === 'OFFSET_OUT_OF_RANGE') deletedBy += 1;
      fault = error;
    }
  }
  if (gathered.all !== undefined) return;
  const isDeleted = deletedBy > 0 && deletedBy === others.length;
  throw isDeleted ? new BrokerError('OFFSET_OUT_OF_RANGE') : fault;
}

/**
 * Returns entries from the local replica to another broker whose own copy is damaged. The local
 * replica can be a leader or a follower.
 */
export async function entriesHere(
  host: MultiRaftHost,
  id: PartitionId,
  { from, to }: LogRange,
): Promise<readonly LogEntry[]> {
  const replica = host.replica(partitionKey(id));
  if (replica === undefined) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
  const { log, commitIndex } = replica;
  if (isBefore(from, log.base.position)) throw new BrokerError('OFFSET_OUT_OF_RANGE');
  if (replica.faultReason !== undefined || !isAtOrBefore(to, commitIndex)) {
    throw new BrokerError(
      'LEADER_NOT_AVAILABLE',
      'This replica does not know whether it has them.',
    );
  }
  try {
    return await log.readEntries(from, to);
  } catch (error) {
    if (!(error instanceof LogDamage) || error.kind === 'gone') throw error;
    void replica.repairs.found(error);
    return log.repairer.readableOf({ from, to });
  }
}
