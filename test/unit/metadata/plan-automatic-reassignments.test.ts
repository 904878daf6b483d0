// Goal: automatic moves go to the right brokers, and never override an operator's choice. Method: a
// single-node metadata partition. Plans are computed from its image and applied to it.
import { describe, expect, it } from 'vitest';
import {
  BALANCE_REASON,
  isPlanned,
  joinReason,
  leaveReason,
  lostReason,
  replicationReason,
} from '../../../src/metadata/reassignment-reasons.ts';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import {
  planForNewBrokers,
  planWithout,
} from '../../../src/metadata/plan-automatic-reassignments.ts';
import { nodeId, type NodeId } from '../../../src/model/ids.ts';
import { brokerOf, idOf, Metadata } from './samples.ts';

const ids = (...numbers: readonly number[]): Set<NodeId> => new Set(numbers.map(nodeId));

function placedOn(...placed: readonly (readonly number[])[]): Metadata {
  const metadata = Metadata.upgraded(5);
  metadata.handle({ kind: 'create-topic', topicId: idOf(1), name: 'demo', placed });
  return metadata;
}

function move(metadata: Metadata, reason: string, ...lists: readonly (readonly number[])[]): void {
  const moves = lists.map((replicas, partition) => ({ topic: 'demo', partition, replicas }));
  metadata.handle({ kind: 'move-partitions', moves, reason });
}

it('automatic moves can be distinguished from manual moves by their reason text', () => {
  const planned = [
    BALANCE_REASON,
    leaveReason(nodeId(1)),
    joinReason(ids(4, 5)),
    replicationReason(1),
    replicationReason(3),
    lostReason(nodeId(4)),
  ];
  for (const reason of planned) expect(isPlanned(reason)).toBe(true);
  for (const reason of ['reassigned by hand', 'broker 4 replaces 3', '']) {
    expect(isPlanned(reason)).toBe(false);
  }
});

describe('an unreachable broker that is the target of a partition move', () => {
  it("is removed from an automatic move's target list if it would be a new replica of the partition", () => {
    const metadata = placedOn([1, 2, 3], [4, 2, 3]);
    move(metadata, leaveReason(nodeId(1)), [4, 2, 3], [4, 2, 5]);
    const request = planWithout(metadata.image, nodeId(4), ids(4))!;
    expect(request.moves).toEqual([{ topic: 'demo', partition: 0, replicas: [1, 2, 3] }]);
    metadata.handle({ kind: 'set-broker-state', nodeId: nodeId(1), state: 'draining' });
    const next = planWithout(metadata.image, nodeId(4), ids(4))!;
    expect(next.moves).toEqual([{ topic: 'demo', partition: 0, replicas: [5, 2, 3] }]);
    metadata.handle(next);
    expect(planWithout(metadata.image, nodeId(4), ids(4))).toBeUndefined();
    const last = planWithout(metadata.image, nodeId(5), ids(4, 5))!;
    expect(last.moves).toEqual([{ topic: 'demo', partition: 1, replicas: [4, 2, 3] }]);
  });

  it('is not replaced by another broker on a machine that already has a replica of the partition', () => {
    const metadata = placedOn([1, 2, 3]);
    for (const [at, rack] of ['a', 'b', 'c', 'a', 'b'].entries()) {
      const broker = { ...brokerOf(at + 1), level: METADATA_LEVEL, host: rack, rack };
      metadata.handle({ kind: 'register-broker', broker });
    }
    move(metadata, BALANCE_REASON, [4, 2, 3]);
    expect(planWithout(metadata.image, nodeId(4), ids(1, 4))).toBeUndefined();
    expect(planWithout(metadata.image, nodeId(4), ids(4))!.moves).toMatchObject([
      { replicas: [1, 2, 3] },
    ]);
  });

  it('is not removed from the target replicas if an operator requested the move', () => {
    const metadata = placedOn([1, 2, 3]);
    move(metadata, 'reassigned by hand', [4, 2, 3]);
    expect(planWithout(metadata.image, nodeId(4), ids(4))).toBeUndefined();
  });
});

it('newly joined brokers get their share of the replicas', () => {
  const metadata = placedOn(...Array.from({ length: 10 }, () => [1, 2, 3]));
  metadata.handle(planForNewBrokers(metadata.image, ids(4, 5))!);
  const counts = [1, 2, 3, 4, 5].map(
    (id) =>
      [...metadata.image.allTargets()].filter((one) => one.some((r) => r.nodeId === id)).length,
  );
  expect(counts).toEqual([6, 6, 6, 6, 6]);
  expect(planForNewBrokers(metadata.image, ids(4, 5))).toBeUndefined();
});

it("a broker that joins on the machine of another gets only that machine's replicas", () => {
  const metadata = placedOn(
    ...[1, 2, 3, 4].flatMap((id) => Array.from({ length: 10 }, () => [id])),
  );
  for (const id of [1, 5]) {
    const broker = { ...brokerOf(id), level: METADATA_LEVEL, host: 'a', rack: 'a' };
    metadata.handle({ kind: 'register-broker', broker });
  }
  metadata.handle(planForNewBrokers(metadata.image, ids(5))!);
  const targets = [...metadata.image.allTargets()].flat();
  const counts = [1, 2, 3, 4, 5].map((id) => targets.filter((one) => one.nodeId === id).length);
  expect(counts).toEqual([5, 10, 10, 10, 5]);
});
