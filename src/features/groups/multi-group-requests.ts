/**
 * Handles requests that involve several coordinators: sends one request to each and merges the
 * responses.
 */
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type {
  GroupDescription,
  GroupListing,
  GroupRequest,
  GroupRequestOf,
  GroupResponse,
  GroupResponseOf,
} from '../../api/group/requests.ts';
import { partitionForKey } from '../../cluster/coordinator/state-topic.ts';
import { GROUPS_TOPIC } from '../../model/topic-partition.ts';

export interface Coordinators {
  /** Number of partitions of `__consumer_offsets`. 0 means that the topic does not exist, and so no group does. */
  readonly partitionCount: number;
  ask(partition: number, request: GroupRequest): Promise<GroupResponse>;
}

type MultiGroupRequest = GroupRequestOf<'list' | 'describe' | 'delete'>;

export function isMultiGroupRequest(request: GroupRequest): request is MultiGroupRequest {
  return request.kind === 'list' || request.kind === 'describe' || request.kind === 'delete';
}

export async function fanOut(
  coordinators: Coordinators,
  request: MultiGroupRequest,
): Promise<GroupResponse> {
  if (request.kind === 'list') return listGroups(coordinators, request);
  if (request.kind === 'describe') return describeGroups(coordinators, request);
  return deleteGroups(coordinators, request);
}

/**
 * Fails if one coordinator fails, unless the caller reads `unlisted`. To any other, an incomplete
 * list would suggest that the missing groups are gone.
 */
async function listGroups(
  coordinators: Coordinators,
  request: GroupRequestOf<'list'>,
): Promise<GroupResponseOf<'list'>> {
  const partitions = Array.from({ length: coordinators.partitionCount }, (_, at) => at);
  const listed = await Promise.all(
    partitions.map((partition) => listPartition(coordinators, partition, request)),
  );
  const unlisted = partitions.filter((partition) => listed[partition] === undefined);
  const groups = listed.flatMap((some) => some ?? []);
  return { kind: 'list', groups, ...(unlisted.length > 0 && { unlisted }) };
}

async function listPartition(
  coordinators: Coordinators,
  partition: number,
  request: GroupRequestOf<'list'>,
): Promise<readonly GroupListing[] | undefined> {
  try {
    const response = await coordinators.ask(partition, request);
    return (response as GroupResponseOf<'list'>).groups;
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    if (request.allowsPartial && error.retriable) return undefined;
    throw new BrokerError(
      'COORDINATOR_NOT_AVAILABLE',
      `The groups of ${showTopicPartition({ topic: GROUPS_TOPIC, partition })} cannot be listed now: ${error.message}`,
    );
  }
}

/**
 * An unreachable coordinator does not fail the whole request. Its groups are returned with an
 * error, and the other groups are described normally.
 */
async function describeGroups(
  coordinators: Coordinators,
  { groupIds }: GroupRequestOf<'describe'>,
): Promise<GroupResponseOf<'describe'>> {
  const found = new Map<string, GroupDescription>();
  const ask = (ids: readonly string[]): GroupRequest => ({ kind: 'describe', groupIds: ids });
  for (const { requestedIds, response } of await sendToEach(coordinators, groupIds, ask)) {
    if (response instanceof BrokerError)
      for (const id of requestedIds) found.set(id, deadGroup(id, response));
    else {
      const { groups } = response as GroupResponseOf<'describe'>;
      for (const group of groups) found.set(group.groupId, group);
    }
  }
  return { kind: 'describe', groups: groupIds.map((id) => found.get(id) ?? deadGroup(id)) };
}

async function deleteGroups(
  coordinators: Coordinators,
  { groupIds }: GroupRequestOf<'delete'>,
): Promise<GroupResponseOf<'delete'>> {
  const outcomes = new Map<string, { readonly groupId: string; readonly error?: ErrorName }>();
  const ask = (ids: readonly string[]): GroupRequest => ({ kind: 'delete', groupIds: ids });
  for (const { requestedIds, response } of await sendToEach(coordinators, groupIds, ask)) {
    const groups =
      response instanceof BrokerError
        ? requestedIds.map((groupId) => ({ groupId, error: response.errorName }))
        : (response as GroupResponseOf<'delete'>).groups;
    for (const group of groups) outcomes.set(group.groupId, group);
  }
  const missing = (groupId: string) => ({ groupId, error: 'GROUP_ID_NOT_FOUND' as const });
  return { kind: 'delete', groups: groupIds.map((id) => outcomes.get(id) ?? missing(id)) };
}

interface CoordinatorResult {
  readonly requestedIds: readonly string[];
  readonly response: GroupResponse | BrokerError;
}

async function sendToEach(
  coordinators: Coordinators,
  groupIds: readonly string[],
  requestFor: (groupIds: readonly string[]) => GroupRequest,
): Promise<readonly CoordinatorResult[]> {
  if (coordinators.partitionCount === 0) return [];
  const byPartition = new Map<number, string[]>();
  for (const id of new Set(groupIds)) {
    const partition = partitionForKey(id, coordinators.partitionCount);
    const ids = byPartition.get(partition) ?? [];
    ids.push(id);
    byPartition.set(partition, ids);
  }
  const results = Array.from(
    byPartition,
    async ([partition, requestedIds]): Promise<CoordinatorResult> => {
      try {
        return {
          requestedIds,
          response: await coordinators.ask(partition, requestFor(requestedIds)),
        };
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error;
        return { requestedIds, response: error };
      }
    },
  );
  return Promise.all(results);
}

/** The description of a group that does not exist, or whose coordinator cannot be reached. */
export function deadGroup(groupId: string, error?: BrokerError): GroupDescription {
  return {
    groupId,
    ...(error === undefined ? {} : { error: error.errorName }),
    state: 'Dead',
    generationId: 0,
    protocolType: '',
    protocolName: '',
    members: [],
  };
}
