import type { ErrorName } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import { encodeGenerationKey, encodeOffsetKey, type GroupRecord } from './records.ts';
import type { DeleteGroupsRequest } from '../../../api/group/requests.ts';
import { recordBytes, type CoordinatorStep } from './coordinator-step.ts';

/**
 * Handles DeleteGroups: deletes groups that have no members, along with their committed offsets.
 */
export function deleteGroups(
  step: CoordinatorStep,
  request: DeleteGroupsRequest,
  token: number,
): void {
  const groups = request.groupIds.map((groupId) => {
    const error = deleteGroup(step, groupId);
    return error === undefined ? { groupId } : { groupId, error };
  });
  step.answer(token, { kind: 'delete', groups });
}

function deleteGroup(step: CoordinatorStep, groupId: string): ErrorName | undefined {
  if (step.state.ahead.shares.has(groupId)) return step.state.shares.delete(step, groupId);
  const group = step.group(groupId);
  if (group === undefined) return 'GROUP_ID_NOT_FOUND';
  if (!group.isEmpty) return 'NON_EMPTY_GROUP';
  const tombstones = tombstonesOf(step, group);
  // All tombstones must fit in one batch, so that the deletion is atomic. If a group is too large
  // for that, some of its offsets must be deleted first.
  const bytes = tombstones.reduce((sum, record) => sum + recordBytes(record), 0);
  if (bytes > step.bytesLeft) return 'POLICY_VIOLATION';
  removeGroup(step, group);
  return undefined;
}

function tombstonesOf(step: CoordinatorStep, group: Group): readonly GroupRecord[] {
  const { ahead } = step.state;
  const tombstones = ahead.keysOf(group.id).map((committed): GroupRecord => {
    return { key: encodeOffsetKey(committed), value: null };
  });
  if (ahead.generation(group.id) !== undefined) {
    tombstones.push({ key: encodeGenerationKey(group.id), value: null });
  }
  return [...tombstones, ...ahead.consumers.tombstonesOf(group.id)];
}

/**
 * Deletes a group and writes tombstones for its records. The caller must first check that the group
 * has no members and that the tombstones fit in the current batch.
 */
export function removeGroup(step: CoordinatorStep, group: Group): void {
  for (const tombstone of tombstonesOf(step, group)) step.write(tombstone);
  step.state.groups.delete(group.id);
  step.note({ kind: 'group-removed', groupId: group.id });
}
