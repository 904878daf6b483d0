/**
 * ListGroups v0-5: the groups that this broker coordinates. v4 adds a state filter and v5 a type
 * filter.
 */
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const listGroups: Handler<'ListGroups'> = async ({ body }, { broker }) => {
  const { statesFilter, typesFilter } = body;
  try {
    const { groups } = await broker.own.group({
      kind: 'list',
      ...(statesFilter.length === 0 ? {} : { states: statesFilter }),
      ...(typesFilter.length === 0 ? {} : { types: typesFilter }),
    });
    const listed = groups.map(({ groupId, protocolType, state, type = 'classic' }) => ({
      groupId,
      protocolType,
      groupState: state,
      groupType: type,
    }));
    return { errorCode: NO_ERROR, groups: listed };
  } catch (error) {
    return { errorCode: kafkaError(error).errorCode, groups: [] };
  }
};
