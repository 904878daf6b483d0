// Goal: `topic reassign` does not lower the replication factor unnoticed.
// Method: real processes; the test runs the command that the error suggests.
import { expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { brokersOf } from '../cluster/text-round-trip.ts';

test('a script cannot drop replicas without --yes, and gets a command that keeps them and the new leader', async () => {
  await using cluster = await ClusterProcesses.start();
  const run = (args: string) => flotilla(args.split(' '), { env: brokersOf(cluster) });
  await cluster.createTopic('orders', 2);
  expect((await run('topic reassign orders --to 0:3,2,1 --watch')).code).toBe(0);

  const short = await run('topic reassign orders --to 0:1 --to 1:1,2,3 --watch');
  const repair = 'topic reassign orders --to 0:1,3,2 --to 1:1,2,3';
  expect(short.code).toBe(1);
  expect(short.stderr).toContain(`npx flotilla ${repair}`);
  expect((await run('topic reassign orders --cancel')).stdout.toString()).toBe(
    'No partition of orders is moving.\n',
  );

  const repaired = await run(`${repair} --watch`);
  expect(repaired.stdout.toString()).toMatch(/orders\/0 +3 2 1 +1 3 2/);
  expect((await run('topic reassign orders --to 0:1 --yes')).code).toBe(0);
});
