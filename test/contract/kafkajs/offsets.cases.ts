/** Programs that commit, seek and set offsets. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Consumer, EachBatchPayload } from 'kafkajs';
import { program } from './compare.ts';
import { after, gate, idle, payloads, status, type Trial, until, untyped } from './trial.ts';

const TO_END = "`'-1'` in `setOffsets`, and `resetOffsets` without `earliest`";

async function seekAtStart(t: Trial, offset: string, autoCommit = true): Promise<Consumer> {
  await t.fill(3);
  const c = await t.consumer();
  const started = c.run({ autoCommit, eachMessage: t.note });
  c.seek({ topic: t.topic, partition: 0, offset });
  await started;
  return c;
}

async function readAll(t: Trial, fromBeginning = true): Promise<void> {
  const c = await t.consumer({}, { fromBeginning });
  await c.run({ eachMessage: t.note });
  await idle(c);
  await c.disconnect();
}

export const OFFSETS = [
  program('commits each record by hand', async (t) => {
    await t.fill(5);
    const c = await t.consumer();
    await c.run({
      autoCommit: false,
      eachMessage: async ({ topic, partition, message }) => {
        await c.commitOffsets([{ topic, partition, offset: after(message) }]);
        t.seen.push(await t.committed());
      },
    });
    await t.handled(5);
  }),

  program(
    'commits with metadata while autoCommit is on',
    async (t) => {
      await t.fill(1);
      const c = await t.consumer();
      await c.run({
        eachMessage: async ({ topic, partition, message }) => {
          await c.commitOffsets([{ topic, partition, offset: after(message), metadata: 'mine' }]);
          t.seen.push(message.offset);
        },
      });
      await t.handled(1);
      await c.stop();
      const [found] = await (
        await t.admin()
      ).fetchOffsets({ groupId: t.groupId, topics: [t.topic] });
      return found!.partitions[0]!;
    },
    { 'The `metadata` of a commit, with `autoCommit`': { metadata: [null, 'mine'] } },
  ),

  program("seeks to the group's offset, and commits in the middle of a batch", async (t) => {
    await t.fill(5);
    const [{ topic, groupId }, partition] = [t, 0];
    await t.setup.admin.setOffsets({ groupId, topic, partitions: [{ partition, offset: '1' }] });
    const c = await t.consumer();
    c.on(c.events.GROUP_JOIN, () => c.seek({ topic, partition, offset: '1' }));
    await c.run({
      autoCommitInterval: 50,
      eachBatch: async (p) => {
        p.resolveOffset('3');
        await c.commitOffsets([{ topic, partition, offset: '4' }]);
        await sleep(1100);
        t.seen.push(await t.committed());
      },
    });
    await t.handled(1);
  }),

  program(
    'calls commitOffsetsIfNecessary without autoCommit or an interval',
    async (t) => {
      await t.fill(5);
      await (
        await t.consumer()
      ).run({
        autoCommit: false,
        eachBatch: async (p) => {
          await sleep(1100);
          p.resolveOffset(p.batch.lastOffset());
          await p.commitOffsetsIfNecessary();
          t.seen.push('done');
        },
      });
      await t.handled(1);
    },
    { 'Default of `autoCommitInterval`': { committed: ['0', '5'] } },
  ),

  program(
    'resolves offsets while it collects rows, and another partition commits',
    async (t) => {
      await t.fill(10, 2);
      const [resolved, written] = [gate(), gate()];
      await (
        await t.consumer()
      ).run({
        partitionsConsumedConcurrently: 2,
        eachBatch: async (p) => {
          if (p.batch.partition === 1) return resolved;
          for (const { offset } of p.batch.messages) p.resolveOffset(offset);
          resolved.open();
          return written;
        },
      });
      await until(async () => (await t.committed()).endsWith(' 10'));
      return { duringWrite: await t.committed().finally(written.open) };
    },
    { 'Offsets that a running `eachBatch` has resolved': { duringWrite: ['10 10', '0 10'] } },
  ),

  program('resolves offsets while it collects rows, with an interval', async (t) => {
    await t.fill(10);
    await (
      await t.consumer()
    ).run({
      autoCommitInterval: 20,
      eachBatch: async (p) => {
        for (const { offset } of p.batch.messages) p.resolveOffset(offset);
        await sleep(300);
        await p.heartbeat();
        t.seen.push(await t.committed());
      },
    });
    await t.handled(1);
  }),

  program('commits what uncommittedOffsets returns', async (t) => {
    await t.fill(3);
    await (
      await t.consumer()
    ).run({
      autoCommit: false,
      eachBatch: async (p) => {
        for (const { offset } of p.batch.messages) {
          p.resolveOffset(offset);
          await p.commitOffsetsIfNecessary(p.uncommittedOffsets());
          t.seen.push(await t.committed(), p.uncommittedOffsets().topics.length);
        }
      },
    });
    await t.handled(6);
  }),

  program('passes an offset to commitOffsetsIfNecessary', async (t) => {
    await t.fill(3);
    await (
      await t.consumer()
    ).run({
      autoCommit: false,
      eachBatch: async (p) => {
        for (const { offset } of p.batch.messages) {
          p.resolveOffset(offset);
          await p.commitOffsetsIfNecessary(untyped(offset));
          t.seen.push(await t.committed());
        }
      },
    });
    await t.handled(3);
  }),

  program('commits after a threshold, in eachMessage', async (t) => {
    await t.fill(7);
    await (
      await t.consumer()
    ).run({
      autoCommitThreshold: 3,
      eachMessage: async () => void t.seen.push(await t.committed()),
    });
    await t.handled(7);
  }),

  program('commits after a threshold, in eachBatch', async (t) => {
    await t.fill(7);
    await (
      await t.consumer()
    ).run({
      autoCommitThreshold: 3,
      eachBatch: async (p) => {
        for (const { offset } of p.batch.messages) {
          p.resolveOffset(offset);
          await p.commitOffsetsIfNecessary();
          t.seen.push(await t.committed());
        }
      },
    });
    await t.handled(7);
  }),

  program(
    'looks for the commit of the previous batch',
    async (t) => {
      await t.fill(1);
      await t.send(1);
      const c = await t.consumer({ maxBytesPerPartition: 1 });
      const commits = payloads(c, 'COMMIT_OFFSETS');
      await c.run({
        autoCommitThreshold: 100,
        eachBatch: async () => void t.seen.push(commits.length),
      });
      await t.handled(2);
    },
    { 'The commit after a batch': { seen: ['0 1', '0 0'] } },
  ),

  program('pauses for a long job, and resolves its offsets afterwards', async (t) => {
    await t.fill(10);
    const c = await t.consumer();
    await c.run({
      eachBatchAutoResolve: false,
      eachBatch: async (p) => {
        const [resume, some] = [p.pause(), p.batch.messages.slice(0, 4)];
        void sleep(50).then(async () => {
          for (const { offset } of some) p.resolveOffset(offset);
          await p.commitOffsetsIfNecessary(p.uncommittedOffsets());
          t.seen.push(...some.map(({ offset }) => offset));
          resume();
        });
      },
    });
    await t.handled(10);
  }),

  program(
    'resolves an offset after its eachBatch has thrown',
    async (t) => {
      await t.fill(3);
      const [c, given] = [await t.consumer(), gate<EachBatchPayload>()];
      await c.run({
        eachBatch: async (p) => {
          p.pause();
          given.open(p);
          throw new Error('busy');
        },
      });
      const p = await given;
      await idle(c);
      p.resolveOffset('2');
      await p.commitOffsetsIfNecessary(p.uncommittedOffsets());
    },
    { '`resolveOffset` after its `eachBatch` has thrown': { committed: ['3', '0'] } },
  ),

  program('seeks back to a failed record while it stops', async (t) => {
    await t.fill(4);
    const [c, stopped] = [await t.consumer(), gate()];
    await c.run({
      eachMessage: async ({ topic, partition, message: { offset } }) => {
        if (offset !== '1') return;
        stopped.open(c.stop());
        await sleep(50);
        c.seek({ topic, partition, offset });
      },
    });
    await stopped;
  }),

  program('seeks to a stored offset when it joins', async (t) => {
    await t.fill(6);
    const c = await t.consumer();
    c.on(c.events.GROUP_JOIN, () => c.seek({ topic: t.topic, partition: 0, offset: '4' }));
    await c.run({ autoCommit: false, eachMessage: t.note });
    await t.handled(2);
  }),

  program('seeks inside eachBatch, and checks isStale', async (t) => {
    await t.fill(6);
    const c = await t.consumer();
    await c.run({
      eachBatch: async (p) => {
        for (const { offset } of p.batch.messages) {
          if (p.isStale()) return;
          t.seen.push(offset);
          if (offset === '1') c.seek({ topic: t.topic, partition: 0, offset: '4' });
        }
      },
    });
    await t.handled(4);
  }),

  program('seeks beyond the end', async (t) => {
    await seekAtStart(t, '99');
    await t.handled(3);
  }),

  program('seeks to -2', async (t) => idle(await seekAtStart(t, '-2'))),

  program('seeks to -1', async (t) => idle(await seekAtStart(t, '-1'))),

  program('seeks to -1 without autoCommit', async (t) => idle(await seekAtStart(t, '-1', false))),

  program(
    'resets its offsets without earliest',
    async (t) => {
      await t.fill(3);
      await (await t.admin()).resetOffsets(untyped({ groupId: t.groupId, topic: t.topic }));
      await readAll(t);
    },
    { [TO_END]: { seen: ['0 1 2', ''] } },
  ),

  program('resets its offsets to the earliest', async (t) => {
    await t.fill(3);
    await readAll(t);
    await (await t.admin()).resetOffsets({ groupId: t.groupId, topic: t.topic, earliest: true });
    await readAll(t);
  }),

  program('writes back what fetchOffsets returned', async (t) => {
    await t.fill(3, 2);
    const [admin, { groupId, topic }] = [await t.admin(), t];
    await admin.setOffsets({ groupId, topic, partitions: [{ partition: 1, offset: '3' }] });
    const [saved] = await admin.fetchOffsets({ groupId, topics: [topic] });
    await admin.setOffsets({ groupId, ...saved! });
    await readAll(t);
  }),

  program(
    'sets -1 for a partition with a commit',
    async (t) => {
      await t.fill(3);
      const [admin, { groupId, topic }] = [await t.admin(), t];
      for (const offset of ['1', '-1'])
        await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset }] });
      await readAll(t);
    },
    { [TO_END]: { seen: ['0 1 2', ''] } },
  ),

  program(
    'starts at the end, and restarts before its first record',
    async (t) => {
      await t.fill(3);
      await readAll(t, false);
      await t.send(2);
      await readAll(t, false);
    },
    { 'A group that starts at the end': { seen: ['', '3 4'], committed: ['0', '5'] } },
  ),

  program(
    'reads after its records were deleted',
    async (t) => {
      await t.fill(6);
      const [admin, { groupId, topic }] = [t.setup.admin, t];
      await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '1' }] });
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '4' }] });
      const c = await t.consumer();
      let gaps = 0;
      await status(() => c.on(untyped('consumer.gap'), () => (gaps += 1)));
      await c.run({ eachMessage: t.note });
      await t.handled(2);
      return { gaps };
    },
    { 'Records are deleted before they are read': { gaps: [0, 1] } },
  ),
];
