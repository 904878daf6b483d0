// Goal: a share group's description keeps different due times apart. Method: a simulated broker.
import { expect, it } from 'vitest';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { numbered, onShareStage, QUEUE } from '../../support/share-stage.ts';

it.each([
  ['are split by due time', [40, 40, 3600, 3610, 40], ['0-1 40', '2-3 3600', '4-4 40']],
  [
    'are merged if they would hide an acquired record',
    Array.from({ length: 100 }, (_, at) => (at % 2 ? 40 : 3600)),
    ['0-99 40'],
  ],
])('delayed records %s', (_, delays, expected) =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    await queue.add(numbered(delays.length + 1));
    const member = await queue.join('ann');
    for (const seconds of delays) {
      await member.tell('release', await member.fetch(1), { afterMs: seconds * 1000 });
    }
    await member.fetch(1);
    const records = (await viewGroup(stage.broker, QUEUE))!.partitions[0]!.delivery!.records;
    const shown = records.map(({ state, firstOffset, lastOffset, leftMs }) =>
      state === 'delayed'
        ? `${firstOffset}-${lastOffset} ${Math.round(leftMs! / 10_000) * 10}`
        : state,
    );
    expect(shown).toEqual([...expected, 'acquired']);
  }),
);
