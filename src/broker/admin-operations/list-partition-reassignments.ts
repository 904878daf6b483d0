/** Lists the partitions whose replicas are moving to other brokers. */
import type { MovingPartition } from '../../api/views/reassignments.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { ratePart } from '../../metadata/apply-reassignment-records.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import { latestImage } from './latest-image.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, emptyIn } from './codecs.ts';

export const listMoves = operation({
  name: 'list-moves',
  needs: 'describe',
  request: emptyIn('listMoves'),
  answer: responseIn(
    'moves',
    ({ moves }): readonly MovingPartition[] =>
      (moves ?? []).map((wire) => ({
        topic: wire.topic ?? '',
        partition: wire.partition ?? 0,
        replicas: (wire.replicas ?? []).map(nodeId),
        target: (wire.target ?? []).map(nodeId),
        before: (wire.before ?? []).map(nodeId),
        reason: wire.reason ?? '',
        startedAtMs: wire.startedAtMs ?? 0,
        ...ratePart(wire.rate),
      })),
    (moves) => ({
      moves: moves.map(({ replicas, target, before, ...move }) => ({
        ...move,
        replicas: [...replicas],
        target: [...target],
        before: [...before],
      })),
    }),
  ),
  execute: async (broker) => movesOf(await latestImage(broker)),
});

function movesOf(image: MetadataImage): MovingPartition[] {
  return image.topics.flatMap(({ name, partitions, moved }) =>
    [...(moved ?? [])].flatMap(([partition, { move }]) => {
      if (move === undefined) return [];
      const { target, before, reason, startedAtMs, rate } = move;
      return {
        topic: name,
        partition,
        replicas: idsOf(partitions[partition]!),
        target: idsOf(target),
        before: idsOf(before),
        reason,
        startedAtMs,
        ...ratePart(rate),
      };
    }),
  );
}

function idsOf(replicas: readonly { readonly nodeId: NodeId }[]): NodeId[] {
  return replicas.map((replica) => replica.nodeId);
}
