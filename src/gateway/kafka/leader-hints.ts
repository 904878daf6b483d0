/**
 * Leader hints (KIP-951): a response with a not-leader error names the current leader, which saves
 * the client a Metadata request. The leader is looked up only for such errors.
 */
import { ERRORS } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { clusterOf, kafkaNodes, topicsOf, type KafkaNode } from './advertised-brokers.ts';
import { NO_ERROR } from './error-codes.ts';
import type { CallContext } from './handler-types.ts';
import { allowedCode } from './retriable-codes.ts';

export interface LeaderHint {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export class LeaderHints {
  private readonly at: CallContext;
  private readonly isWanted: boolean;
  private readonly hinted = new Map<number, KafkaNode>();

  constructor(at: CallContext, isWanted: boolean) {
    this.at = at;
    this.isWanted = isWanted && !at.workarounds.failsOnLeaderHints;
  }

  /** Returns undefined if `errorCode` needs no hint or the leader is unknown. */
  async of(tp: TopicPartition, errorCode: number): Promise<LeaderHint | undefined> {
    if (!this.isWanted || errorCode === NO_ERROR) return undefined;
    const isMoved = allowedCode(this.at.api, errorCode) === ERRORS.NOT_LEADER_OR_FOLLOWER.code;
    if (!isMoved && errorCode !== ERRORS.FENCED_LEADER_EPOCH.code) return undefined;
    const { broker, nodeOf } = this.at;
    const [topic] = await topicsOf(broker, [tp.topic]);
    const partition = topic?.partitions[tp.partition];
    if (partition?.leader === undefined) return undefined;
    const cluster = await clusterOf(broker);
    // A client may follow a hint without a backoff, and would meet the same error here.
    if (isMoved && partition.leader === cluster.nodeId) return undefined;
    const nodes = kafkaNodes(cluster, nodeOf);
    const node = nodes.find(({ nodeId }) => nodeId === partition.leader);
    if (node === undefined) return undefined;
    this.hinted.set(node.nodeId, node);
    return { leaderId: node.nodeId, leaderEpoch: partition.leaderEpoch };
  }

  /** The endpoints of the leaders named in hints so far. */
  get endpoints(): readonly KafkaNode[] {
    return [...this.hinted.values()];
  }
}
