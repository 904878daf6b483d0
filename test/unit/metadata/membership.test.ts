// Goal: the controller accepts a partition reassignment or a broker removal only if every broker
// supports that feature and no data would be lost.
// Method: the tests send requests to a single-node metadata partition. They check the records
// written, the resulting metadata image, and the errors.
import { describe, expect, it } from 'vitest';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import {
  BASE_LEVEL,
  formatOfLevel,
  METADATA_LEVEL,
} from '../../../src/metadata/metadata-feature-level.ts';
import { encodeRecord, MetadataTooNew } from '../../../src/metadata/records.ts';
import type { WantedMove } from '../../../src/metadata/membership-requests.ts';
import {
  decodeMetadataRequest,
  encodeMetadataRequest,
  type MetadataRequest,
} from '../../../src/metadata/controller-requests.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { generationOf, replicaOfGeneration } from '../../../src/model/replica-generation.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import { flotilla } from '../../../src/protocol/generated/metadata.js';
import { brokerOf, contextOf, idOf, Metadata } from './samples.ts';
import { fenceEntry } from '../../../src/metadata/fenced-brokers.ts';

const { MetadataSnapshot } = flotilla.metadata.v1;

const REFUSED = 'INVALID_REPLICA_ASSIGNMENT';
const FINALIZE = { kind: 'finalize-upgrade', isAutomatic: false } as const;
const TO_BASE: MetadataRequest = { ...FINALIZE, level: BASE_LEVEL };

function register(id: number, level = METADATA_LEVEL): MetadataRequest {
  return { kind: 'register-broker', broker: { ...brokerOf(id), level } };
}

function to(partition: number, ...replicas: number[]): WantedMove {
  return { topic: 'demo', partition, replicas };
}

function back(partition: number): WantedMove {
  return { topic: 'demo', partition, cancel: true };
}

function move(...moves: WantedMove[]): MetadataRequest {
  const request = { kind: 'move-partitions', moves, reason: 'by hand' } as const;
  return decodeMetadataRequest(encodeMetadataRequest(request));
}

function reached(partition: number, round: number, ...replicas: number[]): MetadataRequest {
  const one = { topicId: idOf(1), partition, round, replicas: replicas.map(nodeId) };
  return { kind: 'complete-moves', reached: [one] };
}

function automatic(expectedBrokers: number, level = METADATA_LEVEL): MetadataRequest {
  const request = { kind: 'finalize-upgrade', isAutomatic: true, expectedBrokers, level } as const;
  return decodeMetadataRequest(encodeMetadataRequest(request));
}

/**
 * Creates the metadata of a cluster with four brokers. The topic `demo` has three partitions, each
 * with replicas on brokers 1, 2 and 3.
 */
function withDemo(): Metadata {
  const metadata = Metadata.upgraded(4);
  const placed = [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
  ];
  metadata.handle({ kind: 'create-topic', topicId: idOf(1), name: 'demo', placed });
  return metadata;
}

function replicasOf(metadata: Metadata, partition: number, topic = 'demo'): number[] {
  return metadata.image.replicas({ topic, partition })!.map((replica) => replica.nodeId);
}

