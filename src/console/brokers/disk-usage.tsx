import type { BrokerDisk } from '../../api/views/brokers.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { Facts } from '../components/definition-list.tsx';
import { partitionColumn } from '../components/partition-column.tsx';
import { Show } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { href } from '../router.ts';
import type { Shown } from '../response-types.ts';
import { bytes, count } from '../format-values.ts';

type DiskView = Shown<BrokerDisk>;
type Replica = DiskView['logs'][number];

const COLUMNS: readonly Column<Replica>[] = [
  partitionColumn(3),
  { title: 'Role', value: ({ isLeader }) => (isLeader ? 'leader' : 'follower'), weight: 1.3 },
  {
    title: 'Size',
    value: ({ sizeBytes }) => sizeBytes,
    cell: ({ sizeBytes }) => bytes(sizeBytes),
    isNumber: true,
    weight: 1.3,
  },
];

export function Disk({ nodeId }: { readonly nodeId: string }) {
  const view = useView<DiskView>(`/v1/brokers/${nodeId}/disk`, 3000);
  return (
    <Show view={view}>
      {({ path, space, logs }) => (
        <>
          <Facts
            of={{
              'Data directory': <UserText text={path} />,
              Partitions: `${count(logs.length)}, with ${bytes(logs.reduce((sum, one) => sum + one.sizeBytes, 0))}`,
              ...(space === null
                ? {}
                : { 'Free disk space': `${bytes(space.available)} of ${bytes(space.size)}` }),
            }}
          />
          <Table
            label="Partitions on disk"
            noun="partition"
            rows={largestFirst(logs)}
            columns={COLUMNS}
            keyOf={showTopicPartition}
            hrefOf={({ topic, partition }) => href`/topics/${topic}/${partition}`}
          />
        </>
      )}
    </Show>
  );
}

function largestFirst(logs: readonly Replica[]): readonly Replica[] {
  return logs.toSorted((a, b) => b.sizeBytes - a.sizeBytes);
}
