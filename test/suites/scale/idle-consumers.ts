import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseTimes } from '../../../bench/compare/processes.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { showCount, showMegabytes } from './figures.ts';
import { residentBytes } from './memory.ts';

const GROUPS = 30;
const PARTITIONS = 1000;
const TOPIC = 'idle';
const SETTLE_MS = 10_000;
const MEASURED_MS = 20_000;
/** The Java consumer's default for `fetch.max.wait.ms`. */
const WAIT_MS = 500;
const HEARTBEAT_MS = 3000;
const FETCH = { maxWaitMs: WAIT_MS, minBytes: 1, maxBytes: 50 << 20, isolationLevel: 0 };

/**
 * Measures the broker's CPU usage while consumer groups poll 1,000 idle partitions, with and
 * without fetch sessions.
 */
export async function showIdleConsumers(tell: (line: string) => void): Promise<string> {
  const withSessions = await shareOfCore(1000, tell);
  const without = await shareOfCore(0, tell);
  return [
    `${GROUPS} groups with a consumer each on ${showCount(PARTITIONS)} partitions without traffic:`,
    `the broker uses ${withSessions.among} % of a core with fetch sessions and ${without.among} % without them;`,
    `before the consumers connect, it uses ${withSessions.alone} % and ${without.alone} %`,
  ].join(' ');
}

async function shareOfCore(
  slots: number,
  tell: (line: string) => void,
): Promise<{ alone: string; among: string }> {
  await using cluster = await ClusterProcesses.start({
    brokers: 1,
    settings: { 'max.incremental.fetch.session.cache.slots': slots },
    waitMsMax: 120_000,
  });
  await cluster.createTopic(TOPIC, PARTITIONS);
  const pid = cluster.pidOf(1)!;
  const measure = async (): Promise<string> => {
    await sleep(SETTLE_MS);
    const before = cpuMs(pid);
    const startedAtMs = performance.now();
    await sleep(MEASURED_MS);
    return (((cpuMs(pid) - before) * 100) / (performance.now() - startedAtMs)).toFixed(1);
  };
  const alone = await measure();
  const groups = Array.from({ length: GROUPS }, (_, at) => `group-${at}`);
  const [address] = cluster.kafkaAddresses;
  const consumers = await Promise.all(groups.map((group) => IdleConsumer.start(address!, group)));
  const among = await measure();
  const memory = showMegabytes(residentBytes(pid));
  tell(
    `with at most ${slots} fetch sessions: ${among} % of a core, and ${alone} % before the consumers connect; ${memory}`,
  );
  for (const consumer of consumers) consumer.stop();
  return { alone, among };
}

function cpuMs(pid: number): number {
  return parseTimes(readFileSync(`/proc/${pid}/stat`, 'utf8')).cpuMs;
}

/** Sends the same requests as an idle Java consumer: fetches and heartbeats. */
class IdleConsumer {
  private readonly fetcher: KafkaClient;
  private readonly coordinator: KafkaClient;
  private isStopped = false;

  private constructor(fetcher: KafkaClient, coordinator: KafkaClient) {
    this.fetcher = fetcher;
    this.coordinator = coordinator;
  }

  static async start(address: string, groupId: string): Promise<IdleConsumer> {
    const connect = (): Promise<KafkaClient> => KafkaClient.connect(address);
    const consumer = new IdleConsumer(await connect(), await connect());
    const beat = await consumer.join(groupId);
    const failed = (error: unknown): void => {
      if (!consumer.isStopped) throw error;
    };
    consumer.fetch().catch(failed);
    consumer.heartbeat(beat).catch(failed);
    return consumer;
  }

  stop(): void {
    this.isStopped = true;
    this.fetcher.close();
    this.coordinator.close();
  }

  private async join(groupId: string): Promise<() => Promise<{ errorCode: number }>> {
    const { coordinator } = this;
    const joinAs = (memberId: string) =>
      coordinator.ask('JoinGroup', 9, {
        groupId,
        memberId,
        sessionTimeoutMs: 45_000,
        rebalanceTimeoutMs: 300_000,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: new Uint8Array([0, 1]) }],
      });
    // The first FindCoordinator request creates `__consumer_offsets`.
    await coordinator.ask('FindCoordinator', 4, { keyType: 0, coordinatorKeys: [groupId] });
    let joined = await joinAs('');
    while (joined.errorCode !== 0) {
      await sleep(WAIT_MS);
      joined = await joinAs(joined.memberId);
    }
    const { memberId, generationId } = joined;
    const member = { groupId, memberId, generationId };
    await coordinator.ask('SyncGroup', 5, {
      ...member,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: [{ memberId, assignment: new Uint8Array(4) }],
    });
    return () => coordinator.ask('Heartbeat', 4, member);
  }

  private async fetch(): Promise<void> {
    const { topics } = await this.fetcher.ask('Metadata', 12, { topics: [{ name: TOPIC }] });
    const { topicId, partitions: all } = topics[0]!;
    const partitions = all.map(
      ({ partitionIndex: partition, leaderEpoch: currentLeaderEpoch }) => ({
        partition,
        currentLeaderEpoch,
        fetchOffset: 0,
        partitionMaxBytes: 1 << 20,
      }),
    );
    let session = { sessionId: 0, sessionEpoch: 0 };
    while (!this.isStopped) {
      const isFull = session.sessionEpoch === 0;
      const asked = isFull ? [{ topicId, partitions }] : [];
      const answer = await this.fetcher.ask('Fetch', 17, { ...FETCH, ...session, topics: asked });
      const { sessionId, errorCode } = answer;
      if (errorCode !== 0) throw new Error(`a fetch failed with ${errorCode}`);
      session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : session.sessionEpoch + 1 };
    }
  }

  private async heartbeat(beat: () => Promise<{ errorCode: number }>): Promise<void> {
    while (!this.isStopped) {
      await sleep(HEARTBEAT_MS);
      const { errorCode } = await beat();
      if (errorCode !== 0) throw new Error(`a heartbeat failed with ${errorCode}`);
    }
  }
}
