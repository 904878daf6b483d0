/**
 * The response of /v1/groups/<id>: a consumer group's members and the lag of each partition. If an
 * assigned partition has no committed offset, `offset` is null and all of its records count as lag.
 * In a share group, `offset` is the offset of the first unfinished record.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { explanationOf } from '../../broker/diagnostics/groups/collect-diagnosis-input.ts';
import {
  viewGroup,
  type GroupView,
  type PartitionView,
} from '../../broker/diagnostics/groups/group-view.ts';
import { progressOf } from '../../api/views/group-rebalance-progress.ts';
import { BrokerError } from '../../model/errors.ts';

export async function showGroup(broker: BrokerApi, groupId: string) {
  const view = found(await viewGroup(broker, groupId));
  const { group, signs, partitions, rules } = view;
  const lags = partitions.flatMap(({ lag }) => lag ?? []);
  const { type = 'classic', state, generationId, protocolType, protocolName } = group;
  return {
    groupId,
    type,
    state,
    generationId,
    protocolType,
    protocolName,
    ...(type === 'consumer' && { assignmentEpoch: group.assignmentEpoch }),
    ...(type === 'share' && { rules }),
    members: membersOf(view),
    lag:
      lags.length > 0 && lags.length === partitions.length
        ? lags.reduce((sum, lag) => sum + lag, 0)
        : null,
    partitions: partitions.map(showPartition),
    atMs: signs?.atMs,
  };
}

export async function explain(broker: BrokerApi, groupId: string) {
  return found(await explanationOf(broker, groupId));
}

function found<T>(value: T | undefined): T {
  if (value !== undefined) return value;
  throw new BrokerError(
    'GROUP_ID_NOT_FOUND',
    'There is no group with this id; /v1/groups lists the groups.',
  );
}

/**
 * Describes the group's members. For a classic group, subscriptions and assignments are left out,
 * because they are opaque bytes whose format the clients choose.
 */
function membersOf({ group, signs }: GroupView) {
  const signsOf = new Map(signs?.members.map((member) => [member.memberId, member]));
  return group.members.map(({ memberId, groupInstanceId, clientId, clientHost, details }) => {
    const member = { memberId, groupInstanceId: groupInstanceId ?? null, clientId, clientHost };
    const { joinedAtMs, heardAtMs, sessionTimeoutMs } = signsOf.get(memberId) ?? {};
    const more = details && { ...details, progress: progressOf(details, group.assignmentEpoch) };
    return { ...member, joinedAtMs, heardAtMs, sessionTimeoutMs, ...more };
  });
}

function showPartition(one: PartitionView) {
  const { topic, partition, offset, leaderEpoch, metadata, start, end, lag } = one;
  const { trend, unreadSinceMs, committedAtMs, memberId, samples, heldAt, waiting } = one;
  return {
    topic,
    partition,
    offset,
    metadata,
    ...(leaderEpoch === undefined ? {} : { leaderEpoch }),
    highWatermark: end,
    lag,
    trend,
    unreadSinceMs,
    committedAtMs,
    memberId,
    ...(heldAt === undefined ? {} : { heldAt }),
    ...(waiting && {
      waitingKeys: {
        keys: waiting.keys,
        sinceMs: waiting.sinceMs,
        offsetsBehind: waiting.offsetsBehind,
      },
    }),
    logStartOffset: start,
    ...one.delivery,
    lags: samples.map((sample) => [sample.atMs, sample.lag]),
  };
}
