// Goal: `group explain` and `doctor` put a commit that stays behind down to its waiting keys, and not
// to a slow handler. Method: a real consumer with `concurrency` in a simulated cluster.
import { describe, expect, it } from 'vitest';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { groupsOf, stuckGroupChecks } from '../../../src/cli/doctor/group-checks.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const KEYS = ['ann', 'bob', 'cat', 'dan'];

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  it('waiting keys are the only finding, while records arrive and after that', () =>
    ClientWorld.run({}, async (world) => {
      const topic = world.kafka().topic<number>(TOPIC);
      const down = new Set(['bob', 'dan']);
      const consumer = topic.consumer({ groupId: 'hooks', groupProtocol, concurrency: 5 });
      await consumer.run(({ key }) => {
        if (down.has(key!)) throw new Error('The endpoint is down.');
      });
      const broker = world.cluster.broker(2);
      const findings = async () => (await explanationOf(broker, 'hooks'))!.findings;
      const doctor = async () => stuckGroupChecks(broker, await groupsOf(broker));
      const send = async (rounds: number, keys = KEYS): Promise<void> => {
        for (let value = 0; value < rounds; value += 1) {
          await topic.send(keys.map((key) => ({ key, value, partition: 0 })));
          await world.pause(10_000);
        }
      };
      const problem = (offsetsBehind: number) => ({
        kind: 'waiting-keys',
        level: 'problem',
        text: expect.not.stringContaining('behind too'),
        waitingKeys: {
          keys: 2,
          offsetsBehind,
          oldest: [
            { key: 'bob', offset: 1 },
            { key: 'dan', offset: 3 },
          ],
        },
      });

      await send(2);
      expect(await findings()).toMatchObject([
        { kind: 'waiting-keys', level: 'notice' },
        { level: 'fine' },
      ]);
      await send(13);
      expect(await findings()).toMatchObject([problem(59)]);
      await send(1, ['bob']);
      await world.pause(130_000);
      expect(await findings()).toMatchObject([problem(60)]);
      expect(await doctor()).toMatchObject([
        { isOk: false, next: 'npx flotilla group explain hooks' },
      ]);
      down.clear();
      await world.pause(70_000);
      expect(await findings()).toMatchObject([{ kind: 'all-read' }]);
    }));
});

it('says so if the other keys are behind too', () =>
  ClientWorld.run({}, async (world) => {
    const topic = world.kafka().topic<number>(TOPIC);
    await topic.send(
      Array.from({ length: 5000 }, (_, value) => ({ key: `${value}`, value, partition: 0 })),
    );
    await topic
      .consumer({ groupId: 'hooks', concurrency: 5 })
      .run(() => Promise.reject(new Error('The database is down.')));
    await world.pause(130_000);
    expect((await explanationOf(world.cluster.broker(2), 'hooks'))!.findings).toMatchObject([
      { kind: 'waiting-keys', level: 'problem', text: expect.stringContaining('are behind too') },
    ]);
  }));
