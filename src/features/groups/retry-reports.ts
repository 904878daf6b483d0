import type { GroupRequestOf, MemberSigns, RetriedRecord } from '../../api/group/requests.ts';
import { TOPIC_NAME_LENGTH_MAX } from '../../model/topic-partition.ts';

/** A member that leaves during its retries takes nothing back, so the oldest reports are evicted. */
const REPORTS_MAX = 10_000;

/** The failing record that each member has named in its last heartbeat. */
export class RetryReports {
  private readonly reports = new Map<string, RetriedRecord>();

  /** True if `note` has anything to do for this heartbeat. */
  concerns({ retrying }: Heartbeat): boolean {
    return retrying !== undefined || this.reports.size > 0;
  }

  /** Call it only for a heartbeat that was accepted, so that the names are those of a member. */
  note({ groupId, memberId, retrying }: Heartbeat): void {
    const { reports } = this;
    const key = keyOf(groupId, memberId);
    reports.delete(key);
    if (retrying && retrying.topic.length <= TOPIC_NAME_LENGTH_MAX) reports.set(key, retrying);
    if (reports.size > REPORTS_MAX) reports.delete(reports.keys().next().value!);
  }

  addTo(groupId: string, signs: MemberSigns): MemberSigns {
    const retrying = this.reports.get(keyOf(groupId, signs.memberId));
    return retrying ? { ...signs, retrying } : signs;
  }
}

type Heartbeat = GroupRequestOf<'heartbeat' | 'consumer-heartbeat'>;

function keyOf(groupId: string, memberId: string): string {
  return JSON.stringify([groupId, memberId]);
}
