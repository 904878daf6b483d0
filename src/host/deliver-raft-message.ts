/**
 * Delivers a Raft message to a replica. If the sender's replica was re-created, a response counts
 * only if it comes from the replica that the Raft configuration lists.
 */
import type { NodeId } from '../model/branded-id-and-offset-types.ts';
import type { Configuration, ReplicaId } from '../model/log-entry.ts';
import { generationOf } from '../model/derive-id-for-recreated-replica.ts';
import type { Replica } from '../partition/replica.ts';
import type { RaftItem } from './wire/inter-broker-message-types.ts';

/**
 * Suppose that a broker's replica is removed or loses its log, and the broker then gets a new
 * replica of the same partition (model/derive-id-for-recreated-replica.ts). The Raft core identifies
 * peers by node id, so it cannot tell the two apart. This function keeps the votes and
 * acknowledgments of one replica from counting for the other.
 */
export function deliver(replica: Replica, from: NodeId, item: RaftItem): void {
  const { message, generation = 0 } = item;
  const isAnswer =
    message.kind === 'append-entries-response' || message.kind === 'request-vote-response';
  if (isAnswer && !isCurrentReplica(replica.raft.configuration, from, generation)) return;
  replica.step({ kind: 'received', from, message });
  if (message.kind === 'append-entries' && message.deletedBefore !== undefined) {
    replica.producers?.receiveDeletion(message.deletedBefore, replica.commitIndex);
  }
}

function isCurrentReplica(configuration: Configuration, from: NodeId, generation: number): boolean {
  const { voters, learners, oldVoters } = configuration;
  const isSender = ({ nodeId }: ReplicaId): boolean => nodeId === from;
  const member = voters.find(isSender) ?? learners.find(isSender) ?? oldVoters?.find(isSender);
  return member === undefined || generationOf(member.directoryId) === generation;
}
