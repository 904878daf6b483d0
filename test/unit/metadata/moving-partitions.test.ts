// Goal: a broker never deletes a replica that its partition still needs, whatever the order of the
// reassignment requests. A rejected request changes nothing.
// Method: send random requests, and compare the result with a simple model of each partition's
// requested replicas. Reports that a reassignment has finished can arrive late or twice.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { targetOf } from '../../../src/metadata/apply-reassignment-records.ts';
import type { ReachedTarget, WantedMove } from '../../../src/metadata/membership-requests.ts';
import type { MetadataRequest } from '../../../src/metadata/controller-requests.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { brokerOf, idOf, Metadata } from './samples.ts';

type Step =
  | { readonly kind: 'ask'; readonly request: MetadataRequest }
  /** The nth moving partition reaches its target. Its report is sent but not yet delivered. */
  | { readonly kind: 'arrive'; readonly which: number }
  /**
   * The controller receives a report that a partition's move is complete. The same report can be
   * delivered more than once.
   */
  | { readonly kind: 'deliver'; readonly which: number };

const anyBroker = fc.integer({ min: 1, max: 6 });
const anyTopic = fc.constantFrom('a', 'b');
/**
 * The generator picks from only a few partitions and replica lists, so the same reassignment is
 * often requested twice. That tests whether the controller mistakes a late completion report for
 * the first request as the completion of the second.
 */
const somePartition = {
  topic: fc.constantFrom('a', 'a', 'a', 'b'),
  partition: fc.constantFrom(0, 0, 0, 1),
};
const replicas = fc.constantFrom([3], [3], [4], [4], [1, 2], [2, 1], [3, 5], [2, 2]);
const anyMove: fc.Arbitrary<WantedMove> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ ...somePartition, replicas }) },
  fc.record({ ...somePartition, cancel: fc.constant(true as const) }),
);

const anyRequest: fc.Arbitrary<MetadataRequest> = fc.oneof(
  {
    weight: 30,
    arbitrary: fc.record({
      kind: fc.constant('move-partitions' as const),
      moves: fc.array(anyMove, { minLength: 1, maxLength: 2 }),
      reason: fc.constantFrom('by hand', 'replaces broker 3'),
    }),
  },
  fc.record({
    kind: fc.constant('set-broker-state' as const),
    nodeId: anyBroker.map(nodeId),
    state: fc.constantFrom('active' as const, 'draining' as const, 'removed' as const),
  }),
  fc.record({
    kind: fc.constant('register-broker' as const),
    broker: fc
      .record({ id: anyBroker, level: fc.constantFrom(0, METADATA_LEVEL) })
      .map(({ id, level }) => ({ ...brokerOf(id), level })),
  }),
  fc.record({
    kind: fc.constant('create-topic' as const),
    topicId: fc.constant(idOf(0)),
    name: anyTopic,
    partitionCount: fc.integer({ min: 1, max: 3 }),
    replicationFactor: fc.integer({ min: 1, max: 3 }),
  }),
  fc.record({
    kind: fc.constant('add-partitions' as const),
    name: anyTopic,
    partitionCount: fc.constant(3),
  }),
  fc.record({ kind: fc.constant('delete-topic' as const), name: anyTopic }),
);

const anyStep: fc.Arbitrary<Step> = fc.oneof(
  { weight: 2, arbitrary: anyRequest.map((request) => ({ kind: 'ask' as const, request })) },
  fc.record({ kind: fc.constant('arrive' as const), which: fc.nat(5) }),
  fc.record({ kind: fc.constant('deliver' as const), which: fc.nat(20) }),
);

class World {
  readonly metadata = Metadata.upgraded(4);
  /** The broker ids of the Raft voters of each partition. */
  private readonly voters = new Map<string, readonly number[]>();
  /**
   * For each partition, `target` is the replica list that was last requested. `before` is the
   * replica list to restore if the reassignment is canceled.
   */
  private readonly wanted = new Map<string, { target: number[]; before: number[] }>();
  private readonly reports: ReachedTarget[] = [];
  private nextTopicId = 1_000_000;

