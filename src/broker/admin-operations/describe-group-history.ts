/** The history of a consumer group. The events come from the brokers that have coordinated it. */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { GroupHistory } from '../../api/views/history.ts';
import { queryAll, HISTORIES, joined, ownEvents, timeToWire } from './histories.ts';
import { operation } from './define-admin-operation.ts';
import { requestIn } from './codecs.ts';

interface GroupHistoryRequest {
  readonly groupId: string;
  /**
   * If set, the events just before and after this time are returned. Otherwise the latest events
   * are returned.
   */
  readonly atMs: number | undefined;
}

export const describeGroupHistory = operation({
  name: 'group-history',
  needs: 'describe',
  subjectOf: ({ groupId: name }) => ({ kind: 'group', name }),
  request: requestIn(
    'groupHistory',
    ({ groupId, atMs }): GroupHistoryRequest => ({
      groupId: groupId ?? '',
      atMs: atMs ?? undefined,
    }),
    ({ groupId, atMs }) => ({ groupId, atMs: timeToWire(atMs) }),
  ),
  answer: HISTORIES,
  question: ownEvents,
  execute: queryAll,
});

export async function groupHistory(
  broker: Pick<BrokerApi, 'ask'>,
  groupId: string,
  atMs?: number,
): Promise<GroupHistory> {
  return { groupId, ...joined(await broker.ask(describeGroupHistory, { groupId, atMs })) };
}
