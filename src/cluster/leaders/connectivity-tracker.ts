/** Implements `Connectivity`. Brokers exchange nothing while all their links are up. */
import type { ClusterDescription, TopicDescription } from '../../api/broker-api.ts';
import type { Leadership } from '../../host/leadership-table.ts';
import type { NodeId } from '../../model/ids.ts';
import {
  partitionKey,
  type PartitionId,
  type PartitionKey,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import { readJson, textIn, type BrokerQuery } from '../broker-query.ts';
import type { ClusterContext } from '../context.ts';
import { METADATA_PARTITION } from '../metadata/metadata-partition.ts';
import type { Connectivity } from './connectivity.ts';

interface Links {
  readonly from: NodeId;
  /** The brokers that `from` is connected to, including itself. */
  readonly reached: readonly NodeId[];
}

interface LinksResponse extends Links {
  /** The partitions whose leader the requesting broker does not reach. */
  readonly leaders: readonly Leadership[];
}

interface Report {
  readonly reached: readonly NodeId[];
  readonly leaders: ReadonlyMap<PartitionKey, Leadership>;
  readonly atMs: number;
}

const POLL_MS = 500;
/** A link counts as down once this many polls have found it closed. Reconnecting takes less. */
const POLLS_MIN = 3;
const REPORT_MS_MAX = 3 * POLL_MS;

export const linksQuery: BrokerQuery<Links, LinksResponse, { connectivity: ConnectivityTracker }> =
  {
    asked: {
      toWire: (links) => ({ links: JSON.stringify(links) }),
      fromWire: ({ links }) => (links ? readJson<Links>(links, hasLinks) : undefined),
    },
    own: textIn<LinksResponse>('links', (one) => hasLinks(one) && Array.isArray(one.leaders)),
    answer: async ({ connectivity }, links) => connectivity.respond(links),
  };

function hasLinks({ reached }: Links): boolean {
  return Array.isArray(reached);
}

type Modules = Pick<ClusterContext, 'self' | 'clock' | 'host' | 'metadata' | 'askBroker'>;

export class ConnectivityTracker implements Connectivity {
  private readonly modules: Modules;
  private readonly reports = new Map<NodeId, Report>();
  private readonly polled = new Set<NodeId>();
  private readonly listeners = new Set<() => void>();
  /** The number of consecutive polls that found a link closed. */
  private pollsWithoutLink = 0;
  private timer: Timer | undefined;

  constructor(modules: Modules) {
    this.modules = modules;
  }

  start(): void {
    this.timer = this.modules.clock.setTimer(POLL_MS, () => {
      this.start();
      this.poll();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  isCutOff(): boolean {
    const { host, metadata } = this.modules;
    const { voters = [] } =
      host.replica(partitionKey(METADATA_PARTITION))?.raft.configuration ?? {};
    const deciding = voters.length > 0 ? voters : metadata.image.brokers;
    return 2 * deciding.filter(({ nodeId }) => this.isReached(nodeId)).length <= deciding.length;
  }

  isPartial(): boolean {
    return (
      this.pollsWithoutLink >= POLLS_MIN && this.unlinked().some((id) => this.mayBeRunning(id))
    );
  }

  whilePartial(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  mayBeRunning(broker: NodeId): boolean {
    return this.isReached(broker) || this.isCutOff();
  }

  reachesAll(broker: NodeId): boolean {
    const { self, host } = this.modules;
    if (broker === self) return !this.unlinked().some((id) => this.isReached(id));
    if (!host.peers.isConnected(broker)) return false;
    const reached = this.reportOf(broker)?.reached;
    return reached === undefined || this.linked().every((id) => reached.includes(id));
  }

  lacksLeader({ topic, partition }: TopicPartition): boolean {
    const known = this.modules.metadata.image.topic(topic);
    if (known?.partitions[partition] === undefined) return false;
    return !this.reachesLeader({ topicId: known.topicId, partition });
  }

  leaderOf({ topic, partition }: TopicPartition): NodeId | undefined {
    const { metadata, host } = this.modules;
    const known = metadata.image.topic(topic);
    return (
      known && host.leadership.get(partitionKey({ topicId: known.topicId, partition }))?.leader
    );
  }

  lacksController(): boolean {
    return !this.reachesLeader(METADATA_PARTITION);
  }

  completeCluster(cluster: ClusterDescription): ClusterDescription {
    return {
      ...cluster,
      controller: cluster.controller ?? this.reportedLeadership(METADATA_PARTITION)?.leader,
      brokers: cluster.brokers.map((one) =>
        one.isConnected || !this.mayBeRunning(one.nodeId) ? one : { ...one, isConnected: true },
      ),
    };
  }

  completeTopic(topic: TopicDescription): TopicDescription {
    const { topicId } = topic;
    if (topicId === undefined || this.reports.size === 0) return topic;
    const partitions = topic.partitions.map((one) => {
      const row = this.reportedLeadership({ topicId, partition: one.partition });
      if (row === undefined || row.term < one.leaderEpoch) return one;
      return { ...one, leader: row.leader, leaderEpoch: row.term, inSyncReplicas: row.inSync };
    });
    return { ...topic, partitions };
  }

  /** Handles the poll of a peer that lacks a link. */
  respond({ from, reached }: Links): LinksResponse {
    const { self, host, clock } = this.modules;
    // This broker may be polling that peer too, and only the responses carry leaders.
    const leaders = this.unlinked().length > 0 ? this.reportOf(from)?.leaders : undefined;
    if (host.peers.isKnown(from)) {
      this.reports.set(from, { reached, leaders: leaders ?? new Map(), atMs: clock.monotonic() });
    }
    const missed = this.linked().filter((id) => !reached.includes(id));
    const rows = missed.length === 0 ? [] : [...host.leadership.all()];
    return {
      from: self,
      reached: this.linked(),
      leaders: rows.filter(({ leader }) => leader !== undefined && missed.includes(leader)),
    };
  }

  private poll(): void {
    for (const peer of this.reports.keys()) {
      if (this.reportOf(peer) === undefined) this.reports.delete(peer);
    }
    this.pollsWithoutLink = this.unlinked().length === 0 ? 0 : this.pollsWithoutLink + 1;
    if (this.pollsWithoutLink < POLLS_MIN) return;
    for (const peer of this.linked()) if (peer !== this.modules.self) void this.ask(peer);
    if (this.isPartial()) for (const listener of [...this.listeners]) listener();
  }

  private async ask(peer: NodeId): Promise<void> {
    if (this.polled.has(peer)) return;
    const { self, clock, host, askBroker } = this.modules;
    this.polled.add(peer);
    // Older brokers reject the query.
    const links = { from: self, reached: this.linked() };
    const response = await askBroker(peer, linksQuery, links).catch(() => undefined);
    this.polled.delete(peer);
    if (response === undefined) return;
    const leaders = new Map(response.leaders.map((row) => [partitionKey(row.id), row]));
    this.reports.set(peer, { reached: response.reached, leaders, atMs: clock.monotonic() });
    // Only a new leader announces a change, so this broker may still be naming its predecessor.
    for (const [key, { term }] of leaders) {
      const known = host.leadership.get(key);
      if (known?.leader !== undefined && known.term < term)
        host.leadership.disown(key, known.leader);
    }
  }

  private reportOf(peer: NodeId): Report | undefined {
    const { clock, host } = this.modules;
    const report = this.reports.get(peer);
    const isRecent = report !== undefined && clock.monotonic() - report.atMs <= REPORT_MS_MAX;
    return isRecent && host.peers.isConnected(peer) ? report : undefined;
  }

  private recentReports(): Report[] {
    return [...this.reports.keys()].flatMap((peer) => this.reportOf(peer) ?? []);
  }

  private reportedLeadership(id: PartitionId): Leadership | undefined {
    const rows = this.recentReports().flatMap(({ leaders }) => leaders.get(partitionKey(id)) ?? []);
    return rows.toSorted((a, b) => b.term - a.term)[0];
  }

  isReached(broker: NodeId): boolean {
    if (this.modules.host.peers.isConnected(broker)) return true;
    return this.recentReports().some(({ reached }) => reached.includes(broker));
  }

  private reachesLeader(id: PartitionId): boolean {
    const { leadership, peers } = this.modules.host;
    const leader = leadership.get(partitionKey(id))?.leader;
    return leader !== undefined && peers.isConnected(leader);
  }

  private linked(): NodeId[] {
    const { self, host } = this.modules;
    return [self, ...this.peerIds().filter((id) => host.peers.isConnected(id))];
  }

  private unlinked(): NodeId[] {
    return this.peerIds().filter((id) => !this.modules.host.peers.isConnected(id));
  }

  private peerIds(): NodeId[] {
    const { self, metadata } = this.modules;
    return metadata.image.brokers.map(({ nodeId }) => nodeId).filter((id) => id !== self);
  }
}
