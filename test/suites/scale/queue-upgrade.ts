/**
 * Upgrades a cluster that has postponed jobs and scheduled records, one broker at a time, from a
 * build that stores delays without pages. Every stage adds more of both. All of them must arrive,
 * and none early.
 */
import { finalizeUpgrade, listBrokers } from '../../../src/broker/admin-operation-registry.ts';
import { Kafka, logLevel } from '../../../src/client/index.ts';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandOf, releaseAt } from './released.ts';

const RELEASE = releaseAt('7db2504b2');
const TOPIC = 'jobs';
const JOBS_PER_STAGE = 300;
const SCHEDULED_PER_STAGE = 30;
/** Normally longer than the whole upgrade, so that the first jobs wait through every stage. */
const DELAY_MS = 75_000;

export async function showQueueUpgrade(tell: (line: string) => void): Promise<string> {
  const [released, current] = [commandOf(RELEASE, tell), await builtCommand()];
  const commands = new Map([1, 2, 3].map((id) => [id, released]));
  await using cluster = await ClusterProcesses.start({
    commandOf: (id) => commands.get(id)!,
    waitMsMax: 2 * DELAY_MS,
  });
  await cluster.createTopic(TOPIC, 3);
  const kafka = new Kafka({ brokers: cluster.urls, logLevel: logLevel.NOTHING });
  await using producer = kafka.producer();
  await producer.connect();

  const dueMs = Date.now() + DELAY_MS;
  const [waiting, finished] = [new Set<string>(), new Set<string>()];
  const early: string[] = [];
  await using worker = kafka.shareConsumer({ groupId: TOPIC, concurrency: 50 });
  await worker.subscribe({ topics: [TOPIC], fromBeginning: true });
  await worker.run(async (job) => {
    const name = String(job.value);
    if (Date.now() >= dueMs) finished.add(name);
    else if (waiting.has(name)) early.push(name);
    else if (await job.postpone(Math.max(1, dueMs + 100 - Date.now()))) waiting.add(name);
  });

  const stage = async (name: string): Promise<void> => {
    const messagesOf = (kind: string, length: number) =>
      Array.from({ length }, (_, at) => ({ value: `${name}, ${kind} ${at}`, partition: at % 3 }));
    const jobs = messagesOf('job', JOBS_PER_STAGE);
    const messages = messagesOf('record', SCHEDULED_PER_STAGE);
    await producer.send({ topic: TOPIC, messages: jobs });
    await producer.schedule({
      topic: TOPIC,
      delay: Math.max(0, dueMs + 100 - Date.now()),
      messages,
    });
    for (const { value } of messages) waiting.add(value);
    await cluster.until(`the jobs of "${name}" are postponed`, async () =>
      jobs.every(({ value }) => waiting.has(value) || finished.has(value)),
    );
    tell(`${name}: ${waiting.size} are waiting, for another ${dueMs - Date.now()} ms`);
  };
  const restart = async (id: number): Promise<void> => {
    commands.set(id, current);
    await cluster.restart(id);
    await cluster.waitHealthy();
  };

  await stage('before the upgrade');
  for (const id of cluster.nodeIds) {
    await restart(id);
    await stage(`broker ${id} upgraded`);
  }
  await cluster.until('the upgrade is finalized', () =>
    cluster.ask(async (client) => {
      await client.ask(finalizeUpgrade, { isAutomatic: false });
      return (await client.ask(listBrokers, {})).level === METADATA_LEVEL;
    }),
  );
  await stage('finalized');
  for (const id of cluster.nodeIds) await restart(id);
  await stage('restarted');

  await cluster.until('everything has arrived', async () =>
    [...waiting].every((name) => finished.has(name)),
  );
  if (early.length > 0) throw new Error(`${early.length} arrived early, such as ${early[0]}.`);
  return `from ${RELEASE.commit}: ${finished.size} postponed jobs and scheduled records arrived, none early`;
}
