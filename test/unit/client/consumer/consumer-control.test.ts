// Goal: a running consumer can be controlled (for example with seek and pause), handles changes to
// its topics, and also works without a group.
// Method: complete consumers in virtual time, as in consumer.test.ts.
import { afterEach, describe, expect, it } from 'vitest';
import type { EachMessagePayload } from '../../../../src/client/types.ts';
import { ConsumerWorld, describeInBoth, eventsOf, GROUP, textOf } from './consumer-world.ts';

let world: ConsumerWorld;
afterEach(() => world.close());

async function worldWith(records: number, partitions = 1): Promise<void> {
  world = await ConsumerWorld.start();
  world.broker.addTopic('t', partitions);
  if (records === 0) return;
  for (let partition = 0; partition < partitions; partition += 1) {
    world.broker.produce('t', records, partition);
  }
}

/** A handler that appends each record to `seen` as `partition:value`. */
function collecting(seen: string[]) {
  return async ({ partition, message }: EachMessagePayload): Promise<void> => {
    seen.push(`${partition}:${textOf(message)}`);
  };
}

describeInBoth('controlling a running consumer', (classicOnly) => {
  it('a consumer can seek backward and forward, both while it is idle and in the middle of a batch', async () => {
    await worldWith(4);
    const seen: string[] = [];
    const consumer = await world.running({
      eachMessage: async ({ message }) => {
        seen.push(textOf(message));
        if (seen.length === 2) consumer.seek({ topic: 't', partition: 0, offset: '3' });
      },
    });
    await world.until(() => seen.length === 3);
    expect(seen).toEqual(['0', '1', '3']);
    consumer.seek({ topic: 't', partition: 0, offset: '2' });
    await world.until(() => seen.length === 5);
    consumer.seek({ topic: 't', partition: 0, offset: '-2' });
    await world.until(() => seen.length === 9);
    consumer.seek({ topic: 't', partition: 0, offset: '-1' });
    await world.sim.runFor(100);
    world.broker.produce('t', 1);
    await world.until(() => seen.at(-1) === '4');
    // As in kafkajs, -1 follows `fromBeginning`.
    expect(seen.slice(3).join(' ')).toBe('2 3 0 1 2 3 0 1 2 3 4');
    await world.until(() => world.broker.committed(GROUP, 't') === 5);
  });

  it('a consumer leaves no timer behind when it disconnects', async () => {
    await worldWith(3);
    const config = { groupId: GROUP, metadataMaxAge: 2500 };
    const consumer = await world.running({ eachMessage: collecting([]) }, config);
    // Add partitions to trigger a rebalance while the consumer is waiting to send its next
    // heartbeat.
    const joined = eventsOf(consumer, 'consumer.group_join');
    world.broker.addTopic('t', 2);
    if (world.isClassic) await world.until(() => joined.length > 0);
    await world.sim.run(consumer.disconnect());
    expect([...world.timers]).toEqual([]);
  });

  it('run() requires a subscription, a handler and valid options', async () => {
    await worldWith(1);
    const consumer = world.consumer();
    await world.sim.run(consumer.connect());
    const run = { eachMessage: collecting([]) };
    await expect(consumer.run(run)).rejects.toThrow('call subscribe() first');
    await expect(world.sim.run(consumer.stream().next())).rejects.toThrow('call subscribe() first');
    await expect(consumer.subscribe('t' as never)).rejects.toThrow('expects an object');
    await world.sim.run(consumer.subscribe({ topic: 't' }));
    await expect(consumer.run()).rejects.toThrow('eachMessage or eachBatch');
    const numbers = ['partitionsConsumedConcurrently', 'autoCommitInterval', 'autoCommitThreshold'];
    for (const name of numbers) {
      await expect(consumer.run({ ...run, [name]: '' })).rejects.toThrow(`Invalid ${name} ''`);
    }
    await world.sim.run(consumer.run(run));
  });

  it.each([[''], [undefined], [5]])(
    'a consumer rejects the invalid group id "%s"',
    async (groupId) => {
      await worldWith(0);
      expect(() => world.consumer({ groupId: groupId as string })).toThrow('non-empty string');
    },
  );

  it('a consumer can seek right after run(), before partitions are assigned', async () => {
    await worldWith(4);
    const seen: string[] = [];
    const consumer = world.consumer();
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topic: 't' }));
    const run = consumer.run({ eachMessage: collecting(seen) });
    consumer.seek({ topic: 't', partition: 0, offset: '2' });
    await world.sim.run(run);
    await world.until(() => seen.length === 2);
    expect(seen).toEqual(['0:2', '0:3']);
  });

  it('a seek on a partition that another consumer owns is discarded', async () => {
    await worldWith(2, 2);
    const seen: string[] = [];
    const run = { eachMessage: collecting(seen) };
    const other = await world.running(run);
    const isCommitted = (partition: number): boolean =>
      world.broker.committed(GROUP, 't', partition) === 2;
    await world.until(() => isCommitted(0) && isCommitted(1));
    const consumer = world.consumer();
    const joins = eventsOf(consumer, 'consumer.group_join');
    const seekBoth = (): void => {
      for (const partition of [0, 1]) consumer.seek({ topic: 't', partition, offset: '1' });
    };
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topic: 't' }));
    const running = consumer.run(run);
    seekBoth();
    await world.sim.run(running);
    await world.until(() => seen.length === 5);
    seekBoth();
    await world.until(() => seen.length === 6);
    const [own] = joins[0]!.memberAssignment['t']!;
    const theirs = 1 - own!;
    await world.sim.run(other.disconnect());
    world.broker.produce('t', 1, theirs);
    await world.until(() => seen.includes(`${theirs}:2`));
    expect(seen.slice(4)).toEqual([`${own}:1`, `${own}:1`, `${theirs}:2`]);
  });

  it('a seek commits the new offset, so that the consumer resumes from that offset after a restart', async () => {
    await worldWith(4);
    const seen: string[] = [];
    const consumer = await world.running({ eachMessage: collecting(seen) });
    await world.until(() => world.broker.committed(GROUP, 't') === 4);
    consumer.pause([{ topic: 't' }]);
    consumer.seek({ topic: 't', partition: 0, offset: '1' });
    await world.until(() => world.broker.committed(GROUP, 't') === 1);
  });

  it('a partition can be paused and resumed, even from within a handler', async () => {
    await worldWith(2, 2);
    const seen: string[] = [];
    let resume: () => void = () => undefined;
    const consumer = await world.running({
      eachMessage: async ({ partition, message, pause }) => {
        seen.push(`${partition}:${textOf(message)}`);
        if (partition === 0) resume = pause();
      },
    });
    await world.until(() => seen.length === 3);
    await world.sim.runFor(1000);
    expect(consumer.paused()).toEqual([{ topic: 't', partitions: [0] }]);
    expect(seen.filter((one) => one.startsWith('0'))).toEqual(['0:0']);
    resume();
    await world.until(() => seen.length === 4);
    consumer.pause([{ topic: 't' }]);
    world.broker.produce('t', 1, 1);
    await world.sim.runFor(1000);
    expect(consumer.paused()).toEqual([{ topic: 't', partitions: [0, 1] }]);
    expect(seen).toHaveLength(4);
    consumer.resume([{ topic: 't', partitions: [1] }]);
    await world.until(() => seen.at(-1) === '1:2');
  });

  it('pause, resume and seek work between a consumer crash and its automatic restart', async () => {
    await worldWith(3, 2);
    const seen: string[] = [];
    let isBroken = false;
    const consumer = await world.running(
      {
        eachMessage: async (payload) => {
          if (isBroken) throw new Error('no');
          await collecting(seen)(payload);
        },
      },
      { groupId: GROUP, retry: { retries: 0, initialRetryTime: 1000 } },
    );
    await world.until(() => seen.length === 6);
    const crashes = eventsOf(consumer, 'consumer.crash');
    isBroken = true;
    world.broker.produce('t', 1, 0);
    await world.until(() => crashes.length === 1);
    isBroken = false;
    consumer.pause([{ topic: 't' }]);
    consumer.resume([{ topic: 't', partitions: [1] }]);
    consumer.seek({ topic: 't', partition: 1, offset: '2' });
    const offsets = [{ topic: 't', partition: 1, offset: '1' }];
    const noPartitions = { type: 'REBALANCE_IN_PROGRESS' };
    await expect(consumer.commitOffsets(offsets)).rejects.toMatchObject(noPartitions);
    await world.until(() => seen.length === 7);
    expect(seen.at(-1)).toBe('1:2');
    expect(consumer.paused()).toEqual([{ topic: 't', partitions: [0] }]);
    consumer.resume([{ topic: 't' }]);
    await world.until(() => seen.at(-1) === '0:3');
    await world.sim.run(consumer.stop());
    expect(() => consumer.resume([{ topic: 't' }])).toThrow(/run must be called/);
  });

  it('a consumer commits explicit offsets with metadata, and rejects invalid offsets', async () => {
    await worldWith(4);
    const consumer = await world.running({ autoCommit: false, eachMessage: async () => undefined });
    const offsets = [{ topic: 't', partition: 0, offset: '2', metadata: 'why' }];
    await world.sim.run(consumer.commitOffsets(offsets));
    expect(world.broker.image.offset(GROUP, 't', 0)).toMatchObject({ offset: 2, metadata: 'why' });
    for (const offset of ['-3', 'x', '1.5']) {
      await expect(consumer.commitOffsets([{ topic: 't', partition: 0, offset }])).rejects.toThrow(
        /offset/i,
      );
      expect(() => consumer.seek({ topic: 't', partition: 0, offset })).toThrow(/offset/i);
    }
    expect(() => consumer.pause([{ topic: '' }])).toThrow(/Invalid topic/);
    await world.sim.run(consumer.stop());
    expect(world.broker.committed(GROUP, 't')).toBe(2);
    expect(() => consumer.seek({ topic: 't', partition: 0, offset: '0' })).toThrow(
      /run must be called/,
    );
  });

  it('a consumer can describe its own group', async () => {
    await worldWith(0);
    const consumer = await world.running({ eachMessage: async () => undefined });
    const described = await world.sim.run(consumer.describeGroup());
    expect(described).toMatchObject({
      groupId: GROUP,
      state: 'Stable',
      protocol: world.isClassic ? 'RoundRobinAssigner' : 'uniform',
      protocolType: 'consumer',
      members: [{ clientId: 'client-0' }],
    });
  });

  classicOnly('a consumer emits the same instrumentation events as kafkajs', async () => {
    await worldWith(1);
    const consumer = world.consumer();
    const types: string[] = [];
    for (const type of Object.values(consumer.events)) {
      consumer.on(type, () => void types.push(type));
    }
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: ['t'], fromBeginning: true }));
    await world.sim.run(consumer.run({ eachMessage: async () => undefined }));
    await world.until(() => world.broker.committed(GROUP, 't') === 1);
    await world.sim.runFor(1500);
    await world.sim.run(consumer.disconnect());
    const own = types.filter((type) => !type.startsWith('consumer.network'));
    expect(own).toEqual([
      'consumer.connect',
      'consumer.group_join',
      'consumer.fetch_start',
      'consumer.fetch',
      'consumer.start_batch_process',
      'consumer.end_batch_process',
      'consumer.fetch_start',
      'consumer.commit_offsets',
      'consumer.heartbeat',
      'consumer.stop',
      'consumer.disconnect',
    ]);
  });
});

