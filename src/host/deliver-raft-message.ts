/**
 * Delivers a Raft message to a replica. A broker's replica of a partition can be deleted and
 * recreated, so a response might come from a different replica than the one in the Raft
 * configuration. Such a response is dropped.
 */
import type { NodeId } from '../model/ids.ts';
import type { Configuration, ReplicaId } from '../model/log-entry.ts';
import { generationOf } from '../model/replica-generation.ts';
import type { Replica } from '../partition/replica.ts';
import type { RaftItem } from './wire/peer-item.ts';

/**
 * Passes a message to the Raft core, unless it is a response from a replica that the configuration
 * does not list.
 *
 * Suppose that a broker loses its replica and then gets a new replica of the same partition
 * (model/replica-generation.ts). Both have the same node id, so the Raft core cannot
 * tell them apart. Without this check, it could count one replica's vote or acknowledgment for the
 * other.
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
