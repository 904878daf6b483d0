/** Collects everything from the cluster that may explain why a group is not consuming. */
import { undoCommandOf } from '../../../metadata/deleted-topics.ts';
import type { GroupExplanation } from '../../../api/views/group-description-types.ts';
import type { JoinedHistory, Leadership } from '../../../api/views/history.ts';
import type { TransactionView } from '../../../api/views/transactions.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { BrokerApi } from '../../../api/broker-api.ts';
import { GROUPS_TOPIC } from '../../../model/topic-partition.ts';
import { listMoves } from '../../admin-operations/list-partition-reassignments.ts';
import { listQuotas } from '../../admin-operations/list-quotas.ts';
import { partitionForKey } from '../../../cluster/coordinator/state-topic.ts';
import { groupHistory } from '../../admin-operations/describe-group-history.ts';
import { partitionHistory } from '../../admin-operations/partition-history.ts';
import { viewTransactions } from '../health/list-open-transactions.ts';
import { explainGroup } from './explain-group.ts';
import { waitsForTransaction } from './explain-blocking-transactions.ts';
import type { GroupFacts } from './group-diagnosis-input.ts';
import { viewGroup, type GroupViewApi, type GroupView } from './group-view.ts';
import { lookUpWaitingKeys, withWaitingKeys } from './waiting-keys.ts';

type ExplanationApi = GroupViewApi & Pick<BrokerApi, 'describeTopics' | 'fetch' | 'transaction'>;

/** Diagnoses why a group is not consuming. Returns undefined if the group does not exist. */
export async function explanationOf(
  broker: ExplanationApi,
  groupId: string,
): Promise<GroupExplanation | undefined> {
  const view = await viewGroup(broker, groupId);
  if (view === undefined) return undefined;
  const { history, ...facts } = await factsOf(broker, view);
  const findings = explainGroup({ ...facts, events: history.events });
  const isWell = findings.every(({ level }) => level !== 'problem');
  return { groupId, state: view.group.state, isWell, findings, notAsked: history.notAsked };
}

async function factsOf(
  broker: ExplanationApi,
  view: GroupView,
): Promise<Omit<GroupFacts, 'events'> & { readonly history: JoinedHistory }> {
  const { groupId } = view.group;
  const topics = [...new Set(view.signs?.members.flatMap((member) => member.topics))];
  const offsetsPartition = await ifAllowed(offsetsPartitionOf(broker, groupId), undefined);
  const [history, moves, quotas, described, coordinators, transactions, keys] = await Promise.all([
    ifAllowed(groupHistory(broker, groupId), NO_HISTORY),
    ifAllowed(broker.ask(listMoves, {}), []),
    ifAllowed(broker.ask(listQuotas, {}), []),
    topics.length === 0 ? [] : ifAllowed(broker.describeTopics(topics), []),
    ifAllowed(coordinatorsOf(broker, offsetsPartition), []),
    transactionsBefore(broker, view),
    lookUpWaitingKeys(broker, withWaitingKeys(view.partitions)),
  ]);
  const unknownTopics = described
    .filter(({ error }) => error?.name === 'UNKNOWN_TOPIC_OR_PARTITION')
    .map(({ name, error }) => ({
      name,
      undo: error?.reason === 'topic-deleted' ? undoCommandOf(error.subject!) : undefined,
    }));
  const lastEventMs = history.events.at(-1)?.atMs ?? 0;
  return {
    view,
    history,
    moves,
    quotas,
    unknownTopics,
    coordinators,
    transactions,
    ...keys,
    offsetsPartition,
    // If the coordinator did not respond, the last event in the group's history is the only source
    // for the cluster's current time.
    nowMs: view.signs?.atMs ?? lastEventMs,
  };
}

async function offsetsPartitionOf(
  broker: ExplanationApi,
  groupId: string,
): Promise<number | undefined> {
  const [described] = await broker.describeTopics([GROUPS_TOPIC]);
  const count = described?.partitions.length ?? 0;
  return count === 0 ? undefined : partitionForKey(groupId, count);
}

/** Finds the brokers that have coordinated the group, the oldest first. */
async function coordinatorsOf(
  broker: ExplanationApi,
  partition: number | undefined,
): Promise<readonly Leadership[]> {
  if (partition === undefined) return [];
  return (await partitionHistory(broker, { topic: GROUPS_TOPIC, partition })).leaderships;
}

/**
 * The maximum number of topics whose transactions are looked up one by one, which is the fallback
 * for a client that lacks permission to describe the cluster.
 */
const TOPICS_MAX = 5;

async function transactionsBefore(
  broker: ExplanationApi,
  { partitions }: GroupView,
): Promise<readonly TransactionView[]> {
  const topics = [...new Set(partitions.filter(waitsForTransaction).map(({ topic }) => topic))];
  if (topics.length === 0) return [];
  const all = await ifAllowed(viewTransactions(broker), undefined);
  if (all !== undefined) return all.transactions;
  const each = await Promise.all(
    topics
      .slice(0, TOPICS_MAX)
      .map((topic) => ifAllowed(viewTransactions(broker, topic), undefined)),
  );
  return each.flatMap((one) => one?.transactions ?? []);
}

const NO_HISTORY: JoinedHistory = { events: [], notAsked: [] };

/**
 * Returns the response, or the fallback value `otherwise` if the broker rejects the request. A
 * client might have permission for the group but not for this request. That client then gets a less
 * detailed diagnosis instead of an error.
 */
async function ifAllowed<T, U>(response: Promise<T>, otherwise: U): Promise<T | U> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof BrokerError) return otherwise;
    throw error;
  }
}
