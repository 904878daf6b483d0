/**
 * Removes the partitions of deleted topics from this broker's table of partition leaders. Closing
 * the local replicas is not enough, because the table also lists partitions that this broker does
 * not host.
 */
import type { LeadershipTable } from '../../host/leadership-table.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { Uuid } from '../../model/ids.ts';
import { partitionKey } from '../../model/topic-partition.ts';

/**
 * How many deleted topics are remembered in order to ignore late leader announcements. Only recent
 * deletions matter, because all leaders learn of a deletion at about the same time and then stop
 * announcing.
 */
const REMEMBERED_MAX = 1000;

export class DeletedLeaderships {
  private readonly table: LeadershipTable;
  /** The ids of recently deleted topics, oldest first. */
  private readonly deleted = new Set<Uuid>();

  constructor(table: LeadershipTable) {
    this.table = table;
    table.onChange(({ id }) => {
      if (this.deleted.has(id.topicId)) table.forget(partitionKey(id));
    });
  }

  add({ topicId, partitions }: Pick<Topic, 'topicId' | 'partitions'>): void {
    this.deleted.add(topicId);
    if (this.deleted.size > REMEMBERED_MAX) {
      const [oldest] = this.deleted;
      this.deleted.delete(oldest!);
    }
    for (const partition of partitions.keys()) {
      this.table.forget(partitionKey({ topicId, partition }));
    }
  }
}