describe('the metadata level (feature version)', () => {
  it('rises without the brokers that a recovery has fenced', () => {
    const metadata = new Metadata(0);
    for (const id of [1, 2])
      metadata.handle({ kind: 'register-broker', broker: { ...brokerOf(id), level: 9 } });
    metadata.handle(register(3));
    metadata.handle({ kind: 'finalize-upgrade', isAutomatic: true, level: 9 });
    metadata.handle({
      kind: 'change-entries',
      set: [1, 2].map(nodeId).map(fenceEntry),
      removed: [],
    });
    metadata.handle(FINALIZE);
    expect(metadata.image.level).toBe(METADATA_LEVEL);
  });

  it('rises to the base level without the brokers that have not registered again', () => {
    const metadata = new Metadata(2);
    metadata.handle(register(1));
    metadata.handle(TO_BASE);
    metadata.handle(TO_BASE);
    expect(metadata.image.level).toBe(BASE_LEVEL);
    expect(metadata.refusal(register(2, BASE_LEVEL - 1)).error).toBe('UNSUPPORTED_VERSION');
  });

  it("does not rise while a client's topic has the name of the scheduled records' topic", () => {
    const metadata = new Metadata(1);
    metadata.handle(register(1));
    const name = SCHEDULE_TOPIC;
    metadata.handle({
      kind: 'create-topic',
      name,
      topicId: idOf(1),
      replicationFactor: 1,
      isInternal: true,
    });
    for (const request of [TO_BASE, FINALIZE])
      expect(metadata.refusal(request).error).toBe('POLICY_VIOLATION');
    metadata.handle({ kind: 'delete-topic', name });
    metadata.handle(TO_BASE);
    expect(metadata.image.level).toBe(BASE_LEVEL);
  });

  it('rises only when every broker supports it', () => {
    const metadata = new Metadata(2);
    metadata.handle(register(3));
    metadata.context = { ...contextOf(), metadataMembers: new Set([1, 4].map(nodeId)) };
    const { error, message } = metadata.refusal(FINALIZE);
    expect(error).toBe('UNSUPPORTED_VERSION');
    expect(message).toMatch(/^Brokers 1, 2, 4 did not yet register with this version;/);
    for (const id of [1, 2, 4]) metadata.handle(register(id));
    metadata.handle(FINALIZE);
    expect(metadata.image.level).toBe(METADATA_LEVEL);
    const written = metadata.log.length;
    metadata.handle(FINALIZE);
    expect(metadata.log).toHaveLength(written);
  });

  it('rises automatically in a new cluster once all brokers have registered', () => {
    const metadata = new Metadata(1);
    metadata.handle(automatic(1));
    expect(metadata.image.level).toBe(0);
    metadata.handle(register(1));
    metadata.handle(automatic(2));
    expect(metadata.image.level).toBe(0);
    metadata.handle(automatic(1));
    expect(metadata.image.level).toBe(METADATA_LEVEL);
  });

  it('stays the same when a newer broker joins an existing cluster, until an operator finalizes the upgrade', () => {
    const metadata = new Metadata(1);
    for (const id of [1, 2, 3]) metadata.handle(register(id));
    metadata.handle(automatic(3, 1));
    expect(metadata.image.level).toBe(1);
    metadata.handle(register(4));
    metadata.handle(automatic(3));
    expect(metadata.image.level).toBe(1);
    metadata.handle(FINALIZE);
    expect(metadata.image.level).toBe(METADATA_LEVEL);
  });

  it('must be supported by a broker, or its registration fails with UNSUPPORTED_VERSION', () => {
    const metadata = Metadata.upgraded(1);
    const { error, message } = metadata.refusal({ kind: 'register-broker', broker: brokerOf(2) });
    expect(error).toBe('UNSUPPORTED_VERSION');
    expect(message).toMatch(/^Broker 2 runs an older version than this cluster/);
    expect(metadata.refusal({ kind: 'register-broker', broker: brokerOf(1) }).error).toBe(error);
  });

  it("is updated in a broker's registration when the broker registers again with a different level", () => {
    const metadata = new Metadata(1);
    metadata.handle(register(1));
    metadata.handle(register(1));
    expect(metadata.log).toHaveLength(2);
    expect(metadata.image.broker(nodeId(1))?.level).toBe(METADATA_LEVEL);
  });

  it('is stored in snapshots, and a snapshot or record with a level that the broker does not support is rejected', () => {
    const { image } = Metadata.upgraded(1);
    const snapshot = MetadataSnapshot.decode(image.snapshot());
    expect(snapshot.version).toBe(3);
    expect(MetadataImage.fromSnapshot(image.snapshot()).level).toBe(METADATA_LEVEL);
    const newer = MetadataSnapshot.encode({ version: 3, level: METADATA_LEVEL + 1 }).finish();
    expect(() => MetadataImage.fromSnapshot(newer)).toThrow(MetadataTooNew);
    const raised = encodeRecord({ kind: 'level-raised', level: METADATA_LEVEL + 1 });
    expect(() => image.replay(raised)).toThrow(MetadataTooNew);
    expect(image.level).toBe(METADATA_LEVEL);
  });
});

