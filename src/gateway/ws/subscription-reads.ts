/**
 * Fetches records for one subscription and checks its client's permissions. Clients with different
 * permissions can share a fetch. So the permissions are checked twice: before the subscription
 * joins a fetch, and when the result is delivered.
 */
import type { FetchRequest, FetchResult } from '../../api/broker-api.ts';
import { topicOf, type Access } from '../../broker/access-control/authorizer-types.ts';
import { allowedPart, keepKeys } from '../../broker/access-control/authorize-keys.ts';
import type { KeyPattern } from '../../record/key-filter.ts';
import type { Fetcher, FetchReceiver } from './fan-out.ts';

export class SubscriptionReads implements FetchReceiver {
  private readonly fanOut: Fetcher;
  private readonly access: Access;
  private readonly topic: string;
  /**
   * The key filter that the client asked for. It is applied after the key restrictions in the
   * client's token.
   */
  private readonly keyPatterns: readonly KeyPattern[] | undefined;
  /**
   * Receives the result of the current fetch. A subscription has only one fetch in flight at a
   * time.
   */
  private receiver: FetchReceiver | undefined;

  constructor(fanOut: Fetcher, access: Access, topic: string, keyPrefix: Uint8Array | undefined) {
    this.fanOut = fanOut;
    this.access = access;
    this.topic = topic;
    this.keyPatterns = keyPrefix && [{ bytes: keyPrefix, isExact: false }];
  }

  fetch(request: FetchRequest, receiver: FetchReceiver): void {
    try {
      this.access.check('read', topicOf(request));
    } catch (error) {
      return receiver.failed(error);
    }
    this.receiver = receiver;
    this.fanOut.fetch(request, this);
  }

  fetched(shared: FetchResult): void {
    const { access, topic, keyPatterns } = this;
    let result: FetchResult;
    try {
      result = allowedPart(access, topic, shared);
      if (keyPatterns) result = { ...result, batches: keepKeys(result.batches, keyPatterns) };
    } catch (error) {
      return this.failed(error);
    }
    this.takeReceiver().fetched(result);
  }

  failed(error: unknown): void {
    this.takeReceiver().failed(error);
  }

  /**
   * Returns the receiver and drops the reference to it. The receiver can hold a promise for the
   * fetch result, so keeping the reference would keep that result in memory.
   */
  private takeReceiver(): FetchReceiver {
    const receiver = this.receiver!;
    this.receiver = undefined;
    return receiver;
  }
}
