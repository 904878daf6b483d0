/** The current state of a partition's Raft group, as reported by each of its servers. */
import type {
  RaftGroup,
  RaftServer,
  RaftServerState,
  SeenMessage,
} from '../../api/views/raft-group.ts';
import type { ReplicaState } from '../../model/replica-state.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { topicOf } from '../access-control/authorizer-types.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { partitionFromWire, partitionRequest } from '../../api/wire/requests.ts';
import type { OperationContext, AdminQuery } from './operation-context.ts';
import { resultsFromWire, resultsToWire } from '../../cluster/query-result.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

const ownServer: AdminQuery<TopicPartition, RaftServerState> = {
  isWatched: true,
  asked: {
    toWire: (tp) => ({ raftServer: partitionRequest.toWire(tp) }),
    fromWire: ({ raftServer: tp }) => (tp == null ? undefined : partitionFromWire(tp)),
  },
  own: textIn('raftServer', isState),
  answer: async (broker, tp) =>
    serverStateOf(broker.replicaOf(tp), await broker.describeReplica(tp), broker),
};

export const describeRaftGroup = operation({
  name: 'raft-group',
  needs: 'describe',
  subjectOf: topicOf,
  request: requestIn('raftGroup', partitionFromWire, partitionRequest.toWire),
  answer: responseIn(
    'raftServers',
    ({ servers }) => resultsFromWire(servers, ({ state }) => readJson(state, isState)),
    (responses) => ({
      servers: resultsToWire(responses, (state) => ({ state: JSON.stringify(state) })),
    }),
  ),
  question: ownServer,
  execute: async ({ locate, queryEach }, tp) => queryEach(ownServer, tp, locate(tp).replicas),
});

function isState({ messages }: RaftServerState): boolean {
  return Array.isArray(messages);
}

const EPOCHS_MAX = 100;

function serverStateOf(
  replica: Replica,
  { votedFor, leader, followers, fault, ...state }: ReplicaState,
  { host, leaderTerms, config }: OperationContext,
): RaftServerState {
  const { raft, isLeader } = replica;
  // An idle replica suspends its election timer. `messages.poll`, which returns the captured Raft
  // messages, has the side effect of waking the replica up. So call it before reading the timer.
  const messages = host.messages.poll(replica.key);
  const { ticksElapsed, ticks, votes } = raft.election();
  const { runs } = raft.describe();
  return {
    ...state,
    votedFor: votedFor ?? null,
    leader: leader ?? null,
    isVoter: raft.isVoter,
    electionTimer: isLeader
      ? null
      : { elapsedMs: ticksElapsed * config.raftTickMs, timeoutMs: ticks * config.raftTickMs },
    votes: [...votes].map(([nodeId, isGranted]) => ({ nodeId, isGranted })),
    epochs: runs.slice(-EPOCHS_MAX).map((run) => ({
      term: run.term,
      startOffset: run.from.nextOffset,
    })),
    fault: fault ?? null,
    ...(followers && {
      followers: followers.map((one) => ({ ...one, lastContactMs: one.lastContactMs ?? null })),
    }),
    office: (isLeader && leaderTerms.of(replica.key)) || null,
    messages,
  };
}

/**
 * The maximum number of messages shown for all servers together. A busy group sends thousands per
 * second.
 */
const MESSAGES_MAX = 100;

export async function raftGroup(
  broker: Pick<BrokerApi, 'ask'>,
  { topic, partition }: TopicPartition,
): Promise<RaftGroup> {
  const messages: SeenMessage[] = [];
  const responses = await broker.ask(describeRaftGroup, { topic, partition });
  const servers = responses.map((one): RaftServer => {
    const { nodeId } = one;
    if ('problem' in one) return { nodeId, isReachable: false, reason: one.problem };
    const { messages: sent, ...state } = one.own;
    messages.push(...sent);
    return { nodeId, isReachable: true, ...state };
  });
  const latest = messages.toSorted((a, b) => a.atMs - b.atMs).slice(-MESSAGES_MAX);
  return { topic, partition, servers, messages: latest };
}
