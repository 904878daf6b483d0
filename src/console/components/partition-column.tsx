import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Column } from './table.tsx';

/** A column of partition names. A long topic name loses its start, so that the number stays visible. */
export function partitionColumn(weight: number): Column<TopicPartition> {
  return {
    title: 'Partition',
    value: showTopicPartition,
    cell: ({ topic, partition }) => (
      <span class="partition-name" title={topic}>
        <bdi dir="ltr">
          {topic}/{partition}
        </bdi>
      </span>
    ),
    weight,
  };
}
