/** Rejects requests that are invalid regardless of the group's state. */
import { BrokerError } from '../../../model/errors.ts';
import { bytesOf } from './member.ts';
import type { JoinGroupRequest } from '../../../api/group/requests.ts';
import type { GroupSettings } from './coordinator-settings.ts';

/**
 * Kafka does not limit the length of a group id. Flotilla does, because every stored record of a
 * group contains the id.
 */
const GROUP_ID_LENGTH_MAX = 249;

/**
 * Throws if the group id is invalid. An empty id is allowed unless `isNeeded` is set, because old
 * Kafka consumers commit and fetch offsets without a group id.
 */
export function checkGroupId(groupId: string, isNeeded = false): void {
  if (groupId === '' && isNeeded) {
    throw new BrokerError('INVALID_GROUP_ID', 'The group id is empty.');
  }
  if (groupId.length > GROUP_ID_LENGTH_MAX) {
    throw new BrokerError(
      'INVALID_GROUP_ID',
      `The group id has ${groupId.length} characters; the maximum is ${GROUP_ID_LENGTH_MAX}.`,
    );
  }
  if (!groupId.isWellFormed()) {
    throw new BrokerError('INVALID_GROUP_ID', 'The group id is not well-formed text.');
  }
}

const NAME_LENGTH_MAX = 255;
const PROTOCOLS_MAX = 100;

/**
 * Validates a JoinGroup request. The lengths of its fields are limited, because the coordinator
 * stores them in its log, and builds the member id from some of them.
 */
export function checkJoin(request: JoinGroupRequest, settings: GroupSettings): void {
  checkGroupId(request.groupId, true);
  const { sessionTimeoutMs, protocols, groupInstanceId } = request;
  const { memberBytesMax } = settings;
  checkSessionTimeout(sessionTimeoutMs, settings);
  checkName('The client id', request.clientId);
  checkName('The host of the client', request.clientHost);
  checkName('The protocol type', request.protocolType);
  for (const { name } of protocols) checkName('A protocol name', name);
  if (groupInstanceId !== undefined) checkName('The group instance id', groupInstanceId);
  if (groupInstanceId === '') throw invalid('The group instance id is empty; omit it instead.');
  if (protocols.length > PROTOCOLS_MAX) throw invalid('A member names more than 100 protocols.');
  if (bytesOf(protocols) > memberBytesMax) {
    throw invalid(`The metadata of a member has more than ${memberBytesMax} bytes.`);
  }
}

export function checkSessionTimeout(sessionTimeoutMs: number, settings: GroupSettings): void {
  const { sessionTimeoutMinMs, sessionTimeoutMaxMs } = settings;
  if (!(sessionTimeoutMs >= sessionTimeoutMinMs && sessionTimeoutMs <= sessionTimeoutMaxMs)) {
    throw new BrokerError(
      'INVALID_SESSION_TIMEOUT',
      `The session timeout is ${sessionTimeoutMs} ms; this cluster allows ${sessionTimeoutMinMs} to ${sessionTimeoutMaxMs} ms.`,
    );
  }
}

export function checkName(what: string, name: string): void {
  if (name.length > NAME_LENGTH_MAX) {
    throw invalid(`${what} has ${name.length} characters; the maximum is ${NAME_LENGTH_MAX}.`);
  }
  if (!name.isWellFormed()) throw invalid(`${what} is not well-formed text.`);
}

export function invalid(what: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', what);
}
