/** Lists the replicas that lag behind their leader, as seen by the leaders. */
import type { BrokerLags } from '../../api/views/partition-leader-map.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import { logEndOffset } from '../../partition/kafka-offsets.ts';
import type { AdminQuery } from './operation-context.ts';
import { successesIn } from '../../cluster/query-result.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, emptyIn, type Empty } from './codecs.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

/**
 * The number of offsets that each follower has not synced yet, keyed by topic, partition and
 * broker. Followers without lag are omitted.
 */
export type ReplicaLags = Readonly<Record<string, Readonly<Record<string, BrokerLags>>>>;

const PARTITIONS_MAX = 10_000;

const ownLags: AdminQuery<Empty, ReplicaLags> = {
  isWatched: true,
  asked: { toWire: () => ({ lags: {} }), fromWire: ({ lags }) => (lags == null ? undefined : {}) },
  own: textIn('lags'),
  answer: async ({ host, image }) =>
    lagsOf(host.allReplicas(), (id) => image().topicById(id)?.name),
};

/**
 * Collects the replica lags from the partition leaders. Returns one entry for each broker that
 * responds.
 */
export const listLags = operation({
  name: 'list-lags',
  needs: 'describe',
  request: emptyIn('listLags'),
  answer: responseIn(
    'lags',
    ({ byLeader }): readonly ReplicaLags[] =>
      (byLeader ?? []).map((text) => readJson<ReplicaLags>(text) ?? {}),
    (lags) => ({ byLeader: lags.map((one) => JSON.stringify(one)) }),
  ),
  question: ownLags,
  execute: async ({ queryEach }) => successesIn(await queryEach(ownLags, {})).map(({ own }) => own),
});

export function lagsOf(
  replicas: Iterable<Pick<Replica, 'isLeader' | 'logEndOffset' | 'options' | 'raft'>>,
  nameOf: (topicId: Uuid) => string | undefined,
): ReplicaLags {
  const lags = new Map<string, Map<number, BrokerLags>>();
  let count = 0;
  for (const replica of replicas) {
    const { topicId, partition } = replica.options.id;
    const behind = replica.isLeader && count < PARTITIONS_MAX ? behindOf(replica) : [];
    const topic = behind.length === 0 ? undefined : nameOf(topicId);
    if (topic === undefined) continue;
    count += 1;
    const ofTopic = lags.get(topic) ?? new Map<number, BrokerLags>();
    lags.set(topic, ofTopic.set(partition, Object.fromEntries(behind)));
  }
  return Object.fromEntries([...lags].map(([topic, rows]) => [topic, Object.fromEntries(rows)]));
}

function behindOf({ logEndOffset: end, raft }: Pick<Replica, 'logEndOffset' | 'raft'>) {
  return raft.followers().flatMap(({ nodeId, match, ticksSinceContact }) => {
    // Skip a follower that has not responded in this term, because the leader does not know its
    // position.
    if (!Number.isFinite(ticksSinceContact)) return [];
    const lag = end - logEndOffset(match);
    return lag > 0 ? [[String(nodeId), lag] as const] : [];
  });
}
