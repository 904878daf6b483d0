/** Handles one request on the transaction coordinator's broker. */
import { isManagedByStreams } from '../../metadata/durable-stream-topics.ts';
import { unreachable } from '../../base/invariant.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BrokerError } from '../../model/errors.ts';
import {
  GROUPS_TOPIC,
  isOwnTopic,
  showTopicPartition,
  type PartitionId,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import {
  add,
  end,
  init,
  PARTITIONS_MAX,
  terminate,
  verify,
} from './state/coordinator-state-transitions.ts';
import type {
  AddRequest,
  ListRequest,
  RefusedPartition,
  TransactionListing,
  TransactionPartition,
  TransactionRequest,
  TransactionResponse,
} from '../../api/transaction/requests.ts';
import { checkTimeout } from './state/validate-requests.ts';
import type { CoordinatorLeadership } from '../../cluster/coordinator/coordinator-leadership.ts';
import { asCoordinatorError } from '../../cluster/coordinator/errors.ts';
import type { ActiveTransactionCoordinator } from './active-transaction-coordinator.ts';

export type CoordinatorRequest = Exclude<TransactionRequest, { kind: 'mark' | 'abort-hanging' }>;

export interface HandlerModules {
  readonly clock: Clock;
  /** The `transaction.max.timeout.ms` setting. */
  readonly timeoutMsMax: number;
  readonly metadata: { readonly image: MetadataImage };
  /** Resolves when this broker's metadata has everything that was committed before the call. */
  readonly metadataCaughtUp: () => Promise<void>;
  /** The group's partition of `__consumer_offsets`. */
  readonly partitionOfGroup: (groupId: string) => Promise<PartitionId>;
}

/**
 * The maximum time that an EndTxn response waits for the transaction markers to be written. Waiting
 * lets the client read the records that it has just committed. If the markers take longer, for
 * example because a partition has no leader, the response is sent anyway. That is safe because the
 * transaction's outcome is already decided.
 */
const MARKERS_MS_MAX = 1000;

export async function handleRequest(
  leadership: CoordinatorLeadership<ActiveTransactionCoordinator>,
  request: CoordinatorRequest,
  modules: HandlerModules,
): Promise<TransactionResponse> {
  const activeCoordinator = leadership.requireActive();
  if (request.kind === 'list') {
    const all = (await leadership.confirmActive()).list();
    return { kind: 'list', transactions: matching(all, request) };
  }
  const { transactionalId: id } = request;
  const waitForMarkers = () =>
    activeCoordinator.waitForMarkers(id, modules.clock.monotonic() + MARKERS_MS_MAX);
  switch (request.kind) {
    case 'init':
      checkTimeout(request.timeoutMs, modules.timeoutMsMax);
      return {
        kind: 'init',
        ...(await activeCoordinator.decide(id, (state, at) => init(state, request, at))),
      };
    case 'add':
      return addPartitions(activeCoordinator, request, modules);
    case 'admit': {
      const { partition, addsPartition } = request;
      const transactionNumber = await activeCoordinator.decide(
        id,
        (state, at) =>
          addsPartition ? add(state, request, [partition], at) : verify(state, request, partition),
        // Do not confirm that this broker is still the coordinator, because a stale response is
        // harmless. The response names a transaction number. If that transaction has already ended
        // on the partition, the partition leader ignores the response.
        { skipConfirmation: true },
      );
      return { kind: 'admit', transactionNumber };
    }
    case 'end': {
      const next = await activeCoordinator.decide(id, (state, at) => end(state, request, at), {
        isCommit: request.outcome === 'commit',
      });
      await waitForMarkers();
      return { kind: 'end', ...next };
    }
    case 'terminate': {
      const wasOpen = await activeCoordinator.decide(id, (state, context) =>
        terminate(state, context, request),
      );
      await waitForMarkers();
      return { kind: 'terminate', wasOpen };
    }
    case 'describe': {
      const description = (await leadership.confirmActive()).describe(id);
      if (description === undefined) throw new BrokerError('TRANSACTIONAL_ID_NOT_FOUND');
      return { kind: 'describe', ...description };
    }
    default:
      return unreachable(request);
  }
}

function matching(all: TransactionListing[], request: ListRequest): TransactionListing[] {
  const [phases, producerIds] = [new Set(request.phases), new Set(request.producerIds)];
  return all
    .filter(({ phase }) => phases.size === 0 || phases.has(phase))
    .filter(({ producerId }) => producerIds.size === 0 || producerIds.has(producerId));
}

async function addPartitions(
  activeCoordinator: ActiveTransactionCoordinator,
  request: AddRequest,
  modules: HandlerModules,
): Promise<TransactionResponse> {
  const { transactionalId, partitions, groupId } = request;
  if (partitions.length > PARTITIONS_MAX) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      `A transaction can have at most ${PARTITIONS_MAX} partitions.`,
    );
  }
  const isUnknown = (tp: TopicPartition): boolean =>
    modules.metadata.image.replicas(tp) === undefined;
  // Catch up with the metadata before rejecting an unknown partition, because the client may have
  // learned about it from a broker with newer metadata.
  if (partitions.some(isUnknown)) {
    await modules.metadataCaughtUp().catch((error: unknown) => {
      throw asCoordinatorError(error);
    });
  }
  const refused = partitions.flatMap(({ topic, partition }): RefusedPartition[] => {
    if (isOwnTopic(topic) || isManagedByStreams(modules.metadata.image.topic(topic))) {
      return [{ topic, partition, error: 'TOPIC_AUTHORIZATION_FAILED' }];
    }
    return isUnknown({ topic, partition })
      ? [{ topic, partition, error: 'UNKNOWN_TOPIC_OR_PARTITION' }]
      : [];
  });
  if (refused.length > 0) return { kind: 'add', refused };
  const wanted = new Map<string, TransactionPartition>();
  for (const { topic, partition } of partitions) {
    const { topicId } = modules.metadata.image.topic(topic)!;
    wanted.set(showTopicPartition({ topic, partition }), { topic, partition, topicId });
  }
  if (groupId !== undefined) {
    wanted.set(GROUPS_TOPIC, { ...(await modules.partitionOfGroup(groupId)), topic: GROUPS_TOPIC });
  }
  const transactionNumber = await activeCoordinator.decide(transactionalId, (state, at) =>
    add(state, request, [...wanted.values()], at),
  );
  return { kind: 'add', refused, transactionNumber };
}
