/**
 * Handles cluster metadata requests on the leader of the metadata partition. It has no side
 * effects: for each request, it returns a response and the records that implement the request. To
 * reject a request, it throws a BrokerError and produces no records.
 *
 * The caller proposes the records, replays them once they are committed, and only then sends the
 * response. Each decision depends on all earlier ones, so the caller submits one request at a time.
 * Before the first request of a term, the caller must replay all records of earlier terms.
 */
import { unreachable } from '../base/invariant.ts';
import { addPartitions } from './add-partitions.ts';
import { allocateProducerIds } from './allocate-producer-ids.ts';
import { alterTopicConfig } from './alter-topic-config.ts';
import { changeEntries } from './change-entries.ts';
import { completeMoves } from './complete-reassignments.ts';
import { createTopic } from './create-topic.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { deleteTopic } from './delete-topic.ts';
import { finalizeUpgrade } from './finalize-upgrade.ts';
import type { MetadataImage } from './metadata-image.ts';
import { movePartitions } from './reassign-partitions.ts';
import { encodeRecord } from './records.ts';
import { registerBroker } from './register-broker.ts';
import type { MetadataRequest, MetadataResponse } from './controller-requests.ts';
import { setBrokerState } from './set-broker-state.ts';

export interface MetadataResult {
  readonly response: MetadataResponse;
  /**
   * The metadata records that implement the request. They are appended as one batch, so that the
   * request is atomic. Empty if the request changes nothing.
   */
  readonly records: readonly Uint8Array[];
}

export class MetadataController {
  private readonly image: MetadataImage;

  constructor(image: MetadataImage) {
    this.image = image;
  }

  handle(request: MetadataRequest, context: MetadataContext): MetadataResult {
    const { response, records } = this.decide(request, context);
    return { response, records: records.map(encodeRecord) };
  }

  private decide(request: MetadataRequest, context: MetadataContext): MetadataDecision {
    switch (request.kind) {
      case 'register-broker':
        return registerBroker(this.image, request, context);
      case 'create-topic':
        return createTopic(this.image, request, context);
      case 'delete-topic':
        return deleteTopic(this.image, request, context);
      case 'add-partitions':
        return addPartitions(this.image, request, context);
      case 'alter-topic-config':
        return alterTopicConfig(this.image, request, context);
      case 'allocate-producer-ids':
        return allocateProducerIds(this.image, request, context);
      case 'finalize-upgrade':
        return finalizeUpgrade(this.image, request, context);
      case 'set-broker-state':
        return setBrokerState(this.image, request);
      case 'move-partitions':
        return movePartitions(this.image, request, context);
      case 'complete-moves':
        return completeMoves(this.image, request);
      case 'change-entries':
        return changeEntries(this.image, request, context);
      default:
        return unreachable(request);
    }
  }
}
