/** Runs Kafka's tools for reassignments, the metadata quorum, features and brokers. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { runJavaTool } from './program.ts';

export async function showClusterTools(cluster: ClusterProcesses): Promise<string> {
  const servers = ['--bootstrap-server', cluster.kafkaAddresses.join(',')];
  const tool = (main: string, ...args: string[]): Promise<string> =>
    runJavaTool(`org.apache.kafka.tools.${main}`, args);
  await cluster.createTopic('moved', 1);
  const plan = join(cluster.directory, 'plan.json');
  const partitions = [{ topic: 'moved', partition: 0, replicas: [2] }];
  writeFileSync(plan, JSON.stringify({ version: 1, partitions }));
  const reassign = (...args: string[]): Promise<string> =>
    tool(
      'reassign.ReassignPartitionsCommand',
      ...servers,
      '--reassignment-json-file',
      plan,
      ...args,
    );

  assert.match(await reassign('--execute', '--throttle', '1000000'), /Successfully started/);
  await cluster.until('the move ends', async () =>
    /moved-0 is completed.*Clearing broker-level throttles/s.test(await reassign('--verify')),
  );
  assert.match(
    await tool('MetadataQuorumCommand', ...servers, 'describe', '--status'),
    /LeaderId:\s+[123]/,
  );
  assert.match(await tool('FeatureCommand', ...servers, 'describe'), /transaction\.version/);
  await assert.rejects(tool('ClusterTool', 'unregister', ...servers, '--id', '2'), {
    message: /replica/,
  });
  return 'moved a partition, described the quorum and the features, and kept a broker with replicas';
}
