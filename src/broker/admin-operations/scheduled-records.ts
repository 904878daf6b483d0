/** Schedules, cancels and lists records that the brokers append to a topic later (../../features/scheduling/). */
import { topicOf, type Access } from '../access-control/authorizer-types.ts';
import {
  cancelFromWire,
  cancelToWire,
  listFromWire,
  listRequestFromWire,
  listRequestToWire,
  listToWire,
  scheduleFromWire,
  scheduleToWire,
} from '../../features/scheduling/schedule-request-codec.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, DONE, requestIn } from './codecs.ts';

/** Records are data, which the size of a request limits first. */
const RECORDS_AND_HEADERS_MAX = 250_000;

/**
 * Scheduling or canceling a record is a data operation, like a produce request, so it does not
 * appear in the audit log.
 */
export const scheduleRecords = operation({
  name: 'schedule-records',
  needs: 'write',
  subjectOf: topicOf,
  request: requestIn('scheduleRecords', scheduleFromWire, scheduleToWire),
  answer: DONE,
  entriesMax: RECORDS_AND_HEADERS_MAX,
  restrict: (request, access) => withAllowedKeys(request, access, 'write'),
  execute: (broker, request) => broker.scheduling.schedule(request),
});

/**
 * Responds with the ids of the scheduled records that were still pending and have been canceled.
 */
export const cancelScheduled = operation({
  name: 'cancel-scheduled',
  needs: 'write',
  subjectOf: topicOf,
  request: requestIn('cancelScheduled', cancelFromWire, cancelToWire),
  answer: responseIn(
    'cancelledIds',
    ({ ids }): readonly string[] => ids ?? [],
    (ids) => ({ ids: [...ids] }),
  ),
  restrict: (request, access) => withAllowedKeys(request, access, 'write'),
  execute: (broker, request) => broker.scheduling.cancel(request),
});

export const listScheduled = operation({
  name: 'list-scheduled',
  needs: 'read',
  subjectOf: topicOf,
  request: requestIn('listScheduled', listRequestFromWire, listRequestToWire),
  answer: responseIn('pendingRecords', listFromWire, listToWire),
  restrict: (request, access) => withAllowedKeys(request, access, 'read'),
  execute: (broker, request) => broker.scheduling.list(request),
});

function withAllowedKeys<Request extends { readonly topic: string }>(
  request: Request,
  access: Access,
  right: 'read' | 'write',
): Request {
  return { ...request, allowedKeys: access.allowedKeys(right, request.topic) };
}
