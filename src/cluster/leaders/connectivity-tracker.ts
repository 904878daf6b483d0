/**
 * Implements `Connectivity`. Brokers exchange nothing while all their links are up and their metadata
 * is current.
 */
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
import type { Connectivity, UnlinkedLeader } from './connectivity.ts';

interface Links {
  readonly from: NodeId;
  /** The brokers that `from` is connected to, including itself. */
  readonly reached: readonly NodeId[];
  /** True if its metadata gate is closed. */
  readonly isBehind?: boolean | undefined;
}

interface LinksResponse extends Links {
  /** The partitions whose leader the requesting broker does not reach. */
  readonly leaders: readonly Leadership[];
}

interface Report extends Links {
  readonly leaders: ReadonlyMap<PartitionKey, Leadership>;
  readonly atMs: number;
}

const POLL_MS = 500;
/** A link counts as down once this many polls have found it closed. Reconnecting takes less. */
const POLLS_MIN = 3;
/** While no peer reaches more than this broker does, a poll asks only this many, in turn. */
const POLLED_PEERS_MAX = 8;
const REPORT_MS_MAX = 3 * POLL_MS;
/** An allowance for late timers and a peer's response to a poll. */
const RESPONSE_MS = 200;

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

type Modules = Pick<ClusterContext, 'self' | 'clock' | 'host' | 'metadata' | 'gate' | 'askBroker'>;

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
    modules.gate.onClosedChange(() => {
      if (modules.gate.isClosed || this.reports.size + this.polled.size > 0) this.askAll();
    });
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

  isBehind(broker: NodeId): boolean {
    const { self, gate } = this.modules;
    return broker === self ? gate.isClosed : this.reportOf(broker)?.isBehind === true;
  }

  servesNothing(broker: NodeId): boolean {
    if (!this.isBehind(broker)) return false;
    return ![...this.modules.host.leadership.all()].some(({ leader }) => leader === broker);
  }

  /** The peers that reach more brokers than this one, the best first. */
  betterConnected(): NodeId[] {
    const brokers = [this.modules.self, ...this.peerIds()];
    const countOf = ({ reached }: Links): number =>
      brokers.filter((id) => reached.includes(id)).length;
    return this.recentReports()
      .filter((report) => countOf(report) > this.linked().length)
      .toSorted((a, b) => countOf(b) - countOf(a))
      .map(({ from }) => from);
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

  unlinkedLeader(id: PartitionId): UnlinkedLeader | undefined {
    const row = this.reachesLeader(id) ? undefined : this.reportedLeadership(id);
    if (row?.leader === undefined) return undefined;
    const { leader, inSync } = row;
    const report = this.recentReports().find(({ reached }) => reached.includes(leader));
    return report && { leader, inSync, via: report.from };
  }

  reportDueInMs(): number {
    const pollsLeft = POLLS_MIN - this.pollsWithoutLink;
    if (pollsLeft <= 0 || this.unlinked().length === 0 || this.linked().length === 1) return 0;
    return pollsLeft * POLL_MS + RESPONSE_MS;
  }

  lacksController(): boolean {
    return !this.reachesLeader(METADATA_PARTITION);
  }

  completeCluster(cluster: ClusterDescription): ClusterDescription {
    return {
      ...cluster,
      controller: cluster.controller ?? this.reportedLeadership(METADATA_PARTITION)?.leader,
      brokers: cluster.brokers.map((one) => ({
        ...one,
        isConnected:
          (one.isConnected || this.mayBeRunning(one.nodeId)) && !this.servesNothing(one.nodeId),
      })),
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

  /** Handles the poll of a peer that lacks a link, or is behind. */
  respond({ from, reached, isBehind }: Links): LinksResponse {
    const { host, clock } = this.modules;
    // This broker may be polling that peer too, and only the responses carry leaders.
    const leaders = this.unlinked().length > 0 ? this.reportOf(from)?.leaders : undefined;
    if (host.peers.isKnown(from)) {
      this.reports.set(from, {
        from,
        reached,
        isBehind,
        leaders: leaders ?? new Map(),
        atMs: clock.monotonic(),
      });
    }
    const missed = this.linked().filter((id) => !reached.includes(id));
    const rows = missed.length === 0 ? [] : [...host.leadership.all()];
    return {
      ...this.links(),
      leaders: rows.filter(({ leader }) => leader !== undefined && missed.includes(leader)),
    };
  }

  private poll(): void {
    for (const peer of this.reports.keys()) {
      if (this.reportOf(peer) === undefined) this.reports.delete(peer);
    }
    this.pollsWithoutLink = this.unlinked().length === 0 ? 0 : this.pollsWithoutLink + 1;
    if (this.pollsWithoutLink < POLLS_MIN && !this.modules.gate.isClosed) return;
    const isOutage =
      this.pollsWithoutLink > POLLS_MIN && !this.modules.gate.isClosed && !this.isPartial();
    if (isOutage) this.askSome();
    else this.askAll();
    if (this.isPartial()) for (const listener of [...this.listeners]) listener();
  }

  private askAll(): void {
    const { peers } = this.modules.host;
    for (const peer of peers.ids) if (peers.isConnected(peer)) void this.ask(peer);
  }

  private askSome(): void {
    const { self, host } = this.modules;
    const peers = host.peers.ids.filter((peer) => host.peers.isConnected(peer));
    const first = (self + this.pollsWithoutLink * POLLED_PEERS_MAX) % peers.length;
    for (const [at, peer] of peers.entries())
      if ((at + peers.length - first) % peers.length < POLLED_PEERS_MAX) void this.ask(peer);
  }

  private async ask(peer: NodeId): Promise<void> {
    if (this.polled.has(peer)) return;
    const { clock, host, askBroker } = this.modules;
    this.polled.add(peer);
    const links = this.links();
    const response = await askBroker(peer, linksQuery, links).catch(() => undefined);
    this.polled.delete(peer);
    if (response === undefined) return;
    if (links.isBehind !== this.modules.gate.isClosed) void this.ask(peer);
    const leaders = new Map(response.leaders.map((row) => [partitionKey(row.id), row]));
    this.reports.set(peer, { ...response, from: peer, leaders, atMs: clock.monotonic() });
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

  private links(): Links {
    const { self, gate } = this.modules;
    return { from: self, reached: this.linked(), isBehind: gate.isClosed };
  }

  private linked(): NodeId[] {
    const { self, host } = this.modules;
    return [self, ...this.peerIds().filter((id) => host.peers.isConnected(id))];
  }

  private unlinked(): NodeId[] {
    return this.peerIds().filter((id) => !this.modules.host.peers.isConnected(id));
  }

  private peerIds(): NodeId[] {
    const { self, metadata, gate, host } = this.modules;
    if (gate.status === 'starting') return host.peers.ids;
    return metadata.image.brokers.map(({ nodeId }) => nodeId).filter((id) => id !== self);
  }
}
