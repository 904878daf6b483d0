/** What the undo of a topic's deletion needs from the cluster. */
import { readJson } from '../../cluster/broker-query.ts';
import {
  deletedTopicOf,
  RESTORED,
  restoreSourceOf,
  type DeletedTopic,
} from '../../metadata/archive-entries.ts';
import { restorableTopicOf } from '../../metadata/deleted-topics.ts';
import { targetOf } from '../access-control/acl/authorization-error.ts';
import { topicOf } from '../access-control/authorizer-types.ts';
import { requestIn, responseIn } from './codecs.ts';
import { operation } from './define-admin-operation.ts';
import { lastUploadQuery } from './last-upload-query.ts';
import { rejectProtected } from './reject-protected.ts';
import { findArchivedTopic, TopicDeletion } from './topic-deletion.ts';

export interface DeletionDescription extends DeletedTopic {
  readonly topicId: string;
}

/**
 * Finds a deleted topic that the archive still keeps, by its ID or its name. A name counts only
 * while no topic has it, other than an unfinished restore of the deleted one.
 */
export const describeDeletedTopic = operation({
  name: 'describe-deleted-topic',
  needs: 'describe',
  request: requestIn(
    'describeDeletedTopic',
    ({ topic }) => ({ topic: topic ?? '' }),
    (request) => request,
  ),
  answer: responseIn(
    'deletedTopic',
    (text) => readJson<DeletionDescription>(text) ?? null,
    (deleted) => JSON.stringify(deleted),
  ),
  execute: async (broker, { topic }) => {
    await broker.caughtUp();
    const image = broker.image();
    const { topicId = topic } = restorableTopicOf(image, topic) ?? {};
    const deleted = deletedTopicOf(image, topicId);
    const holder = image.topic(topic);
    const { clusterId } = await broker.broker().describeCluster();
    if (holder !== undefined && restoreSourceOf(image, holder, clusterId) !== topicId) return null;
    return deleted === undefined ? null : { ...deleted, topicId };
  },
});

interface DeleteForUndoRequest {
  readonly topic: string;
  readonly topicId: string;
  /** The deleted topic to which the undo appends the records. Without it, there must be none. */
  readonly appendsTo?: string;
}

/**
 * Deletes the topic that has taken the name of a deleted one, unless that would lose a record or a
 * scheduled record. Returns whether it was deleted.
 */
export const deleteForUndo = operation({
  name: 'delete-for-undo',
  needs: 'delete',
  subjectOf: topicOf,
  request: requestIn(
    'deleteForUndo',
    ({ topic, topicId, appendsTo }): DeleteForUndoRequest => ({
      topic: topic ?? '',
      topicId: topicId ?? '',
      ...(appendsTo ? { appendsTo } : {}),
    }),
    (request) => request,
  ),
  answer: responseIn(
    'wasDeleted',
    (wasDeleted) => wasDeleted,
    (wasDeleted) => wasDeleted,
  ),
  changesIn: ({ topic: name }, wasDeleted) =>
    wasDeleted
      ? [['topic-changed', { operation: 'delete', resource: targetOf({ kind: 'topic', name }) }]]
      : [],
  question: lastUploadQuery,
  execute: async (broker, request) => {
    await rejectProtected(broker, request.topic, 'delete');
    const topic = await findArchivedTopic(broker, request.topic);
    if (topic?.topicId !== request.topicId) return false;
    const image = broker.image();
    // A restored topic may have the same records.
    const mayAppend = !image.entries(RESTORED).has(topic.name);
    const appendsTo = mayAppend ? request.appendsTo : undefined;
    // Its records would go to a topic on which the user has shown no permission.
    if (appendsTo !== undefined && deletedTopicOf(image, appendsTo)?.upload?.name !== topic.name)
      return false;
    return new TopicDeletion(broker, topic).run({ appendsTo });
  },
});