function renewal(partition: number, id: number): WantedMove {
  return { topic: 'demo', partition, renew: nodeId(id) };
}

describe('moving a partition', () => {
  it('adds the new replicas first, and keeps the old ones until the move completes', () => {
    const metadata = withDemo();
    metadata.nowMs = 77;
    metadata.handle(move(to(0, 4, 2, 1)));
    expect(replicasOf(metadata, 0)).toEqual([4, 2, 1, 3]);
    const move0 = metadata.image.move(idOf(1), 0)!;
    expect(move0).toMatchObject({ round: 1, reason: 'by hand', startedAtMs: 77 });
    expect(move0.target.map((replica) => replica.nodeId)).toEqual([4, 2, 1]);
    expect(move0.before.map((replica) => replica.nodeId)).toEqual([1, 2, 3]);
    const first = { nodeId: 3, directoryId: brokerOf(3).directoryId };
    // A replica that a move adds always gets a generated directory id, rather than its broker's
    // own. This keeps Raft from mistaking it for an earlier replica on the same broker. The
    // controller does this even though broker 4 has never hosted this partition.
    const second = { nodeId: 4, directoryId: replicaOfGeneration(1) };
    const at = { topicId: idOf(1), partition: 0 };
    expect(metadata.changes.at(-1)).toEqual({
      kind: 'moves-changed',
      partitions: [{ ...at, opened: [second], closed: [] }],
    });

    metadata.handle(reached(0, 1, 1, 2, 4));
    expect(replicasOf(metadata, 0)).toEqual([4, 2, 1]);
    expect(metadata.image.move(idOf(1), 0)).toBeUndefined();
    expect(metadata.changes.at(-1)).toEqual({
      kind: 'moves-completed',
      partitions: [{ ...at, opened: [], closed: [first] }],
    });
    const resumed = MetadataImage.fromSnapshot(metadata.image.snapshot());
    const { moved } = resumed.topic('demo')!;
    expect([...moved!.keys()]).toEqual([0]);
    expect(moved!.get(0)!.first.map((replica) => replica.nodeId)).toEqual([1, 2, 3]);
  });

  it('completes immediately if only the order of its brokers changes', () => {
    const metadata = withDemo();
    metadata.handle(move(to(0, 3, 2, 1)));
    expect(replicasOf(metadata, 0)).toEqual([3, 2, 1]);
    expect(metadata.image.move(idOf(1), 0)).toBeUndefined();
    expect(metadata.image.topic('demo')!.moved).toBeUndefined();
  });

  it('assigns a new directory id to a replica that lost its log or returns to a broker that hosted it before', () => {
    const metadata = withDemo();
    const idOn = (id: number) =>
      metadata.image.topic('demo')!.partitions[0]!.find((one) => one.nodeId === id)!.directoryId;
    metadata.handle(
      decodeMetadataRequest(
        encodeMetadataRequest(move({ topic: 'demo', partition: 0, renew: nodeId(2) })),
      ),
    );
    expect(replicasOf(metadata, 0)).toEqual([1, 2, 3]);
    expect([1, 2, 3].map((id) => generationOf(idOn(id)))).toEqual([0, 1, 0]);
    expect(metadata.image.move(idOf(1), 0)?.round).toBe(1);
    metadata.handle(reached(0, 1, 1, 2, 3));
    metadata.handle(move(to(0, 1, 2)));
    metadata.handle(reached(0, 2, 1, 2));
    metadata.image = MetadataImage.fromSnapshot(metadata.image.snapshot());
    metadata.handle(move(to(0, 1, 2, 3)));
    expect([1, 2, 3].map((id) => generationOf(idOn(id)))).toEqual([0, 1, 2]);
  });

  it("is rejected if it would replace the partition's only replica with a new, empty replica", () => {
    const metadata = withDemo();
    const topic = { topicId: idOf(2), name: 'one', placed: [[1]] };
    metadata.handle({ kind: 'create-topic', ...topic });
    const request = move({ topic: 'one', partition: 0, renew: nodeId(1) });
    expect(metadata.refusal(request).message).toMatch(/broker 1 is the only one/);
  });

  it('writes no metadata record if the partition is already on the requested brokers or is already moving to them', () => {
    const metadata = withDemo();
    const written = metadata.log.length;
    metadata.handle(move(to(0, 1, 2, 3)));
    expect(metadata.log).toHaveLength(written);
    metadata.handle(move(to(0, 4), to(1, 2, 3, 1)));
    metadata.handle(move(to(0, 4)));
    expect(metadata.log).toHaveLength(written + 1);
  });

  it('keeps the same throttle rate until a request changes the rate or the move completes', () => {
    const metadata = withDemo();
    const request = (rate: number | undefined, ...replicas: number[]): MetadataRequest => {
      const moves = [to(0, ...replicas)];
      const one = { kind: 'move-partitions', moves, reason: 'by hand' } as const;
      return decodeMetadataRequest(
        encodeMetadataRequest(rate === undefined ? one : { ...one, rate }),
      );
    };
    const rate = (): number | undefined => {
      metadata.image = MetadataImage.fromSnapshot(metadata.image.snapshot());
      return metadata.image.move(idOf(1), 0)?.rate;
    };
    metadata.handle(request(5000, 4, 2));
    expect(rate()).toBe(5000);
    const written = metadata.log.length;
    metadata.handle(request(5000, 4, 2));
    metadata.handle(request(undefined, 4, 2));
    expect(metadata.log).toHaveLength(written);
    metadata.handle(request(undefined, 4, 1));
    expect(rate()).toBe(5000);
    metadata.handle(request(0, 4, 1));
    expect(rate()).toBe(0);
    metadata.handle(reached(0, 3, 4, 1));
    metadata.handle(request(undefined, 2, 3));
    expect(metadata.image.move(idOf(1), 0)).toBeDefined();
    expect(rate()).toBeUndefined();
  });

  it('keeps the replicas that an earlier reassignment added until the reassignment that replaced it completes', () => {
    const metadata = withDemo();
    metadata.handle(move(to(0, 4)));
    metadata.handle(move(to(0, 3)));
    // Broker 4 must stay in the list, because the first reassignment might already have moved the
    // partition there.
    expect(replicasOf(metadata, 0)).toEqual([3, 4, 1, 2]);
    metadata.handle(move(back(0)));
    expect(replicasOf(metadata, 0)).toEqual([1, 2, 3, 4]);
    metadata.handle(reached(0, 3, 1, 2, 3));
    expect(replicasOf(metadata, 0)).toEqual([1, 2, 3]);
  });

  it('completes exactly once, and ignores completion reports that do not match the latest target replicas', () => {
    const metadata = withDemo();
    metadata.handle(move(to(0, 4)));
    metadata.handle(move(to(0, 3)));
    metadata.handle(move(to(0, 4)));
    const written = metadata.log.length;
    // The arguments of `reached` are the partition, the reassignment's sequence number, and the
    // replicas. Only `reached(0, 3, 4)` matches the latest reassignment, so all of these reports
    // must be ignored.
    //
    // The first report names the right broker, but it is stale: the second reassignment might have
    // moved the partition to broker 3 since then.
    for (const late of [
      reached(0, 1, 4),
      reached(0, 3, 4, 1),
      reached(0, 3, 3),
      reached(2, 1, 4),
    ]) {
      metadata.handle(late);
    }
    expect(metadata.log).toHaveLength(written);
    for (const report of [reached(0, 3, 4), reached(0, 3, 4)]) {
      metadata.handle(decodeMetadataRequest(encodeMetadataRequest(report)));
    }
    expect(metadata.log).toHaveLength(written + 1);
    expect(replicasOf(metadata, 0)).toEqual([4]);
  });

  it.each<[string, WantedMove[], string, RegExp]>([
    ['to an unknown broker', [to(0, 9)], REFUSED, /^demo\/0 cannot move: there is no broker 9\.$/],
    ['to a removed broker', [to(0, 4)], REFUSED, /broker 4 was removed/],
    ['to a draining broker', [to(0, 5)], REFUSED, /broker 5 is draining/],
    ['that lists the same broker twice', [to(0, 1, 1)], REFUSED, /1, 1 contain a broker twice/],
    ['with an empty replica list', [to(0)], REFUSED, /at least one replica/],
    [
      'that conflicts with another move of the same partition',
      [to(0, 1), to(0, 2)],
      REFUSED,
      /names it twice/,
    ],
    ['of an unknown partition', [to(3, 1)], 'UNKNOWN_TOPIC_OR_PARTITION', /no partition demo\/3/],
    [
      'with a negative partition number',
      [to(-1, 1)],
      'UNKNOWN_TOPIC_OR_PARTITION',
      /no partition demo\/-1/,
    ],
    [
      'that rebuilds a replica that does not exist',
      [renewal(0, 4)],
      REFUSED,
      /broker 4 has no replica/,
    ],
    [
      'that cancels a reassignment that is not in progress',
      [back(1)],
      'NO_REASSIGNMENT_IN_PROGRESS',
      /demo\/1 is not moving/,
    ],
    [
      'in a request that has too many moves',
      Array(20_001).fill(to(0, 1)),
      'POLICY_VIOLATION',
      /at most 20000/,
    ],
  ])(
    'is rejected, along with the other moves in the request, if the move is invalid (here, a move %s)',
    (_, wrong, error, text) => {
      const metadata = withDemo();
      metadata.handle({ kind: 'set-broker-state', nodeId: nodeId(4), state: 'removed' });
      metadata.handle(register(5));
      metadata.handle({ kind: 'set-broker-state', nodeId: nodeId(5), state: 'draining' });
      const refusal = metadata.refusal(move(to(2, 1), ...wrong));
      expect(refusal.error).toBe(error);
      expect(refusal.message).toMatch(text);
    },
  );

  it('writes nothing if validateOnly is set, and rejects a request whose `reason` field is too long or that exceeds broker.partitions.max', () => {
    const metadata = withDemo();
    const request = { kind: 'move-partitions', moves: [to(0, 4)], reason: 'r' } as const;
    const written = metadata.log.length;
    metadata.handle(
      decodeMetadataRequest(encodeMetadataRequest({ ...request, validateOnly: true })),
    );
    expect(metadata.log).toHaveLength(written);
    expect(metadata.refusal({ ...request, reason: 'r'.repeat(201) }).error).toBe('INVALID_REQUEST');
    metadata.context = contextOf({ 'broker.partitions.max': 1 });
    expect(metadata.refusal(move(to(0, 4), to(1, 4))).message).toContain('broker.partitions.max');
  });

  it('is not interrupted by adding partitions to the topic, but is canceled by deleting the topic', () => {
    const metadata = withDemo();
    metadata.handle(move(to(0, 4, 2), to(1, 3)));
    metadata.handle({ kind: 'add-partitions', name: 'demo', partitionCount: 4 });
    // The new partition gets two replicas, like the target of demo/0's reassignment. The extra
    // replicas that demo/0 has during the reassignment do not count.
    expect(replicasOf(metadata, 3)).toHaveLength(2);
    expect(metadata.image.move(idOf(1), 1)?.round).toBe(1);
    metadata.handle({ kind: 'delete-topic', name: 'demo' });
    expect(metadata.image.move(idOf(1), 1)).toBeUndefined();
    metadata.handle(reached(1, 1, 3));
  });

  it('writes a metadata record that fits in one message between brokers, even for the maximum number of moves', () => {
    const nodeIds = [4, 3, 2].map(nodeId);
    const topics = Array.from({ length: 20_000 }, (_, n) => {
      return { topicId: idOf(n), partitions: [{ partition: 0, nodeIds }] };
    });
    const record = encodeRecord({ kind: 'moves-changed', reason: 'by hand', topics });
    expect(record.length).toBeLessThan(1024 * 1024);
  });
});

