// Tests that Kafka tools can read a broker's free disk space through DescribeLogDirs.
import { expect, it } from 'vitest';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

it('DescribeLogDirs reports the total and usable disk space', async () => {
  const world = new SessionWorld(localBroker());
  world.ask('DescribeLogDirs', 4, { topics: null });
  await settle();
  const [answer] = world.take<'DescribeLogDirs'>();
  expect(answer!.body.results).toMatchObject([{ totalBytes: 100, usableBytes: 40 }]);
});
