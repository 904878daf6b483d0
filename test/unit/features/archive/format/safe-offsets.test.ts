// Goal: a restored queue skips exactly the jobs that both the safe and the newest catalog have
// finished, and that the archive has. Method: random sets of finished offsets.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Catalog } from '../../../../../src/features/archive/format/catalog.ts';
import {
  planGroups,
  type TopicHeads,
} from '../../../../../src/features/archive/format/safe-offsets.ts';
import {
  decodeDelivery,
  deliveryFrom,
  encodeDelivery,
} from '../../../../../src/features/groups/state/share/persisted-delivery-state.ts';

const OFFSETS = [...Array.from({ length: 10 }).keys()];
const jobs = fc.array(fc.boolean(), { maxLength: 9 });

/** Like a catalog of 0.13.0, it has no `finished` if no later job is finished. */
function catalogOf(isFinished: readonly boolean[]): Catalog {
  const offset = OFFSETS.find((at) => !isFinished[at])!;
  const finished = OFFSETS.filter((at) => at > offset && !isFinished[at] !== !isFinished[at - 1]);
  const offsets = [
    { topicId: 't', partition: 0, offset, metadata: '', ...(finished.length > 0 && { finished }) },
  ];
  return { groups: [{ groupId: 'g', isShareGroup: true, offsets }] } as unknown as Catalog;
}

test('a queue skips the archived jobs that are finished in both catalogs, and no others', async () => {
  await fc.assert(
    fc.property(jobs, jobs, fc.nat(9), (safe, newest, end) => {
      const topic = { archived: { topicId: 't' }, name: 'jobs', heads: [{ start: 0, end }] };
      const [group] = planGroups(
        [topic as unknown as TopicHeads],
        catalogOf(newest),
        catalogOf(safe),
      );
      const { offset, finished } = group!.offsets[0]!;
      const { nextOffset, unfinished } = decodeDelivery(
        encodeDelivery(deliveryFrom(offset, finished)),
      );
      const isSkipped = (at: number) =>
        at < nextOffset && !unfinished.some((one) => one.firstOffset <= at && at <= one.lastOffset);
      expect(OFFSETS.filter(isSkipped)).toEqual(
        OFFSETS.filter((at) => at < end && safe[at] && newest[at]),
      );
    }),
  );
});