describe('a broker', () => {
  const set = (id: number, state: 'active' | 'draining' | 'removed'): MetadataRequest =>
    decodeMetadataRequest(
      encodeMetadataRequest({ kind: 'set-broker-state', nodeId: nodeId(id), state }),
    );

  it('that is draining gets replicas of a new topic only if there are not enough other brokers', () => {
    const metadata = withDemo();
    metadata.handle(set(3, 'draining'));
    expect(metadata.image.brokerState(nodeId(3))).toBe('draining');
    const create = (name: string, partitionCount: number, replicationFactor: number) => {
      const topicId = idOf(name.charCodeAt(0));
      const numbers = { partitionCount, replicationFactor };
      return metadata.handle({ kind: 'create-topic', topicId, name, ...numbers });
    };
    create('a', 12, 3);
    const nodes = metadata.image.topic('a')!.partitions.flat();
    expect(nodes.map((replica) => replica.nodeId)).not.toContain(3);
    expect(create('b', 1, 4)).toMatchObject({
      topic: { warnings: [expect.stringMatching(/^Broker 3 is draining, but got replicas/)] },
    });
    // Partition 0 already has a replica on draining broker 3. So a reassignment that keeps that
    // replica and changes only the others is allowed.
    metadata.handle(move(to(0, 3, 4)));
    metadata.handle(set(3, 'active'));
    metadata.handle(move(to(0, 3, 1)));
  });

  it('can be removed only when it has no replica and none is moving to it', () => {
    const metadata = withDemo();
    const { error, message } = metadata.refusal(set(3, 'removed'));
    expect(error).toBe('POLICY_VIOLATION');
    expect(message).toMatch(/3 partitions \(demo\/0, demo\/1, demo\/2\); move them/);
    metadata.handle(move(to(0, 4)));
    expect(metadata.refusal(set(4, 'removed')).message).toMatch(/1 partition \(demo\/0\)/);
    expect(metadata.refusal(set(9, 'draining')).message).toBe('There is no broker 9.');
  });

  it('that was removed stays removed after the metadata is restored from a snapshot', () => {
    const metadata = withDemo();
    metadata.handle(set(4, 'removed'));
    metadata.image = MetadataImage.fromSnapshot(metadata.image.snapshot());
    expect(metadata.image.brokers.map((broker) => broker.nodeId)).toEqual([1, 2, 3]);
    expect(metadata.refusal(register(4)).message).toMatch(/^Broker 4 was removed.*new node id\.$/);
    expect(metadata.refusal(set(4, 'active')).message).toMatch(/was permanently removed/);
    expect(metadata.refusal(() => metadata.create('a', 1, 4)).message).toMatch(/are 3 brokers/);
  });

  it('removal lowers the replication factor of new topics if fewer brokers remain than default.replication.factor', () => {
    const metadata = Metadata.upgraded(3);
    metadata.handle(set(3, 'removed'));
    expect(metadata.create('a')).toMatchObject({
      topic: {
        replicationFactor: 2,
        warnings: expect.arrayContaining([
          'The topic has replication factor 2 and not 3 (default.replication.factor), because brokers were removed.',
        ]),
      },
    });
  });
});

describe('the metadata records of feature version 1', () => {
  it('are encoded to the expected bytes', () => {
    const metadata = withDemo();
    const before = metadata.log.length;
    metadata.handle(move(to(0, 4, 2), to(2, 3)));
    metadata.handle(reached(0, 1, 2, 4));
    metadata.handle({ kind: 'set-broker-state', nodeId: nodeId(1), state: 'draining' });
    const raised = encodeRecord({ kind: 'level-raised', level: 1 });
    const records = [raised, ...metadata.log.slice(before)];
    expect(records.map((record) => Buffer.from(record).toString('hex'))).toMatchInlineSnapshot(`
      [
        "080710011a020801",
        "080910011a2a0a1f0a100000000000000000000000000000000112041202040212050802120103120762792068616e64",
        "080a10011a170a150a1000000000000000000000000000000001120100",
        "080810011a0408011001",
      ]
    `);
  });
});

it('the newest metadata level has a data directory format of its own, so that older brokers do not start', () => {
  expect(formatOfLevel(METADATA_LEVEL)).toBeGreaterThan(formatOfLevel(METADATA_LEVEL - 1));
});
