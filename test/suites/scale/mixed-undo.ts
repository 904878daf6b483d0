/** Deletes and restores a topic in a cluster with two versions, with the commands of both. */
import assert from 'node:assert/strict';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';

const VALUES = Array.from({ length: 50 }, (_, at) => String(at));

/** `commands` are the CLIs. Each restores one topic that it has deleted, and one that the other has. */
export async function undoWithEach(
  cluster: ClusterProcesses,
  commands: readonly string[],
  archiveUrl: string,
): Promise<void> {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const run = async (command: string, words: readonly string[], input = ''): Promise<string> => {
    const { code, stdout, stderr } = await flotilla(words, { command, env, input });
    assert.equal(code, 0, `${words.join(' ')}: ${stderr}`);
    return String(stdout);
  };
  const pairs = commands.flatMap((deletes) => commands.map((restores) => ({ deletes, restores })));
  for (const [at, { deletes, restores }] of pairs.entries()) {
    const topic = `undone-${at}`;
    await cluster.createTopic(topic, cluster.places.length);
    await run(deletes, ['produce', topic], `${VALUES.join('\n')}\n`);
    await run(deletes, ['topic', 'delete', topic, '--yes']);
    await run(restores, ['restore', '--from', archiveUrl, '--topic', topic]);
    const read = await run(restores, ['consume', topic, '-o', 'start', '-e']);
    assert.deepEqual(read.trim().split('\n').toSorted(), VALUES.toSorted(), topic);
  }
}
