// Goal: a restored group skips only records that both the safe and the newest catalog have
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
import { encodeCommitNote } from '../../../../../src/model/commit-note.ts';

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

const noteOf = (offset: number, end: number) =>
  encodeCommitNote({
    offset,
    end,
    epoch: 1,
    sinceMs: 0,
    unfinished: [{ offset, isWaiting: true }],
  });

test.each([
  ['is taken from the safe catalog', [2, noteOf(2, 5)], [2, noteOf(2, 8)], noteOf(2, 5)],
  ['is dropped if the archive ends before it', [2, noteOf(2, 10)], [2, noteOf(2, 10)], ''],
  ['is dropped after a seek to the same offset', [2, noteOf(2, 5)], [2, ''], ''],
  ['is dropped if only the newest catalog has it', [4, ''], [2, noteOf(2, 8)], ''],
  ["is not confused with an application's metadata", [2, 'old'], [2, 'new'], 'new'],
] as const)('the note of a consumer with concurrency %s', (_, safe, newest, restored) => {
  const catalog = ([offset, metadata]: readonly [number, string]) =>
    ({
      groups: [{ groupId: 'g', offsets: [{ topicId: 't', partition: 0, offset, metadata }] }],
    }) as unknown as Catalog;
  const topic = { archived: { topicId: 't' }, name: 'hooks', heads: [{ start: 0, end: 9 }] };
  const [group] = planGroups([topic as unknown as TopicHeads], catalog(newest), catalog(safe));
  expect(group!.offsets[0]).toMatchObject({ offset: 2, metadata: restored });
});
