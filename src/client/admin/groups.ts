import { classicState } from '../../api/group/group-states.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { protocolError } from '../error-mapping.ts';
import { KafkaJSDeleteGroupsError } from '../errors.ts';
import type { DeleteGroupsResult, GroupDescriptions, GroupOverview } from '../types/admin.ts';
import { distinctNames } from './validate-arguments.ts';
import { itemError } from '../../api/group/item-error.ts';

export async function listGroups(cluster: Cluster): Promise<{ groups: GroupOverview[] }> {
  const { groups } = await cluster.request('ListGroups', (broker) =>
    broker.group<'list'>({ kind: 'list' }),
  );
  return { groups: groups.map(({ groupId, protocolType }) => ({ groupId, protocolType })) };
}

/** A group that does not exist is reported with the state 'Dead', not as an error. */
export async function describeGroups(
  cluster: Cluster,
  given: string[],
): Promise<GroupDescriptions> {
  const groupIds = distinctNames('groupId', given);
  const { toBytes } = cluster.options.platform;
  const { groups } = await cluster.request('DescribeGroups', async (broker) => {
    const response = await broker.group<'describe'>({ kind: 'describe', groupIds });
    for (const { groupId, error } of response.groups)
      if (error) throw itemError(error, 'describe', groupId);
    return response;
  });
  return {
    groups: groups.map(({ groupId, state, protocolName, protocolType, members }) => ({
      errorCode: 0,
      groupId,
      state: classicState(state),
      protocol: protocolName,
      protocolType,
      members: members.map(({ memberId, clientId, clientHost, metadata, assignment }) => ({
        memberId,
        clientId,
        clientHost,
        memberMetadata: toBytes(metadata),
        memberAssignment: toBytes(assignment),
      })),
    })),
  };
}

/**
 * Deletes the given groups, and retries after retriable errors. If some groups cannot be deleted,
 * throws an error that lists them.
 */
export async function deleteGroups(
  cluster: Cluster,
  given: string[],
): Promise<DeleteGroupsResult[]> {
  const groupIds = distinctNames('groupId', given);
  const deleted = new Set<string>();
  const rejection = await cluster.request('DeleteGroups', async (broker) => {
    const left = groupIds.filter((groupId) => !deleted.has(groupId));
    if (left.length === 0) return;
    const { groups } = await broker.group<'delete'>({ kind: 'delete', groupIds: left });
    for (const { groupId, error } of groups) if (!error) deleted.add(groupId);
    const failed = groups.flatMap(({ groupId, error: name }) => {
      if (name === undefined) return [];
      const error = protocolError(name, itemError(name, 'delete', groupId).message);
      return [{ groupId, errorCode: error.code, error }];
    });
    if (failed.length === 0) return;
    const sentences = failed.map(({ groupId, error }) => `${groupId}: ${error.message}`).join(' ');
    // As in kafkajs, this error is always `retriable`, so throwing it here means a retry.
    const failure = new KafkaJSDeleteGroupsError(`Error in DeleteGroups: ${sentences}`, failed);
    if (failed.every(({ error }) => error.retriable)) throw failure;
    return failure;
  });
  if (rejection) throw rejection;
  return groupIds.map((groupId) => ({ groupId, errorCode: 0 }));
}
