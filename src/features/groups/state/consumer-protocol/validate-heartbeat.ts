/** Rejects heartbeats that are invalid regardless of the group's state. */
import { BrokerError } from '../../../../model/errors.ts';
import type { ConsumerHeartbeatRequest } from '../../../../api/group/requests.ts';
import type { GroupSettings } from '../coordinator-settings.ts';
import { checkName, checkSessionTimeout, invalid } from '../validate-requests.ts';
import { ASSIGNORS } from './assignors.ts';
import { STATIC_LEAVE_EPOCH, JOIN_EPOCH } from './consumer-group-state.ts';

/**
 * True if the heartbeat carries the member's full state. A client sends all of these fields after
 * any error, because it cannot know what the coordinator has received.
 */
export function isFull({
  rebalanceTimeoutMs,
  topics,
  regex,
  owned,
}: ConsumerHeartbeatRequest): boolean {
  return rebalanceTimeoutMs !== undefined && (topics ?? regex) !== undefined && owned !== undefined;
}

export function checkHeartbeat(request: ConsumerHeartbeatRequest, settings: GroupSettings): void {
  const { memberId, memberEpoch, groupInstanceId, assignor, rebalanceTimeoutMs = 1 } = request;
  checkName('The member id', memberId);
  checkName('The client id', request.clientId);
  checkName('The host of the client', request.clientHost);
  checkName('The rack id', request.rackId ?? '');
  checkName('The group instance id', groupInstanceId ?? '');
  for (const topic of request.topics ?? []) checkName('A topic name', topic);
  if (groupInstanceId === '') throw invalid('The group instance id is empty; omit it instead.');
  if (memberEpoch < STATIC_LEAVE_EPOCH)
    throw invalid(`${memberEpoch} is not a valid member epoch.`);
  if (memberEpoch === STATIC_LEAVE_EPOCH && groupInstanceId === undefined) {
    throw invalid('Only a member with a group instance id can leave with epoch -2.');
  }
  if (memberEpoch !== JOIN_EPOCH && memberId === '') throw invalid('The member id is empty.');
  if (rebalanceTimeoutMs < 0) throw invalid('The rebalance timeout is negative.');
  if (memberEpoch === JOIN_EPOCH) checkJoin(request);
  if (request.sessionTimeoutMs !== undefined)
    checkSessionTimeout(request.sessionTimeoutMs, settings);
  if (assignor !== undefined && !ASSIGNORS.has(assignor)) {
    throw new BrokerError(
      'UNSUPPORTED_ASSIGNOR',
      `The broker has no assignor ${JSON.stringify(assignor.slice(0, 100))}; use ${[...ASSIGNORS.keys()].join(' or ')}.`,
    );
  }
}

function checkJoin({ rebalanceTimeoutMs, topics, regex, owned }: ConsumerHeartbeatRequest): void {
  if (rebalanceTimeoutMs === undefined) throw invalid('A join needs a rebalance timeout.');
  if ((topics ?? regex) === undefined) throw invalid('A join needs topics or a regex.');
  if (owned === undefined) {
    throw invalid('A join needs the list of owned partitions to be present and empty.');
  }
  if (owned.some(({ partitions }) => partitions.length > 0))
    throw invalid('A member that joins must own no partitions.');
}
