/**
 * Runs unmodified kafkajs while partition leaders are transferred and killed, and checks the
 * results of its `send` calls against the log.
 *
 * The test injects as many faults as a busy cluster would see in MOVES_MINUTES minutes (default
 * 60), but does not wait between them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../../src/model/ids.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import {
  countValues,
  KafkajsWriter,
  type WriterFigures,
  type WriterOptions,
} from '../../e2e/kafka/kafkajs-moves.ts';
import { showCount } from './figures.ts';

const MINUTES = Number(process.env['MOVES_MINUTES'] ?? 60);
/**
 * The fault schedule: two leadership transfers per minute, a broker kill every 2 minutes, and a
 * broker restart every 20 minutes. In one hour, the restarts add up to one rolling restart.
 */
const TRANSFERS_A_MINUTE = 2;
const MINUTES_A_KILL = 2;
const MINUTES_A_RESTART = 20;
const DOWN_MS = 500;
/**
 * Check the leader balance every second. The test runs its faults back to back, so with the default
 * interval, leadership would not return to the preferred leaders between them.
 */
const OFTEN_BALANCED = { 'leader.imbalance.check.interval.seconds': 1 };
const TOPIC = { topic: 'moves', partitions: 6 };

const GIVEN = { records: 6, hasPartitions: true };
const SPREAD = { records: 5, hasPartitions: false };
const WRITERS: readonly WriterOptions[] = [
  { name: 'plain', isIdempotent: false, ...GIVEN, atOnce: 1 },
  { name: 'plain, 4 sends at once', isIdempotent: false, ...GIVEN, atOnce: 4 },
  { name: 'plain without keys', isIdempotent: false, ...SPREAD, atOnce: 1 },
  { name: 'idempotent', isIdempotent: true, ...GIVEN, atOnce: 1 },
  { name: 'idempotent, 4 sends at once', isIdempotent: true, ...GIVEN, atOnce: 4 },
  { name: 'idempotent without keys', isIdempotent: true, ...SPREAD, atOnce: 1 },
];

export async function showKafkajsMoves(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ settings: OFTEN_BALANCED });
  await cluster.createTopic(TOPIC.topic, TOPIC.partitions);
  const writers = WRITERS.map((one) => new KafkajsWriter(cluster.kafkaAddresses, TOPIC, one));
  for (const writer of writers) await writer.start();
  const done = { transfers: 0, kills: 0, restarts: 0 };
  for (let minute = 1; minute <= MINUTES; minute += 1) {
    for (let n = 0; n < TRANSFERS_A_MINUTE; n += 1) {
      await transfer(cluster, done.transfers);
      done.transfers += 1;
      await progress(writers);
    }
    if (minute % MINUTES_A_KILL === 0) {
      await killLeader(cluster, done.kills);
      done.kills += 1;
      await progress(writers);
    }
    if (minute % MINUTES_A_RESTART === 0) {
      await cluster.restart(cluster.nodeIds[done.restarts % cluster.nodeIds.length]!);
      await cluster.waitHealthy();
      done.restarts += 1;
    }
    if (minute % 10 === 0) tell(`minute ${minute}: ${JSON.stringify(done)}`);
  }
  await Promise.all(writers.map((writer) => writer.stop()));
  const log = await countValues(cluster, TOPIC);
  const figures = writers.map((writer) => ({ ...writer.options, ...writer.figures(log) }));
  for (const one of figures) tell(`${one.name}: ${showFigures(one)}`);
  const lost = figures.filter((one) => one.lost > 0);
  if (lost.length > 0) {
    throw new Error(lost.map((one) => `${one.name}: ${showFigures(one)}`).join('; '));
  }
  return (
    `unmodified kafkajs through ${done.transfers} leadership transfers, ${done.kills} kills of leaders and ${done.restarts} planned restarts, ` +
    `every send to several leaders: ${figures.map((one) => `${one.name}: ${showFigures(one)}`).join('; ')}`
  );
}

async function transfer(cluster: ClusterProcesses, count: number): Promise<void> {
  const partition = { topic: TOPIC.topic, partition: count % TOPIC.partitions };
  await cluster.until('a leader transfers its leadership', async () => {
    const leader = await cluster.leaderOf(partition);
    const next = ((leader % cluster.nodeIds.length) + 1) as NodeId;
    await cluster.ask((client) => client.transferLeadership(partition, next));
    return true;
  });
}

async function killLeader(cluster: ClusterProcesses, count: number): Promise<void> {
  const partition = count % TOPIC.partitions;
  const nodeId = await cluster.leaderOf({ topic: TOPIC.topic, partition });
  await cluster.kill9(nodeId);
  await sleep(DOWN_MS);
  await cluster.restart(nodeId);
  await cluster.waitHealthy();
}

async function progress(writers: readonly KafkajsWriter[]): Promise<void> {
  await Promise.all(writers.map((writer) => writer.progress(2)));
}

function showFigures({ sent, lost, doubled, unknown }: WriterFigures): string {
  const counts = [
    `${showCount(sent)} sent`,
    `${lost} lost`,
    `${doubled} doubled`,
    `${unknown} unknown`,
  ];
  return counts.join(', ');
}
