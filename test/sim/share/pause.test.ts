// Goal: a record that a paused worker gave back is not locked again when the leader reloads the
// state of the idle partition.
// Method: a real worker on simulated brokers. Its last fetch acquires the record after the pause.
import { expect, it } from 'vitest';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

it('a job that arrived during a long pause starts as soon as the worker resumes', () =>
  ClientWorld.run({}, async (world) => {
    const worker = world.kafka().shareConsumer({ groupId: 'g' });
    const producer = world.kafka().producer();
    await producer.connect();
    await worker.subscribe({ topics: [TOPIC] });
    const seen: string[] = [];
    await worker.run((job) =>
      seen.push(String(job.value)) === 1 ? job.postpone('10s') : undefined,
    );
    await producer.send({ topic: TOPIC, messages: [{ value: 'postponed' }] });
    await world.pause(1000);
    worker.pause();
    await producer.send({ topic: TOPIC, messages: [{ value: 'new' }] });
    await world.pause(120_000);
    worker.resume();
    await world.pause(500);
    expect(seen).toContain('new');
  }));
