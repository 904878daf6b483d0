/**
 * Encodes the requests and responses of requests.ts as messages of transaction.proto, for the
 * WebSocket and for traffic between brokers.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { unreachable } from '../../base/invariant.ts';
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { ERRORS, type ErrorName } from '../../model/errors.ts';
import { uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/transaction.js';
import type { Maybe } from '../wire/protobuf-field-conversions.ts';
import {
  TRANSACTION_PHASES,
  type TransactionalProducer,
  type TransactionListing,
  type TransactionPartition,
  type TransactionPhase,
  type TransactionRequest,
  type TransactionResponse,
} from './requests.ts';
import { plainBytes } from '../../base/bytes.ts';

const messages = flotilla.transaction.v1;
type WireRequest = flotilla.transaction.v1.TransactionRequest.$Properties;
type WireResponse = flotilla.transaction.v1.TransactionResponse.$Properties;
type WireIdentity = flotilla.transaction.v1.Identity.$Properties;
type WirePartition = flotilla.transaction.v1.Partition.$Properties;
type WireListing = flotilla.transaction.v1.Listing.$Properties;

const EPOCH_MAX = 0x7fff;

export function encodeTransactionRequest(request: TransactionRequest): Uint8Array {
  return plainBytes(messages.TransactionRequest.encode(requestToWire(request)).finish());
}

/** Throws MalformedBytes. */
export function decodeTransactionRequest(bytes: Uint8Array): TransactionRequest {
  return guarded('a transaction request', () =>
    requestFromWire(messages.TransactionRequest.decode(bytes)),
  );
}

export function encodeTransactionResponse(response: TransactionResponse): Uint8Array {
  return plainBytes(messages.TransactionResponse.encode(responseToWire(response)).finish());
}

/** Throws MalformedBytes. */
export function decodeTransactionResponse(bytes: Uint8Array): TransactionResponse {
  return guarded('a transaction response', () =>
    responseFromWire(messages.TransactionResponse.decode(bytes)),
  );
}

function requestToWire(request: TransactionRequest): WireRequest {
  switch (request.kind) {
    case 'init':
      return { init: { ...request, current: request.current ?? null } };
    case 'add': {
      const { transactionalId, groupId = null } = request;
      const partitions = request.partitions.map(partitionOf);
      return { add: { transactionalId, producer: request, partitions, groupId } };
    }
    case 'end': {
      const { outcome, transactionNumber = null } = request;
      const commit = outcome === 'commit';
      return { end: { ...request, producer: request, commit, transactionNumber } };
    }
    case 'terminate':
      return { terminate: request };
    case 'describe':
      return { describe: request };
    case 'list':
      return { list: { phases: [...request.phases], producerIds: [...request.producerIds] } };
    case 'abort-hanging': {
      const { coordinatorEpoch = null } = request;
      return {
        abortHanging: { partition: partitionOf(request), producer: request, coordinatorEpoch },
      };
    }
    case 'admit':
      return { admit: { ...request, producer: request } };
    case 'mark': {
      const { partition, marker } = request;
      const { outcome, coordinatorEpoch, transactionNumber = null } = marker;
      const commit = outcome === 'commit';
      return { mark: { partition, producer: marker, commit, coordinatorEpoch, transactionNumber } };
    }
    default:
      return unreachable(request);
  }
}

function requestFromWire(wire: WireRequest): TransactionRequest {
  const { init, add, end, terminate, describe, list, abortHanging } = wire;
  if (init) {
    const current = init.current ? { current: identityOf(init.current) } : {};
    const token = init.token ? { token: init.token } : {};
    return { kind: 'init', ...nameOf(init), timeoutMs: init.timeoutMs ?? 0, ...current, ...token };
  }
  if (add) {
    const group = typeof add.groupId === 'string' ? { groupId: add.groupId } : {};
    const partitions = (add.partitions ?? []).map(partitionOf);
    return { kind: 'add', ...producerOf(add), partitions, ...group };
  }
  if (end) {
    const outcome = end.commit ? 'commit' : 'abort';
    const raisesEpoch = end.raisesEpoch ?? false;
    return { kind: 'end', ...producerOf(end), outcome, raisesEpoch, ...numberOf(end) };
  }
  if (terminate) {
    const { topicId, startedMs } = terminate;
    return {
      kind: 'terminate',
      ...nameOf(terminate),
      ...(topicId ? { topicId } : {}),
      ...(typeof startedMs === 'number' ? { startedMs } : {}),
    };
  }
  if (describe) return { kind: 'describe', ...nameOf(describe) };
  if (list) {
    const phases = (list.phases ?? []).map(phaseOf);
    return { kind: 'list', phases, producerIds: list.producerIds ?? [] };
  }
  if (abortHanging) {
    const { partition, producer, coordinatorEpoch } = abortHanging;
    const epoch = typeof coordinatorEpoch === 'number' ? { coordinatorEpoch } : {};
    return { kind: 'abort-hanging', ...partitionOf(partition), ...identityOf(producer), ...epoch };
  }
  return brokersRequestFromWire(wire);
}

