/**
 * Decodes and runs operations that arrive over a socket as cluster.proto messages. Within the
 * broker's process, operations are passed as objects.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { BrokerError } from '../../model/errors.ts';
import { withinListLimit } from '../../model/list-limits.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { BrokerApi } from '../../api/broker-api.ts';
import * as operations from '../admin-operation-registry.ts';
import type { Operation } from './define-admin-operation.ts';
import { decodeChange } from './define-controller-operation.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;
const ALL: readonly Operation[] = Object.values(operations);

interface Requested {
  readonly operation: Operation;
  readonly request: unknown;
}

/** Takes an encoded ClusterRequest and returns an encoded ClusterResponse. */
export async function administer(
  broker: Pick<BrokerApi, 'ask'>,
  bytes: Uint8Array,
): Promise<Uint8Array> {
  const { operation, request } = readOperation(bytes);
  const response = await broker.ask(operation, withinListLimit(request, operation.entriesMax));
  return ClusterResponse.encode(operation.answer.toWire(response)).finish();
}

/**
 * True if `bytes` is a request to schedule records for later delivery. Such requests count against
 * the producer quota. Returns false for a malformed request, which `administer` rejects later.
 */
export function isScheduleRequest(bytes: Uint8Array): boolean {
  try {
    return ClusterRequest.decode(bytes).scheduleRecords != null;
  } catch {
    return false;
  }
}

export function readOperation(bytes: Uint8Array): Requested {
  try {
    const wire = guarded('a request to the cluster', () => ClusterRequest.decode(bytes));
    for (const operation of ALL) {
      const request = operation.request.fromWire(wire);
      if (request !== undefined) return { operation, request };
    }
    if (wire.change == null) {
      throw new MalformedBytes('a cluster request is of an unknown kind');
    }
    const { kind } = decodeChange(wire.change);
    throw new MalformedBytes(`${kind} is not a cluster request`);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new BrokerError('INVALID_REQUEST', `The request is malformed: ${error.message}.`);
  }
}
