// Goal: the coordinator's responses to group members remain valid despite timeouts, lost responses
// and the actions of other members. This must hold even if a failover discards the coordinator's
// uncommitted state.
// Method: GroupWorld runs random sequences of events and checks every response against the
// committed log. Then the faults stop, and the group must become stable.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { GroupImage } from '../../../../../src/features/groups/state/group-image.ts';
import type { GroupSettings } from '../../../../../src/features/groups/state/coordinator-settings.ts';
import { checkCoordinator } from './check-coordinator.ts';
import { GroupWorld, SLOTS } from './model.ts';
import { SECOND } from './rig.ts';

type Step = (world: GroupWorld) => void;

const slot = fc.nat({ max: SLOTS - 1 });
const partition = fc.nat({ max: 2 });

function step(arbitrary: fc.Arbitrary<Step>, weight: number) {
  return { arbitrary, weight };
}

const anyStep = fc.oneof(
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.join(i, 'same'),
    ),
    8,
  ),
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.join(i, 'changed'),
    ),
    1,
  ),
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.sync(i),
    ),
    8,
  ),
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.heartbeat(i),
    ),
    4,
  ),
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.leave(i),
    ),
    1,
  ),
  step(
    fc.tuple(slot, partition).map(
      ([i, p]): Step =>
        (world) =>
          world.commitOffset(i, p),
    ),
    4,
  ),
  step(
    partition.map(
      (p): Step =>
        (world) =>
          world.commitOffset('administrator', p),
    ),
    1,
  ),
  step(
    fc.constant<Step>((world) => world.describe()),
    3,
  ),
  step(
    fc.constant<Step>((world) => world.deleteGroup()),
    1,
  ),
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.restart(i),
    ),
    1,
  ),
  step(
    slot.map(
      (i): Step =>
        (world) =>
          world.disconnect(i),
    ),
    1,
  ),
  step(
    fc.integer({ min: 1, max: 20 }).map(
      (s): Step =>
        (world) =>
          world.advance(s * SECOND),
    ),
    4,
  ),
  step(
    fc.constant<Step>((world) => world.commitNext()),
    6,
  ),
  step(
    fc.constant<Step>((world) => world.commitAll()),
    6,
  ),
  step(
    fc.constant<Step>((world) => world.failOver()),
    1,
  ),
);

const settings: fc.Arbitrary<Partial<GroupSettings>> = fc.record({
  initialRebalanceDelayMs: fc.constantFrom(0, 3 * SECOND),
  groupSizeMax: fc.constantFrom(SLOTS, 100),
  offsetsRetentionMs: fc.constantFrom(1200 * SECOND, 7 * 86_400 * SECOND),
});

/**
 * A fixed case that the property test always runs. A consumer sends SyncGroup before it knows its
 * member id. The error for that request reaches the consumer only after its JoinGroup response has
 * arrived.
 */
const lateRefusal: [Partial<GroupSettings>, Step[]] = [
  { initialRebalanceDelayMs: 0 },
  [
    (world) => world.join(3, 'same'),
    (world) => world.sync(3),
    (world) => world.commitNext(),
    (world) => world.sync(3),
  ],
];

describe('a consumer group that goes through random sequences of events', () => {
  it("never violates the coordinator's invariants, and becomes stable once all members follow the protocol", async () => {
    await fc.assert(
      fc.property(settings, fc.array(anyStep, { maxLength: 150, size: 'max' }), (given, steps) => {
        const world = new GroupWorld(given);
        for (const run of steps) {
          run(world);
          checkCoordinator(world.rig.coordinator);
        }
        world.settle();
        world.converge();
        checkCoordinator(world.rig.coordinator);
        const { image, log } = world.rig;
        // Replaying the whole log, or any snapshot and the rest of the log, produces the same
        // image.
        let replayed = new GroupImage();
        for (const [i, { key, value }] of log.entries()) {
          if (i % 7 === 0) replayed = GroupImage.fromSnapshot(replayed.snapshot());
          replayed.replay(key, value);
        }
        expect(replayed.snapshot()).toEqual(image.snapshot());
        expect(replayed.sizeBytes).toBe(image.sizeBytes);
      }),
      { numRuns: 100, examples: [lateRefusal] },
    );
  });
});
