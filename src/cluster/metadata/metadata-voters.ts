/** Chooses the brokers that are Raft voters of the metadata partition. */
import { machineOf, neighboursOf, racksBy } from '../../metadata/rack-aware-placement.ts';
import type { NodeId } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';

/**
 * The number of racks needed to survive a rack failure. With fewer racks, one rack always holds at
 * least half of the voters.
 */
const RACKS_FOR_QUORUM = 3;

export interface MetadataBroker extends ReplicaId {
  readonly rack?: string | undefined;
  readonly host: string;
  /**
   * True if the broker has been unreachable for so long that another broker should replace it as a
   * voter.
   */
  readonly isLost: boolean;
}

/**
 * Chooses the voters of the metadata partition. A broker stops being a voter only if:
 * - it has left the cluster,
 * - it has been unreachable for too long and a replacement is available, or
 * - its rack has too many voters.
 *
 * Voters are added in pairs, because four voters, for example, tolerate no more failures than
 * three. A new voter is never chosen from a machine that already has one.
 */
export function wantedVoters(
  voters: readonly ReplicaId[],
  brokers: readonly MetadataBroker[],
  votersMax: number,
): ReplicaId[] {
  const known = new Map(brokers.map((broker) => [broker.nodeId, broker]));
  const rackOf = racksBy((id) => known.get(id)?.rack);
  const wanted = voters.map(({ nodeId }) => nodeId).filter((id) => known.has(id));
  const machine = (id: NodeId) => machineOf(known.get(id)!);
  const candidates = (others: readonly NodeId[]): NodeId[] =>
    brokers
      .filter((one) => !one.isLost && !wanted.includes(one.nodeId))
      .map((one) => one.nodeId)
      .filter((id) => neighboursOf(id, others, machine) === 0);
  /** Returns the voter candidate that shares its rack with the fewest brokers in `others`. */
  const nextTo = (others: readonly NodeId[]): NodeId | undefined => {
    const neighbours = (id: NodeId): number => neighboursOf(id, others, rackOf);
    return candidates(others).toSorted((a, b) => neighbours(a) - neighbours(b))[0];
  };

  for (const [at, id] of wanted.entries()) {
    if (known.get(id)!.isLost) wanted[at] = nextTo(without(wanted, id)) ?? id;
  }
  const freeMachines = new Set(candidates(wanted).map(machine)).size;
  const vacancies = Math.min(votersMax - wanted.length, freeMachines);
  const isEven = (wanted.length + vacancies) % 2 === 0;
  for (let left = isEven ? vacancies - 1 : vacancies; left > 0; left -= 1)
    wanted.push(nextTo(wanted)!);
  if (!spread()) demoteCrowded();
  return wanted.map((id) => known.get(id)!);

  /**
   * Spreads the voters over racks, so that a rack failure loses as few as possible. Replaces at
   * most one voter, and returns true if it did.
   */
  function spread(): boolean {
    const neighbours = (id: NodeId): number => neighboursOf(id, wanted, rackOf);
    const crowded = wanted.toSorted((a, b) => neighbours(b) - neighbours(a))[0];
    if (crowded === undefined) return false;
    const others = without(wanted, crowded);
    const next = nextTo(others);
    if (next === undefined || neighboursOf(next, others, rackOf) >= neighbours(crowded))
      return false;
    wanted[wanted.indexOf(crowded)] = next;
    return true;
  }

  /**
   * Demotes voters until every rack holds fewer than half of them, so that the quorum survives the
   * failure of any one rack. This requires at least three racks. The newest voters are demoted
   * first, so that the result is stable.
   */
  function demoteCrowded(): void {
    if (new Set(wanted.map(rackOf)).size < RACKS_FOR_QUORUM) return;
    // Do not shrink the voter set while a voter is unreachable, because the remaining voters might
    // then lack a majority.
    if (wanted.some((id) => known.get(id)!.isLost)) return;
    for (;;) {
      const at = wanted.findLastIndex(
        (id) => 2 * (neighboursOf(id, wanted, rackOf) + 1) >= wanted.length,
      );
      if (at === -1) return;
      wanted.splice(at, 1);
    }
  }
}

function without(ids: readonly NodeId[], id: NodeId): NodeId[] {
  return ids.filter((other) => other !== id);
}
