/** The operations of `flotilla archive reset`. */
import {
  jsonEntry,
  OWNERSHIP,
  ownershipOf,
} from '../../metadata/archive-owner-and-restore-status.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { partitionRequest } from '../../api/wire/broker-api-request-codec.ts';
import type { BrokerQuery } from './operation-context.ts';
import { changeEntries } from './write-users-quotas-and-group-configs.ts';
import { operation } from './define-admin-operation.ts';
import { DONE, emptyIn, requestIn } from './request-response-protobuf-codecs.ts';

const resetOnLeader: BrokerQuery<TopicPartition, true> = {
  waitMsMax: 20_000,
  asked: {
    toWire: (tp) => ({ resetArchive: partitionRequest.toWire(tp) }),
    fromWire: ({ resetArchive: wire }) =>
      wire == null ? undefined : partitionRequest.fromWire(wire),
  },
  own: {
    toWire: () => ({ done: {} }),
    fromWire: ({ done }) => (done == null ? undefined : true),
  },
  answer: async (broker, tp) => {
    const archive = broker.archive();
    const replica = broker.replicaOf(tp);
    if (archive === undefined) throw noArchive();
    if (broker.settings.archive(replica.options.id.topicId) === undefined) {
      throw new BrokerError('INVALID_REQUEST', `The topic ${tp.topic} is not archived.`);
    }
    await archive.reset(replica);
    return true;
  },
};

/** Discards the archive of a partition. Its leader then uploads the local log again. */
export const resetArchive = operation({
  name: 'reset-archive',
  needs: 'alter',
  request: requestIn('resetArchive', partitionRequest.fromWire, partitionRequest.toWire),
  answer: DONE,
  changesIn: (tp) => [
    ['cluster-changed', { operation: 'reset-archive', partition: showTopicPartition(tp) }],
  ],
  question: resetOnLeader,
  execute: async (broker, tp) => {
    await broker.queryLeader(tp, resetOnLeader, tp);
  },
});

/**
 * Makes the controller write the cluster's ownership token to the bucket at `remote.storage.url`
 * again. The token marks the bucket as belonging to this cluster. Nothing is deleted.
 */
export const resetBucket = operation({
  name: 'reset-bucket',
  needs: 'alter',
  request: emptyIn('resetBucket'),
  answer: DONE,
  changesIn: () => [['cluster-changed', { operation: 'reset-bucket' }]],
  execute: async (broker) => {
    await broker.caughtUp();
    await changeEntries(broker, (image) => {
      const ownership = ownershipOf(image);
      if (ownership === undefined) throw noArchive();
      return { set: [jsonEntry(OWNERSHIP, { ...ownership, isStored: false })], removed: [] };
    });
  },
});

function noArchive(): BrokerError {
  return new BrokerError('INVALID_REQUEST', 'There is no archive; set remote.storage.url first.');
}
