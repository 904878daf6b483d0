// Goal: `topic reassign` does not lower the replication factor unnoticed.
// Method: real processes; the test runs the command that the warning suggests.
import { expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { brokersOf } from '../cluster/text-round-trip.ts';

test('a list that lacks replicas gets a warning, whose command keeps them and the new leader', async () => {
  await using cluster = await ClusterProcesses.start();
  const run = (args: string) => flotilla(args.split(' '), { env: brokersOf(cluster) });
  await cluster.createTopic('orders', 2);
  expect((await run('topic reassign orders --to 0:3,2,1 --watch')).stderr).not.toContain('Warning');

  const short = await run('topic reassign orders --to 0:1 --to 1:1,2,3 --watch');
  const repair = 'topic reassign orders --to 0:1,3,2';
  expect(short.stderr).toContain(
    `Warning: --to lists all replicas, so 1 partition will have fewer than before. To keep their number: npx flotilla ${repair}\n`,
  );
  expect(short.code).toBe(0);
  expect((await run('topic reassign orders --cancel')).stdout.toString()).toBe(
    'No partition of orders is moving.\n',
  );

  const repaired = await run(`${repair} --watch`);
  expect(repaired.stdout.toString()).toMatch(/orders\/0 +1 +1 3 2/);
  expect(repaired.stderr).not.toContain('Warning');
});
