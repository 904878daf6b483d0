/**
 * Brokers with threads beside one of an earlier release, which knows nothing of shards: each leads in turn, quiet partitions
 * keep their leaders, and the earlier release opens a directory only when no further journal can have records.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeId } from '../../../src/model/ids.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { produceText, readText } from '../../support/text-records.ts';
import { commandOf } from './released.ts';

const RELEASE = { commit: '3c4b02e', main: 'dist/command/main.js' };
const TOPIC = 'numbers';
const PARTITIONS = [0, 1, 2, 3, 4, 5];
const QUIET_MS = 5000;

export async function showThreads(tell: (line: string) => void): Promise<string> {
  const [old, current] = [commandOf(RELEASE, tell), await builtCommand()];
  const commands = new Map([1, 2, 3].map((id) => [id, old]));
  await using cluster = await ClusterProcesses.start({
    commandOf: (id) => commands.get(id)!,
    waitMsMax: 120_000,
  });
  const restart = async (id: number, command: string, threads?: string): Promise<void> => {
    if (cluster.isRunning(id)) await cluster.stopBroker(id);
    commands.set(id, command);
    cluster.startBroker(id, threads === undefined ? {} : { FLOTILLA_CONFIG_THREADS: threads });
    await cluster.waitHealthy();
  };
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  await restart(1, current, '2');
  await restart(3, current, '3');
  const written: string[] = [];
  for (const id of cluster.nodeIds) await writeAt(cluster, id, written);
  const before = await epochsOf(cluster);
  await sleep(QUIET_MS);
  if ((await epochsOf(cluster)) !== before) throw new Error('quiet partitions had elections');

  await cluster.kill9(1);
  commands.set(1, old);
  cluster.startBroker(1);
  await cluster.endOf(1);
  if (!cluster.logOf(1).includes('has format version 1001')) throw new Error('no refusal');
  await restart(1, current, '2');
  await restart(1, old);
  await writeAt(cluster, 1, written);
  return `${RELEASE.commit} beside 2 and 3 threads: each broker led and had all records; no election in ${QUIET_MS} ms of quiet; the release refused a directory after kill -9, and opened it after a clean stop`;
}

/** The broker leads all partitions, takes a record from another one, and has all earlier ones. */
async function writeAt(cluster: ClusterProcesses, id: number, written: string[]): Promise<void> {
  const client = await cluster.client((id % 3) + 1);
  written.push(`record ${written.length}`);
  for (const partition of PARTITIONS) {
    await cluster.until(`broker ${id} leads`, async () => {
      await client.transferLeadership({ topic: TOPIC, partition }, nodeId(id));
      return true;
    });
    await produceText(client, TOPIC, written.slice(-1), partition);
    const read = await readText(client, TOPIC, partition);
    if (read.join() !== written.join()) throw new Error(`broker ${id} has ${read.join()}`);
  }
}

async function epochsOf(cluster: ClusterProcesses): Promise<string> {
  const [topic] = await cluster.waitLed(TOPIC);
  return topic!.partitions.map(({ leaderEpoch }) => leaderEpoch).join();
}
