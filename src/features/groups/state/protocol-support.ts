/** Finds the protocol (that is, the assignor) that the members of a group have in common. */
import type { Member } from './member.ts';
import type { GroupProtocol } from '../../../api/group/requests.ts';
import { areSameBytes } from '../../../base/bytes.ts';

/**
 * Counts how many members support each protocol. The counts are kept incrementally, because every
 * join needs them and a group may have a thousand members.
 */
export class ProtocolSupport {
  private readonly counts = new Map<string, number>();
  private members = 0;

  /** Adds a member's protocols to the counts if `by` is 1, or removes them if it is -1. */
  count(protocols: readonly GroupProtocol[], by: number): void {
    this.members += by;
    for (const name of new Set(protocols.map((protocol) => protocol.name))) {
      const count = (this.counts.get(name) ?? 0) + by;
      if (count === 0) this.counts.delete(name);
      else this.counts.set(name, count);
    }
  }

  /** True if every member supports the protocol. False if there are no members. */
  haveInCommon(name: string): boolean {
    return this.counts.get(name) === this.members;
  }
}

/**
 * Returns the protocol with the most votes, or undefined if there are no members. Each member votes
 * for the first of its protocols that all members support.
 */
export function selectProtocol(
  members: readonly Member[],
  supporters: ProtocolSupport,
): string | undefined {
  const votes = new Map<string, number>();
  for (const { protocols } of members) {
    const vote = protocols.find(({ name }) => supporters.haveInCommon(name))?.name;
    if (vote !== undefined) votes.set(vote, (votes.get(vote) ?? 0) + 1);
  }
  const most = Math.max(...votes.values());
  return [...votes].find(([, count]) => count === most)?.[0];
}

export function areSameProtocols(
  ours: readonly GroupProtocol[],
  theirs: readonly GroupProtocol[],
): boolean {
  return (
    ours.length === theirs.length &&
    ours.every(({ name, metadata }, i) => {
      const other = theirs[i];
      return other?.name === name && areSameBytes(other.metadata, metadata);
    })
  );
}
