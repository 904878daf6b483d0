// Goal: `doctor` and `group explain` agree on a member that is stuck on one record, and say why.
// Method: a real client in a simulated cluster, whose lag has stopped growing.
import { describe, expect, it } from 'vitest';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { groupsOf, stuckGroupChecks } from '../../../src/cli/doctor/group-checks.ts';
import { suggestGroup, UnknownGroup } from '../../../src/cli/group/unknown-group.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const STUCK = {
  fails: [() => Promise.reject(new Error('No.')), /has failed \d+ times on offset 3 of orders\/0/],
  hangs: [(world: ClientWorld) => world.pause(140_000), /probably still busy with offset 3/],
} as const;

it('doctor passes a member that takes 25 seconds for each record of a backlog', () =>
  ClientWorld.run({}, async (world) => {
    const topic = world.kafka().topic<number>(TOPIC);
    await topic.send(Array.from({ length: 500 }, (_, value) => ({ value })));
    await topic.consumer({ groupId: 'video', fromBeginning: true }).run(() => world.pause(25_000));
    const broker = world.cluster.broker(2);
    for (let n = 0; n < 20; n += 1) {
      await world.pause(5000);
      expect(await stuckGroupChecks(broker, await groupsOf(broker))).toEqual([]);
    }
  }));

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  it.each(Object.entries(STUCK))(
    'a handler that %s is reported until it goes on',
    (_, [act, text]) =>
      ClientWorld.run({}, async (world) => {
        const topic = world.kafka().topic<number>(TOPIC);
        await topic.send(Array.from({ length: 20 }, (__, value) => ({ value })));
        let isStuck = true;
        const consumer = topic.consumer({ groupId: 'billing', groupProtocol, fromBeginning: true });
        await consumer.run(({ value }) => (value === 3 && isStuck ? act(world) : undefined));
        await world.pause(130_000);
        const broker = world.cluster.broker(2);
        const doctor = async () => stuckGroupChecks(broker, await groupsOf(broker));
        expect((await explanationOf(broker, 'billing'))!.findings).toMatchObject([
          { kind: 'handler-busy', text: expect.stringMatching(text) },
        ]);
        expect(await doctor()).toMatchObject([
          { isOk: false, next: 'npx flotilla group explain billing' },
        ]);
        isStuck = false;
        await world.pause(20_000);
        expect(await doctor()).toEqual([]);
        const { message } = await suggestGroup(broker, new UnknownGroup('biling'));
        expect(message).toContain('the nearest name is "billing"');
      }),
  );
});
