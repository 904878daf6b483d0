/** DeleteGroups v0-2: deletes empty groups. Any broker can handle it. */
import type { Handler } from '../handler-types.ts';
import { kafkaErrorCode } from '../error-codes.ts';
import { WAIT_FOR_COORDINATOR } from '../group-request-conversion.ts';

export const deleteGroups: Handler<'DeleteGroups'> = async ({ body }, { broker }) => {
  const { groups } = await broker.group(
    { kind: 'delete', groupIds: body.groupsNames },
    WAIT_FOR_COORDINATOR,
  );
  return {
    results: groups.map(({ groupId, error }) => ({ groupId, errorCode: kafkaErrorCode(error) })),
  };
};
