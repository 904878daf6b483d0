/**
 * Remembers the members that a group removed because they timed out. If such a member sends another
 * request later, it evidently had not crashed. The diagnostics then report a slow message handler
 * as the likely cause of the timeout.
 */
import type { Member } from './member.ts';

export type MissedMember = Pick<Member, 'memberId' | 'clientId' | 'clientHost' | 'heardAtMs'>;

const MISSED_MAX = 16;

export class ExpiredMembers {
  private readonly byId = new Map<string, MissedMember>();

  add({ memberId, clientId, clientHost, heardAtMs }: MissedMember): void {
    this.byId.set(memberId, { memberId, clientId, clientHost, heardAtMs });
    if (this.byId.size > MISSED_MAX) this.byId.delete(this.byId.keys().next().value!);
  }

  /** Removes the member from the list and returns it. */
  take(memberId: string): MissedMember | undefined {
    const missed = this.byId.get(memberId);
    this.byId.delete(memberId);
    return missed;
  }
}
