import { decodeGroupRequest } from '../../api/group/codec.ts';
import type { GroupRequest } from '../../api/group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import { withinListLimit } from '../../model/list-limits.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { ClientFrame, RequestKind } from '../../protocol/client-frame.ts';
import type { ClientMessage } from '../../protocol/fragmented-client-message.ts';
import type { SessionLimits } from './limits.ts';

/**
 * Throws a BrokerError if the request exceeds the size limit for its kind, or MalformedBytes if it
 * cannot be decoded.
 */
export function decodeRequest(
  kind: RequestKind,
  message: ClientMessage,
  limits: Pick<SessionLimits, 'frameBytesMax' | 'requestBytesMax'>,
): ClientFrame {
  checkSize(message.size, kind === 'produce' ? limits.frameBytesMax : limits.requestBytesMax);
  const frame = message.decode();
  const recordBytes = frame.produce?.records?.length ?? 0;
  checkSize(message.size - recordBytes, limits.requestBytesMax);
  return frame;
}

/** A group or partition that is named several times gets one response. */
export function admitGroupRequest(bytes: Uint8Array): GroupRequest {
  const request = withinListLimit(decodeGroupRequest(bytes));
  if ('groupIds' in request) return { ...request, groupIds: [...new Set(request.groupIds)] };
  if (!('partitions' in request) || request.partitions === undefined) return request;
  const partitions = new Map(request.partitions.map((tp) => [showTopicPartition(tp), tp]));
  return { ...request, partitions: [...partitions.values()] };
}

function checkSize(bytes: number, bytesMax: number): void {
  if (bytes <= bytesMax) return;
  throw new BrokerError(
    'MESSAGE_TOO_LARGE',
    `The request has ${bytes} bytes; the maximum is ${bytesMax}.`,
  );
}
