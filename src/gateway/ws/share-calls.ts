/**
 * The requests of one client about share groups. The broker does the work. The door bounds a fetch like any other, and gives each
 * call the signal of the connection, whose end releases all that was acquired over it.
 */
import type { BrokerApi, ShareApi } from '../../broker/api.ts';
import { BrokerError } from '../../model/errors.ts';
import { encodeResponse } from '../../protocol/client-frame.ts';
import { decodeShareRequest, encodeShareResponse } from '../../share/codec.ts';
import { memberKey, type ShareRequest } from '../../share/requests.ts';
import type { Answer } from './operations.ts';

interface ShareSession {
  readonly signal: AbortSignal;
  /** Where the client is, whatever it says. */
  readonly host: string;
  readonly waitMsMax: number;
  /** How many bytes one more fetch may return. Throws if there are too many fetches. */
  readonly fetchShare: (wantedBytes: number) => number;
}

export class ShareCalls {
  private readonly session: ShareSession;
  /** The members that have fetched records and not released since. The broker bounds those of one connection. */
  private readonly holders = new Set<string>();

  constructor(session: ShareSession) {
    this.session = session;
  }

  /** If the connection ended now, its workers' jobs would be done twice. */
  get mayHoldRecords(): boolean {
    return this.holders.size > 0;
  }

  /** Throws MalformedBytes or a BrokerError. */
  admit(bytes: Uint8Array): ShareRequest {
    const { host, waitMsMax, fetchShare } = this.session;
    const request = decodeShareRequest(bytes);
    if (request.kind === 'heartbeat') return { ...request, clientHost: `/${host}` };
    if (request.kind !== 'fetch') return request;
    const bytesMax = fetchShare(request.bytesMax);
    return { ...request, bytesMax, waitMsMax: Math.min(request.waitMsMax, waitMsMax) };
  }

  /** Calls the broker before it returns, so that the requests reach it in order. */
  async answer(
    broker: BrokerApi & Partial<ShareApi>,
    correlationId: number,
    request: ShareRequest,
  ): Promise<Answer> {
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