function brokersRequestFromWire({ admit, mark }: WireRequest): TransactionRequest {
  if (admit) {
    const addsPartition = admit.addsPartition ?? false;
    return {
      kind: 'admit',
      ...producerOf(admit),
      partition: topicPartitionOf(admit.partition),
      addsPartition,
    };
  }
  if (!mark) throw new MalformedBytes('a transaction request is of an unknown kind');
  return {
    kind: 'mark',
    partition: topicPartitionOf(mark.partition),
    marker: {
      ...identityOf(mark.producer),
      outcome: mark.commit ? 'commit' : 'abort',
      coordinatorEpoch: mark.coordinatorEpoch ?? 0,
      transactionNumber: mark.transactionNumber ?? undefined,
    },
  };
}

function responseToWire(response: TransactionResponse): WireResponse {
  switch (response.kind) {
    case 'init':
      return { init: response };
    case 'add':
      return { add: { refused: [...response.refused], ...numberOf(response) } };
    case 'end':
      return { end: response };
    case 'terminate':
      return { terminate: response };
    case 'describe': {
      const { producerEpoch, timeoutMs, startedMs = null } = response;
      const partitions = response.partitions.map(partitionOf);
      return { describe: { listing: response, producerEpoch, timeoutMs, startedMs, partitions } };
    }
    case 'list':
      return { list: { transactions: [...response.transactions] } };
    case 'abort-hanging':
      return { abortHanging: {} };
    case 'admit':
      return { admit: response };
    case 'mark':
      return { mark: {} };
    default:
      return unreachable(response);
  }
}

function responseFromWire(wire: WireResponse): TransactionResponse {
  const { init, add, end, terminate, describe, list, admit } = wire;
  if (init) return { kind: 'init', ...identityOf(init) };
  if (end) return { kind: 'end', ...identityOf(end) };
  if (add) {
    const refused = (add.refused ?? []).map((one) => ({
      ...partitionOf(one),
      error: errorOf(one),
    }));
    return { kind: 'add', refused, ...numberOf(add) };
  }
  if (terminate) return { kind: 'terminate', wasOpen: terminate.wasOpen ?? false };
  if (describe) {
    const { listing, producerEpoch, timeoutMs, startedMs, partitions } = describe;
    return {
      kind: 'describe',
      ...listingOf(listing),
      producerEpoch: producerEpoch ?? 0,
      timeoutMs: timeoutMs ?? 0,
      ...(typeof startedMs === 'number' ? { startedMs } : {}),
      partitions: (partitions ?? []).map(partitionOf),
    };
  }
  if (list) return { kind: 'list', transactions: (list.transactions ?? []).map(listingOf) };
  if (admit) return { kind: 'admit', transactionNumber: admit.transactionNumber ?? 0 };
  if (wire.abortHanging) return { kind: 'abort-hanging' };
  if (wire.mark) return { kind: 'mark' };
  throw new MalformedBytes('a transaction response is of an unknown kind');
}

function nameOf(wire: Maybe<{ transactionalId?: Maybe<string> }>): { transactionalId: string } {
  return { transactionalId: wire?.transactionalId ?? '' };
}

function numberOf({ transactionNumber }: { transactionNumber?: Maybe<number> }): {
  transactionNumber?: number;
} {
  return typeof transactionNumber === 'number' ? { transactionNumber } : {};
}

function identityOf(wire: Maybe<WireIdentity>): ProducerIdentity {
  const producerEpoch = wire?.producerEpoch ?? 0;
  if (producerEpoch > EPOCH_MAX)
    throw new MalformedBytes(`${producerEpoch} is not a valid producer epoch`);
  return { producerId: wire?.producerId ?? 0, producerEpoch };
}

function producerOf(wire: {
  transactionalId?: Maybe<string>;
  producer?: Maybe<WireIdentity>;
}): TransactionalProducer {
  return { ...nameOf(wire), ...identityOf(wire.producer) };
}

function partitionOf(wire: Maybe<WirePartition>): TopicPartition {
  return { topic: wire?.topic ?? '', partition: wire?.partition ?? 0 };
}

function topicPartitionOf(wire: Maybe<WirePartition>): TransactionPartition {
  const topicId = wire?.topicId ?? '';
  if (!isUuidText(topicId)) throw new MalformedBytes('a partition has no topic id');
  return { ...partitionOf(wire), topicId: uuid(topicId) };
}

function phaseOf(name: Maybe<string>): TransactionPhase {
  const phase = TRANSACTION_PHASES.find((known) => known === name);
  if (phase === undefined) throw new MalformedBytes('the state of a transaction is unknown');
  return phase;
}

function listingOf(wire: Maybe<WireListing>): TransactionListing {
  const openMs = wire?.openMs;
  return {
    ...nameOf(wire),
    producerId: wire?.producerId ?? 0,
    phase: phaseOf(wire?.phase),
    ...(typeof openMs === 'number' ? { openMs } : {}),
  };
}

function errorOf({ error }: WirePartition): ErrorName {
  return error && Object.hasOwn(ERRORS, error) ? (error as ErrorName) : 'UNKNOWN_SERVER_ERROR';
}
