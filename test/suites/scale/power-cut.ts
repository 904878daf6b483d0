/**
 * Simulates a power loss on all brokers at once. Their data is on an ext4 file system inside a
 * file, so a copy of that file is what the disk would hold after losing the page cache. The brokers
 * are paused during the copy to make it consistent, then killed and restarted on the copy.
 */
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { LoopDisk } from '../../support/loop-disk.ts';
import { History, type HistoryFigures } from '../../e2e/cluster/history.ts';
import { assertNone, showTimes } from './figures.ts';
import { showFigures } from './kills.ts';

const ROUNDS = 5;
const PARTITIONS = 3;

export async function showPowerCuts(tell: (line: string) => void): Promise<string> {
  if (process.getuid?.() !== 0) return 'skipped: only root may mount a disk image';
  using disk = new LoopDisk();
  await using cluster = await ClusterProcesses.start({ dataRoot: disk.mountPoint });
  const histories: History[] = [];
  const timesMs: number[] = [];
  let losses = 0;
  for (let round = 1; round <= ROUNDS; round += 1) {
    const topic = `round-${round}`;
    await cluster.createTopic(topic, PARTITIONS);
    const history = new History(cluster, topic, PARTITIONS);
    histories.push(history);
    await history.progress(1000);
    disk.writeCanary();
    cluster.pauseAll();
    disk.copy();
    await cluster.kill9All();
    await history.stopProducers();
    await history.stopReaders();
    disk.useCopy();
    // The canary is a file that was written without a sync, so a power cut should lose it. It
    // survives if the kernel happened to flush its page cache before the copy, which makes this
    // round a weaker test.
    const hasLostSomething = !disk.hasCanary;
    if (hasLostSomething) losses += 1;
    const startedAtMs = performance.now();
    cluster.startAll();
    await cluster.waitLed();
    timesMs.push(performance.now() - startedAtMs);
    // Check the earlier rounds again too, because their acknowledged records must also survive this
    // power cut.
    for (const each of histories) assertNone((await each.check()).violations);
    const remark = hasLostSomething ? '' : ' (the unsynced canary had been written back by then)';
    tell(`power cut ${round}: ${showFigures((await history.check()).figures)}${remark}`);
  }
  if (losses === 0)
    throw new Error('No disk copy lost any unsynced data, so the power cuts were not simulated.');
  const all = await Promise.all(histories.map(async (history) => (await history.check()).figures));
  return `${ROUNDS} power cuts of all brokers, ${losses} of which lost an unsynced canary file: ${showFigures(sumOf(all))}; time from the restart until every partition has a leader: ${showTimes(timesMs)}`;
}

function sumOf(all: readonly HistoryFigures[]): HistoryFigures {
  const sum = (pick: (one: HistoryFigures) => number) =>
    all.reduce((total, one) => total + pick(one), 0);
  return {
    acknowledged: sum((one) => one.acknowledged),
    unknown: sum((one) => one.unknown),
    refused: sum((one) => one.refused),
    seen: sum((one) => one.seen),
    inLog: sum((one) => one.inLog),
  };
}
