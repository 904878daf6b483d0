/** Chooses the brokers that vote on the metadata. */
import { machineOf, neighboursOf, racksBy } from '../../metadata/racks.ts';
import type { NodeId } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';

/** With fewer racks, one of them always has at least half of the voters. */
const RACKS_FOR_QUORUM = 3;

export interface MetadataBroker extends ReplicaId {
  readonly rack?: string | undefined;
  readonly host: string;
  /** It has not been heard for so long that another broker should vote in its place. */
  readonly isLost: boolean;
}

/**
 * Who votes goes on voting, unless it left, or is lost and another can take its place, or too many voters share its rack. An
 * even number of voters bears no more failures than the odd number below it, so others join them in pairs. A broker never becomes a
 * voter while another one on its machine votes.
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
  /** The candidate that would share its rack with the fewest of `others`. */
  const nextTo = (others: readonly NodeId[]): NodeId | undefined => {
    const neighbours = (id: NodeId): number => neighboursOf(id, others, rackOf);
    return candidates(others).toSorted((a, b) => neighbours(a) - neighbours(b))[0];
  };

  for (const [at, id] of wanted.entries()) {
    if (known.get(id)!.isLost) wanted[at] = nextTo(without(wanted, id)) ?? id;
  }
  const freeMachines = new Set(candidates(wanted).map(machine)).size;
  const places = Math.min(votersMax - wanted.length, freeMachines);
  const isEven = (wanted.length + places) % 2 === 0;
  for (let left = isEven ? places - 1 : places; left > 0; left -= 1) wanted.push(nextTo(wanted)!);
  if (!spread()) demoteCrowded();
  return wanted.map((id) => known.get(id)!);

  /** A rack that fails must not take more voters with it than necessary. One voter changes at a time. Returns true if one did. */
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
   * A rack with half of the voters takes the quorum with it when it fails. With three racks or more, a smaller set of voters
   * avoids that. The newest voters go first, so that the result is stable.
   */
  function demoteCrowded(): void {
    if (new Set(wanted.map(rackOf)).size < RACKS_FOR_QUORUM) return;
    // The remaining voters might then lack a majority.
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
