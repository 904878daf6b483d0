/**
 * Goal: a broker that lost its disk cannot vote under its old identity.
 *
 * Method: delete the broker's data directory and reformat it with the same ids, which is the worst
 * case. The broker must report the problem, and so must `flotilla cluster health`. The other
 * brokers must keep running.
 */
import { removeSync } from 'fs-extra/esm';
import { expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { HOST } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';
import { produceLines } from './text-round-trip.ts';

test.each([{ nodeId: 3 }, { nodeId: 1 }])(
  'broker $nodeId is rejected with a clear error when it restarts with an empty disk, and the others keep running',
  async ({ nodeId }) => {
    await using cluster = await ClusterProcesses.start();
    await cluster.createTopic('kept');
    await produceLines(cluster, 'kept', Buffer.from('before\n'));
    await cluster.kill9(nodeId);
    removeSync(cluster.place(nodeId).dataPath);
    await cluster.formatBroker(nodeId);
    const before = cluster.logOf(nodeId).length;
    await cluster.restart(nodeId);

    const said = () => cluster.logOf(nodeId).slice(before);
    const sentence = `broker ${nodeId} has a different data directory than the cluster knows`;
    await cluster.until('it says why', () => Promise.resolve(said().includes(sentence)));
    expect(said()).not.toContain('malformed');
    const ready = await fetch(`http://${HOST}:${cluster.place(nodeId).httpPort}/readyz`);
    expect(ready.status).toBe(503);
    expect(await ready.text()).toContain(sentence);
    const others = { FLOTILLA_BROKERS: cluster.urlsWithout(nodeId).join(',') };
    expect((await flotilla(['cluster', 'health'], { env: others })).code).toBe(10);
    await flotilla(['produce', 'kept'], { input: 'after\n', env: others });
    const { stdout } = await flotilla(['consume', 'kept', '-e'], { env: others });
    expect(stdout.toString()).toBe('before\nafter\n');
  },
);
