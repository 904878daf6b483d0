// Goal: a command that waits for a blocked move reports the reason and exits, and the move resumes
// later. Method: real processes, with the target broker down.
import { expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla, type CommandResult } from '../../support/run-command.ts';

test('a CLI command that waits for a partition move exits with code 10 and prints the reason if the target broker is dead or the partition has no majority', async () => {
  await using cluster = await ClusterProcesses.start();
  const run = (args: string): Promise<CommandResult> => {
    const env = { FLOTILLA_BROKERS: cluster.urlsWithout(3).join(',') };
    return flotilla(args.split(' '), { env });
  };
  expect((await run('topic create few --partitions 1 --replication-factor 1')).code).toBe(0);
  expect((await run('topic reassign few --to 0:1 --watch --yes')).code).toBe(0);
  await cluster.kill9(3);

  const stuck = await run('topic reassign few --to 0:1,3 --watch --patience 1');
  expect(stuck.stderr).toContain(
    'Error: Nothing can move now: few/0 waits for broker 3, which is away.',
  );
  expect(stuck.code).toBe(10);

  await cluster.kill9(2);
  const alone = await run('cluster moves --watch --patience 1');
  expect(alone.stderr).toMatch(/Nothing can move now: .*has no leader/);
  expect(alone.code).toBe(10);

  for (const id of [2, 3]) await cluster.restart(id);
  const moved = await run('cluster moves --watch');
  expect({ code: moved.code, stderr: moved.stderr }).toEqual({ code: 0, stderr: '' });
  expect((await run('topic describe few')).stdout.toString()).toMatch(/1,? ?3/);
});
