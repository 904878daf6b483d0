/** What the broker that runs a recovery asks of each surviving broker. */
import type { ImportStatus } from '../../api/recovery-plan.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { type NodeId, type Term, term } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';
import { isSamePosition } from '../../model/log-position.ts';
import type { PositionAndTerm } from '../../model/term-runs.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { AdminQuery, OperationContext } from '../admin-operations/operation-context.ts';
import { survivingReplicaOf, type SurvivingReplica } from './surviving-replicas.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';
import { withTimeout } from '../../platform/timers.ts';
import type { Replica } from '../../partition/replica.ts';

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
  /** Stored with the fence. */
  readonly survivors?: readonly NodeId[];
  readonly archiveWaitMs?: number | undefined;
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
  /** Where each of those logs ended at its election. */
  readonly ends?: readonly (number | null)[];
  readonly described: readonly LocalReplica[];
  /** For each of `describes`, the term of the last leader that was announced. */
  readonly terms?: readonly number[];
  /** Absent without an archive. */
  readonly archive?: ImportStatus | undefined;
}

export const recoveryQuery: AdminQuery<RecoveryQuery, RecoveryAnswer> = {
  waitMsMax: 10_000,
  asked: {
    toWire: (query) => ({ recovery: JSON.stringify(query) }),
    fromWire: ({ recovery }) =>
      readJson(recovery, ({ lost }: RecoveryQuery) => Array.isArray(lost)),
  },
  own: textIn('recovery'),
  answer: async (broker, query) => {
    const { lost, fences = false, survivors = [], forces = [], describes = [] } = query;
    const { host, clock } = broker;
    const connected = lost.find((id) => host.peers.isConnected(id));
    if (connected !== undefined) return { connected, forced: [], described: [] };
    const { importWait } = broker.archive() ?? {};
    if (query.archiveWaitMs !== undefined) await importWait?.choose(query.archiveWaitMs);
    if (fences) await host.fence(lost, survivors).finally(() => broker.recovery.standBy());
    const ends = await Promise.all(
      forces.map((one) => withTimeout(clock, IMPORT_WAIT_MS, force(broker, one), () => null)),
    );
    return {
      forced: ends.map((end) => end !== null),
      ends,
      described: describes.map((id) => describe(host, id)),
      terms: describes.map((id) => host.leadership.get(partitionKey(id))?.term ?? 0),
      archive: importWait?.status(),
    };
  },
};

/** An import that takes longer continues after the response, and so does its election. */
const IMPORT_WAIT_MS = 3000;
const elections = new WeakMap<Replica, Promise<number | null>>();

/** Resolves with the end of the log once the election has begun, or with null if it has not. */
async function force(broker: OperationContext, leader: ForcedLeader): Promise<number | null> {
  const { id, last } = leader;
  const replica = broker.host.replica(partitionKey(id));
  if (replica === undefined || replica.role === 'failed') return null;
  const running = elections.get(replica);
  if (running !== undefined) return running;
  const { raft } = replica;
  const isUnchanged =
    isSamePosition(raft.lastPosition, last.position) && raft.termAt(last.position) === last.term;
  if (!isUnchanged || !raft.canForceElection(leader.term)) return null;
  const election = importAndElect(broker, replica, leader).finally(() => elections.delete(replica));
  elections.set(replica, election);
  return election;
}

async function importAndElect(
  { archive }: OperationContext,
  replica: Replica,
  { term: first, voters, endOffsetMin }: ForcedLeader,
): Promise<number | null> {
  // The archive is the leader of the first term, and this replica of the next.
  await archive()?.importInto(replica, first);
  const next = term(first + 1);
  if (replica.role === 'failed' || !replica.raft.canForceElection(next)) return null;
  const forced = { voters, endOffsetMin };
  const { logEndOffset } = replica;
  replica.step({ kind: 'election-forced', term: next, forced });
  return logEndOffset;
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