describeInBoth('a consumer whose topics change', () => {
  it('reads new partitions, and new topics that match its pattern', async () => {
    await worldWith(1);
    const seen: string[] = [];
    const consumer = world.consumer({ groupId: GROUP, metadataMaxAge: 2000 });
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: [/^t/g], fromBeginning: true }));
    await world.sim.run(
      consumer.run({
        eachMessage: async ({ topic, partition }) => void seen.push(`${topic}/${partition}`),
      }),
    );
    await world.until(() => seen.length === 1);
    world.broker.addTopic('t', 2);
    world.broker.produce('t', 1, 1);
    world.broker.addTopic('t-other', 1);
    world.broker.produce('t-other', 1);
    world.broker.addTopic('u', 1);
    world.broker.produce('u', 1);
    await world.until(() => seen.length === 3);
    expect(seen.sort()).toEqual(['t-other/0', 't/0', 't/1']);
  });

  it('emits a gap event for an out-of-range offset, and resets its position according to fromBeginning', async () => {
    await worldWith(0);
    const [partition] = world.broker.topics.get('t')!;
    const seen: string[] = [];
    const consumer = await world.running({ eachMessage: collecting(seen) });
    const gaps = eventsOf(consumer, 'consumer.gap');
    consumer.pause([{ topic: 't' }]);
    world.broker.produce('t', 1);
    await world.until(() => partition!.end === 1);
    consumer.seek({ topic: 't', partition: 0, offset: '9' });
    consumer.resume([{ topic: 't' }]);
    await world.until(() => seen.length === 1);
    expect(gaps).toEqual([{ topic: 't', partition: 0, kind: 'out-of-range', from: '9', to: null }]);
  });
});

