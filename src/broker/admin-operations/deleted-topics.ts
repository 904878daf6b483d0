/** What the undo of a topic's deletion needs from the cluster. */
import { readJson } from '../../cluster/broker-query.ts';
import {
  deletedTopicOf,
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

/**
 * Deletes an archived topic unless it has ever had a record, or has a scheduled one. Returns whether
 * it was deleted. Closing the topic first makes the answer hold until the deletion.
 */
export const deleteEmptyTopic = operation({
  name: 'delete-empty-topic',
  needs: 'delete',
  subjectOf: topicOf,
  request: requestIn(
    'deleteEmptyTopic',
    ({ topic }) => ({ topic: topic ?? '' }),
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
    return topic !== undefined && new TopicDeletion(broker, topic).run({ onlyIfEmpty: true });
  },
});
