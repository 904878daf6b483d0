/** What the broker that runs a recovery asks of each surviving broker. */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { NodeId, Term } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';
import { isSamePosition } from '../../model/log-position.ts';
import type { PositionAndTerm } from '../../model/term-runs.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { AdminQuery } from '../admin-operations/operation-context.ts';
import { survivingReplicaOf, type SurvivingReplica } from './surviving-replicas.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

export interface ForcedLeader {
  readonly id: PartitionId;
  /** Where the log ended when it was chosen. This keeps a late request from having an effect. */
  readonly last: PositionAndTerm;
  readonly term: Term;
  readonly voters: readonly ReplicaId[];
  readonly endOffsetMin: number;
}

export interface RecoveryQuery {
  /** The query is rejected if this broker is connected to one of these. */
  readonly lost: readonly NodeId[];
  /** If true, the lost brokers are durably fenced before anything else happens. */
  readonly fences?: boolean;
  readonly forces?: readonly ForcedLeader[];
  readonly describes?: readonly PartitionId[];
}

export type LocalReplica =
  | { readonly kind: 'open'; readonly replica: SurvivingReplica }
  | { readonly kind: 'not-open' }
  | { readonly kind: 'failed'; readonly reason: string; readonly isLost: boolean };

export interface RecoveryAnswer {
  /** A broker that is not lost after all. Nothing was done. */
  readonly connected?: NodeId;
  /** For each of `forces`, whether the election has begun. */
  readonly forced: readonly boolean[];
  readonly described: readonly LocalReplica[];
}

export const recoveryQuery: AdminQuery<RecoveryQuery, RecoveryAnswer> = {
  waitMsMax: 10_000,
  olderVersion: 'cannot take part in a recovery; upgrade it first',
  asked: {
    toWire: (query) => ({ recovery: JSON.stringify(query) }),
    fromWire: ({ recovery }) =>
      readJson(recovery, ({ lost }: RecoveryQuery) => Array.isArray(lost)),
  },
  own: textIn('recovery'),
  answer: async ({ host }, { lost, fences = false, forces = [], describes = [] }) => {
    const connected = lost.find((id) => host.peers.isConnected(id));
    if (connected !== undefined) return { connected, forced: [], described: [] };
    if (fences) await host.peers.fence(lost);
    return {
      forced: forces.map((one) => force(host, one)),
      described: describes.map((id) => describe(host, id)),
    };
  },
};

function force(
  host: MultiRaftHost,
  { id, last, term, voters, endOffsetMin }: ForcedLeader,
): boolean {
  const replica = host.replica(partitionKey(id));
  if (replica === undefined || replica.role === 'failed') return false;
  const { raft } = replica;
  const isUnchanged =
    isSamePosition(raft.lastPosition, last.position) && raft.termAt(last.position) === last.term;
  if (!isUnchanged || !raft.canForceElection(term)) return false;
  const forced = { voters, endOffsetMin: host.hasGaps ? endOffsetMin : 0 };
  replica.step({ kind: 'election-forced', term, forced });
  return true;
}

function describe(host: MultiRaftHost, id: PartitionId): LocalReplica {
  const key = partitionKey(id);
  const replica = host.replica(key);
  const reason = host.failures.ofOpening(key) ?? replica?.faultReason;
  if (reason !== undefined) {
    return { kind: 'failed', reason, isLost: host.failures.lostLogs.has(key) };
  }
  return replica ? { kind: 'open', replica: survivingReplicaOf(replica) } : { kind: 'not-open' };
}
