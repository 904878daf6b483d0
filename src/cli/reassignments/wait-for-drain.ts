/**
 * Waits until a drained broker no longer leads any partition that another broker could lead. The
 * metadata partition is an exception: the broker hands over that leadership when it stops.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi } from '../../api/broker-api.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { readFromCluster } from '../output-options.ts';

const WAIT_MS_MAX = 120_000;
const POLL_MS = 250;

interface Led {
  /** The partitions led by the broker that have another in-sync replica to take over leadership. */
  readonly movable: readonly TopicPartition[];
  readonly others: readonly TopicPartition[];
}

/**
 * Waits until the broker has handed over every partition leadership that another broker can take.
 * Returns a message that says whether the broker can safely be stopped.
 */
export async function handedOver(id: NodeId, option: BrokerOption): Promise<string> {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    const { movable, others } = await readFromCluster(option, (broker) => ledBy(broker, id));
    if (movable.length === 0) {
      if (others.length === 0)
        return `Broker ${id} no longer leads any partitions; you can stop it.`;
      return `Broker ${id} still leads ${named(others)}, with no other replica in sync, so writes there will fail while it is stopped.`;
    }
    if (performance.now() > deadlineMs) {
      throw new CliError(
        `Broker ${id} still leads ${named(movable)} after ${WAIT_MS_MAX / 1000} s.`,
        'see what is wrong with: npx flotilla cluster health',
      );
    }
    await sleep(POLL_MS);
  }
}

async function ledBy(broker: BrokerApi, id: NodeId): Promise<Led> {
  const topics = await broker.describeTopics();
  const led = topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader === id).map((one) => ({ topic, ...one })),
  );
  const isMovable = ({ inSyncReplicas }: (typeof led)[number]): boolean =>
    inSyncReplicas.some((replica) => replica !== id);
  return { movable: led.filter(isMovable), others: led.filter((one) => !isMovable(one)) };
}

function named(partitions: readonly TopicPartition[]): string {
  return showPartitions(partitions.map(showTopicPartition));
}
