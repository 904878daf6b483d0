/**
 * Passes one client's share group requests to the broker. The gateway limits a share fetch like any
 * other fetch, and passes the connection's abort signal with each call, so that closing the
 * connection releases all records acquired over it.
 */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import { withinListLimit } from '../../model/list-limits.ts';
import { encodeResponse } from '../../protocol/client-frame.ts';
import { decodeShareRequest, encodeShareResponse } from '../../api/share/codec.ts';
import { memberKey, type ShareRequest } from '../../api/share/requests.ts';
import type { ResponseChunks } from './execute-request.ts';

interface ShareSession {
  readonly signal: AbortSignal;
  /** The client's actual address, regardless of what its request claims. */
  readonly host: string;
  readonly waitMsMax: number;
  /** Returns how many bytes a new fetch may return. Throws if too many fetches are in flight. */
  readonly fetchShare: (wantedBytes: number) => number;
}

export class ShareCalls {
  private readonly session: ShareSession;
  /**
   * The share group members that have acquired records over this connection and have not released
   * them since. This set is bounded, because the broker limits the number of such members per
   * connection.
   */
  private readonly holders = new Set<string>();

  constructor(session: ShareSession) {
    this.session = session;
  }

  /**
   * True if a share group member might still hold records that it acquired over this connection.
   * Closing the connection could then cause those records to be processed twice.
   */
  get mayHoldRecords(): boolean {
    return this.holders.size > 0;
  }

  /**
   * Decodes a request and applies this connection's client address and fetch limits to it. Throws
   * MalformedBytes or a BrokerError.
   */
  admit(bytes: Uint8Array): ShareRequest {
    const { host, waitMsMax, fetchShare } = this.session;
    const request = withinListLimit(decodeShareRequest(bytes));
    if (request.kind === 'heartbeat') return { ...request, clientHost: `/${host}` };
    if (request.kind !== 'fetch') return request;
    const bytesMax = fetchShare(request.bytesMax);
    return { ...request, bytesMax, waitMsMax: Math.min(request.waitMsMax, waitMsMax) };
  }

  /**
   * Passes the request to the broker before the first `await`, so that requests reach the broker in
   * order.
   */
  async answer(
    broker: BrokerApi & Partial<ShareApi>,
    correlationId: number,
    request: ShareRequest,
  ): Promise<ResponseChunks> {
    if (broker.share === undefined) throw new BrokerError('UNSUPPORTED_VERSION');
    const response = await broker.share(request, { signal: this.session.signal });
    if (request.kind === 'release') this.holders.delete(memberKey(request));
    if (request.kind === 'fetch' && response.kind === 'fetch') {
      const hasRecords = response.partitions.some(({ acquired }) => acquired.length > 0);
      if (hasRecords) this.holders.add(memberKey(request));
    }
    return encodeResponse(correlationId, { share: encodeShareResponse(response) });
  }
}