describe('a consumer without a group', () => {
  it('reads all partitions of its topics, and commits nothing', async () => {
    await worldWith(2, 2);
    const seen: string[] = [];
    const consumer = await world.running({ eachMessage: collecting(seen) }, {});
    await world.until(() => seen.length === 4);
    expect(world.broker.requests).toEqual([]);
    const offsets = [{ topic: 't', partition: 0, offset: '1' }];
    await expect(consumer.commitOffsets(offsets)).rejects.toThrow(/without a group/);
  });

  it('reads the assigned partitions from the given offsets', async () => {
    await worldWith(3, 3);
    const seen: string[] = [];
    const consumer = world.consumer({});
    await world.sim.run(consumer.connect());
    consumer.assign([
      { topic: 't', partition: 1, offset: '1' },
      { topic: 't', partition: 2, offset: '-1' },
    ]);
    await world.sim.run(consumer.run({ eachMessage: collecting(seen) }));
    await world.sim.runFor(100);
    world.broker.produce('t', 1, 2);
    await world.until(() => seen.length === 3);
    expect(seen.sort()).toEqual(['1:1', '1:2', '2:3']);
    expect(() => world.consumer().assign([])).toThrow(/remove groupId/);
  });

  it('reads a newly added partition from offset 0', async () => {
    await worldWith(1);
    const seen: string[] = [];
    const consumer = world.consumer({ metadataMaxAge: 1000 });
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: ['t'] }));
    await world.sim.run(consumer.run({ eachMessage: collecting(seen) }));
    world.broker.addTopic('t', 2);
    world.broker.produce('t', 2, 1);
    await world.until(() => seen.length === 2);
    expect(seen).toEqual(['1:0', '1:1']);
  });
});
