/**
 * Sends share group requests over one connection. They are encoded and decoded here rather than in
 * the connection class, so that applications without share groups do not have to bundle the codec.
 */
import { BrokerError } from '../../model/errors.ts';
import { decodeShareResponse, encodeShareRequest } from '../../api/share/codec.ts';
import type {
  ShareRequest,
  ShareRequestKind,
  ShareRequestOf,
  ShareResponseOf,
} from '../../api/share/requests.ts';

interface ShareConnection {
  readonly hello?: { readonly features: readonly string[] };
  shareBytes(request: Uint8Array, waitMs: number): Promise<Uint8Array>;
}

export async function askShare<Kind extends ShareRequestKind>(
  connection: ShareConnection,
  request: ShareRequestOf<Kind>,
): Promise<ShareResponseOf<Kind>> {
  const requested: ShareRequest = request;
  const isUnsupported = connection.hello?.features.includes('share-redelivery') === false;
  if (requested.kind === 'redeliver' && isUnsupported) {
    throw new BrokerError(
      'UNSUPPORTED_VERSION',
      'This broker does not support share redelivery; upgrade it.',
    );
  }
  const waitMs = requested.kind === 'fetch' ? requested.waitMsMax : 0;
  const response = decodeShareResponse(
    await connection.shareBytes(encodeShareRequest(requested), waitMs),
  );
  if (response.kind === requested.kind) return response as ShareResponseOf<Kind>;
  throw new BrokerError(
    'UNKNOWN_SERVER_ERROR',
    `Expected a ${requested.kind} response, not ${response.kind}.`,
  );
}

export type AskShare = typeof askShare;