  take(step: Step): void {
    if (step.kind === 'ask') this.ask(this.withNewId(step.request));
    else if (step.kind === 'arrive') this.arrive(step.which);
    else if (this.reports.length > 0) {
      const report = this.reports[step.which % this.reports.length]!;
      this.ask({ kind: 'complete-moves', reached: [report] });
    }
  }

  /** Real topic ids are random UUIDs, so a new topic never has that of a deleted one. */
  private withNewId(request: MetadataRequest): MetadataRequest {
    if (request.kind !== 'create-topic') return request;
    return { ...request, topicId: idOf(this.nextTopicId++) };
  }

  private ask(request: MetadataRequest): void {
    const { metadata } = this;
    const before = metadata.image.snapshot();
    try {
      metadata.handle(request);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      if (Buffer.compare(metadata.image.snapshot(), before) !== 0) {
        throw new Error('a refused request changed something', { cause: error });
      }
      return;
    }
    if (request.kind !== 'move-partitions') return;
    for (const move of request.moves) {
      const known = this.wanted.get(this.keyOf(move.topic, move.partition))!;
      known.target = 'replicas' in move ? [...move.replicas] : known.before;
    }
  }

  private arrive(which: number): void {
    const moving = this.metadata.image.topics.flatMap((topic) =>
      [...(topic.moved ?? [])].flatMap(([partition, { move }]) =>
        move === undefined ? [] : [{ topic, partition, move }],
      ),
    );
    if (moving.length === 0) return;
    const { topic, partition, move } = moving[which % moving.length]!;
    const ids = move.target.map((replica) => replica.nodeId);
    this.voters.set(this.keyOf(topic.name, partition), ids);
    this.reports.push({ topicId: topic.topicId, partition, round: move.round, replicas: ids });
  }

  private keyOf(topic: string, partition: number): string {
    return `${this.metadata.image.topic(topic)!.topicId}/${partition}`;
  }

  check(): void {
    const { image } = this.metadata;
    for (const topic of image.topics) {
      for (const [partition, present] of topic.partitions.entries()) {
        const key = this.keyOf(topic.name, partition);
        const ids = present.map((replica) => Number(replica.nodeId));
        const target = targetOf(topic, partition).map((replica) => Number(replica.nodeId));
        if (!this.voters.has(key)) this.voters.set(key, ids);
        if (!this.wanted.has(key)) this.wanted.set(key, { target: ids, before: ids });
        const voters = this.voters.get(key)!;
        const wanted = this.wanted.get(key)!;
        const isMoving = image.move(topic.topicId, partition) !== undefined;
        const found = {
          lost: voters.filter((id) => !ids.includes(id)),
          twice: ids.length - new Set(ids).size,
          removed: ids.filter((id) => image.brokerState(nodeId(id)) === 'removed'),
          left: isMoving ? [] : ids.filter((id) => !voters.includes(id)),
          target: target.join(),
        };
        const expected = {
          lost: [],
          twice: 0,
          removed: [],
          left: [],
          target: wanted.target.join(),
        };
        if (JSON.stringify(found) !== JSON.stringify(expected)) expect(found).toEqual(expected);
        if (!isMoving) wanted.before = ids;
      }
    }
  }
}

describe('moving partitions', () => {
  it('never drops a Raft voter from the replica list or ignores the latest reassignment, for any random sequence of operations', async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { minLength: 20, maxLength: 80 }), (steps) => {
        const world = new World();
        world.metadata.create('a', 2, 2);
        world.check();
        for (const step of steps) {
          world.take(step);
          world.check();
        }
        const { image, log } = world.metadata;
        const replayed = new MetadataImage();
        for (const record of log) replayed.replay(record);
        expect(replayed.snapshot()).toEqual(image.snapshot());
        const resumed = MetadataImage.fromSnapshot(image.snapshot());
        expect(resumed.snapshot()).toEqual(image.snapshot());
        expect(resumed.topics).toEqual(image.topics);
      }),
      { numRuns: 100 },
    );
  });
});
