/**
 * Encodes and decodes the operations that a broker forwards to another broker, as the
 * ForwardRequest and ForwardResponse messages of peer.proto. The code in host/ transports these
 * messages. Record batches are not re-encoded, but are sent alongside the message.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { uuidToBytes, uuidToText } from '../base/kafka-uuid-base64url.ts';
import { BrokerError } from '../model/errors.ts';
import { uuid, type NodeId, type Offset, type Uuid } from '../model/ids.ts';
import type { LogEntry } from '../model/log-entry.ts';
import { position } from '../model/log-position.ts';
import type { PartitionId, TopicPartition } from '../model/topic-partition.ts';
import { guarded } from '../protocol/client-frame.ts';
import { flotilla } from '../protocol/generated/peer.js';
import type { Answer, PeerConnections } from '../host/peers/peer-connections.ts';
import type {
  FetchRequest,
  FetchResult,
  ListedOffset,
  ListOffsetsRequest,
  ProduceReceipt,
  ProduceRequest,
  ReplicaState,
} from '../api/broker-api.ts';
import type { LogRange } from '../storage/log.ts';
import { entryBytes } from '../storage/segments/encode-segment-write.ts';
import { decodeEntry } from '../storage/segments/read-segment-blocks.ts';
import { offsetOf, positionFromWire } from '../api/wire/protobuf-field-conversions.ts';
import { replicaStateFromWire, replicaStateToWire } from '../api/wire/replica-description-codec.ts';
import * as requests from '../api/wire/requests.ts';
import * as responses from '../api/wire/responses.ts';
import { importFromWire, importToWire, type ImportRequest } from './replicas/import-batches.ts';

const { ForwardRequest, ForwardResponse } = flotilla.peer.v1;
type WireRequest = flotilla.peer.v1.ForwardRequest.$Properties;
type WireResponse = flotilla.peer.v1.ForwardResponse.$Properties;

/**
 * The topic id in a forwarded request. It prevents the operation from affecting a different topic
 * with the same name.
 */
interface TopicIdentity {
  readonly topicId: Uuid;
}

/**
 * The operations that a broker runs on its local replicas on behalf of another broker. Failures are
 * `BrokerError`s.
 */
export interface ForwardedOperations {
  produce(request: ProduceRequest): Promise<ProduceReceipt>;
  /** The client connection with this `ProduceRequest.origin` has closed. */
  connectionClosed(origin: string): void;
  importRecords(request: ImportRequest): Promise<void>;
  fetch(request: FetchRequest): Promise<FetchResult>;
  listOffsets(request: ListOffsetsRequest): Promise<ListedOffset>;
  describeReplica(tp: TopicPartition): Promise<ReplicaState>;
  /**
   * Sends a request to the controller. The code in metadata/ encodes the request and the response.
   */
  changeMetadata(request: Uint8Array): Promise<Uint8Array>;
  transferLeadership(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void>;
  /**
   * A request to the coordinator of a `__consumer_offsets` partition. Request and response are
   * encoded by group/.
   */
  group(partition: number, request: Uint8Array, call?: string): Promise<Uint8Array>;
  /**
   * Sends an encoded request to the coordinator of the given `__transaction_state` partition.
   *
   * Requests to write a transaction marker use this method too. For those, `partition` is 0,
   * because the request itself names the target partition.
   */
  transaction(partition: number, request: Uint8Array): Promise<Uint8Array>;
  /**
   * A share group request to a partition leader. The request and response are encoded by
   * share/remote-leader.ts.
   */
  share(call: Uint8Array): Promise<Uint8Array>;
  /**
   * Tells the coordinator that a client disconnected while waiting for a forwarded group request.
   * `call` is the id that was passed to `group` with that request.
   */
  callEnded(call: string): Promise<void>;
  /**
   * Deletes records from the receiver's replica, whether it leads or not. Returns the new log start
   * offset.
   */
  deleteRecords(tp: TopicPartition & TopicIdentity, before: Offset): Promise<Offset>;
  /**
   * Runs a query that an admin operation sends to every broker (admin-operations/). Returns
   * undefined if the receiving broker's version does not support the query.
   */
  question(request: WireRequest): Promise<WireResponse | undefined>;
  /** Reads entries from the receiver's replica, whether it leads or not. */
  entries(id: PartitionId, stretch: LogRange): Promise<readonly LogEntry[]>;
}

/** Extra time for the response to arrive, on top of the request's own timeout. */
const SLACK_MS = 2000;
const UUID_BYTES = 16;
const NO_BYTES = new Uint8Array();

/** Implements `ForwardedOperations` by sending each call to one peer broker. */
export class RemoteBroker implements Omit<ForwardedOperations, 'connectionClosed'> {
  private readonly peers: Pick<PeerConnections, 'forward'>;
  private readonly peer: NodeId;
  private readonly timeoutMs: number;

  constructor(peers: Pick<PeerConnections, 'forward'>, peer: NodeId, timeoutMs: number) {
    this.peers = peers;
    this.peer = peer;
    this.timeoutMs = timeoutMs;
  }

  /** `connection` stands for the request's origin. */
  async produce(request: ProduceRequest, connection?: number): Promise<ProduceReceipt> {
    const header = requests.produceRequestToWire({ ...request, records: NO_BYTES });
    // Do not await here: the suspended function would keep the batch in memory.
    return this.ask(
      { produce: header, connection: connection ?? null, waitedMs: request.waitedMs ?? null },
      [request.records],
      request,
    ).then(receiptIn);
  }

  async connectionClosed(connection: number): Promise<void> {
    await this.ask({ connectionClosed: connection });
  }

  async importRecords(request: ImportRequest): Promise<void> {
    await this.ask({ importRecords: importToWire(request) }, [request.records], request);
  }

  async fetch(request: FetchRequest): Promise<FetchResult> {
    const { response, payloads } = await this.ask({ fetch: requests.fetchRequestToWire(request) });
    return responses.fetchHeaderFromWire(present(response.fetch), payloads);
  }

  async listOffsets(request: ListOffsetsRequest): Promise<ListedOffset> {
    const { response } = await this.ask({
      listOffsets: requests.listOffsetsRequestToWire(request),
    });
    return responses.listedOffsetFromWire(present(response.listOffsets));
  }

  async describeReplica(tp: TopicPartition): Promise<ReplicaState> {
    const { response } = await this.ask({ describeReplica: requests.partitionRequest.toWire(tp) });
    return replicaStateFromWire(present(response.describeReplica));
  }

  async changeMetadata(request: Uint8Array): Promise<Uint8Array> {
    const { response } = await this.ask({ metadataRequest: request });
    return present(response.metadataResponse);
  }

  async transferLeadership(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void> {
    await this.ask({ transfer: requests.transferLeadershipRequestToWire(tp, to, leaderEpoch) });
  }

  async group(partition: number, request: Uint8Array, call = ''): Promise<Uint8Array> {
    const { response } = await this.ask({ group: { partition, request, call } });
    return present(response.group);
  }

  async transaction(partition: number, request: Uint8Array): Promise<Uint8Array> {
    const { response } = await this.ask({ transaction: { partition, request } });
    return present(response.transaction);
  }

  async share(call: Uint8Array): Promise<Uint8Array> {
    return present((await this.ask({ share: call })).response.share);
  }

  async callEnded(call: string): Promise<void> {
    await this.ask({ callEnded: call });
  }

  async deleteRecords(
    { topic, partition, topicId }: TopicPartition & TopicIdentity,
    before: Offset,
  ): Promise<Offset> {
    const { response } = await this.ask({
      deleteRecords: { topic, partition, beforeOffset: before, topicId: uuidToBytes(topicId) },
    });
    return offsetOf(present(response.logStartOffset));
  }

  async question(request: WireRequest): Promise<WireResponse> {
    return (await this.ask(request)).response;
  }

  async entries(
    { topicId, partition }: PartitionId,
    stretch: LogRange,
  ): Promise<readonly LogEntry[]> {
    const wanted = { topicId: uuidToBytes(topicId), partition, ...stretch };
    const { response, payloads } = await this.ask({ entries: wanted });
    const { prev } = present(response.entries);
    return payloads.map((bytes, at) =>
      decodeEntry(bytes, position(...positionFromWire(prev?.[at]))),
    );
  }

  private async ask(
    request: WireRequest,
    payloads: readonly Uint8Array[] = [],
    writesTo?: TopicPartition,
  ): Promise<DecodedResponse> {
    const body = ForwardRequest.encode({ ...request, timeoutMs: this.timeoutMs }).finish();
    const followsWrites = request.connectionClosed !== undefined;
    return this.peers
      .forward(this.peer, { body, payloads, writesTo, followsWrites }, this.timeoutMs + SLACK_MS)
      .then(decodeResponse);
  }
}

interface DecodedResponse {
  readonly response: WireResponse;
  readonly payloads: readonly Uint8Array[];
}

function decodeResponse({ body, payloads }: Answer): DecodedResponse {
  const response = guarded('An answer', () => ForwardResponse.decode(body));
  if (response.error) throw responses.errorResponseFromWire(response.error);
  return { response, payloads };
}

function receiptIn({ response }: DecodedResponse): ProduceReceipt {
  return responses.produceReceiptFromWire(present(response.produce));
}

function present<T>(value: T | null | undefined): T {
  if (value === null || value === undefined)
    throw new MalformedBytes('the response does not match the request');
  return value;
}

/**
 * Executes a request that another broker forwarded. Never rejects: errors are encoded in the
 * response.
 */
export async function handleForwarded(
  operations: ForwardedOperations,
  request: { readonly body: Uint8Array; readonly payloads: readonly Uint8Array[] },
  from?: NodeId,
): Promise<Answer> {
  try {
    const requested = guarded('It', () => ForwardRequest.decode(request.body));
    return await execute(operations, requested, request.payloads, from);
  } catch (error) {
    return encode({ error: responses.errorResponseToWire(shownError(error)) });
  }
}

/** The response to a forwarded read whose records do not fit into the link back. */
export function linkIsFull(): Answer {
  const sentence = 'Too many records are waiting to be sent between two brokers; try again later.';
  const error = new BrokerError('THROTTLING_QUOTA_EXCEEDED', sentence);
  return encode({ error: responses.errorResponseToWire(error) });
}

function shownError(error: unknown): BrokerError {
  if (error instanceof BrokerError) return error;
  if (!(error instanceof MalformedBytes)) {
    return new BrokerError('UNKNOWN_SERVER_ERROR', String(error));
  }
  const { message } = error;
  return new BrokerError(
    'INVALID_REQUEST',
    `Another broker forwarded a malformed request: ${message}`,
  );
}

async function execute(
  operations: ForwardedOperations,
  request: WireRequest,
  payloads: readonly Uint8Array[],
  from: NodeId | undefined,
): Promise<Answer> {
  if (request.produce) {
    const header = requests.produceRequestFromWire(request.produce);
    const origin = `${from}/${request.connection ?? 0}`;
    const [records, waitedMs] = [present(payloads[0]), request.waitedMs ?? 0];
    const receipt = await operations.produce({ ...header, records, origin, waitedMs });
    return encode({ produce: responses.produceReceiptToWire(receipt) });
  }
  if (request.connectionClosed) {
    operations.connectionClosed(`${from}/${request.connectionClosed}`);
    return encode({});
  }
  if (request.importRecords) {
    const records = present(payloads[0]);
    await operations.importRecords({ ...importFromWire(request.importRecords), records });
    return encode({ done: {} });
  }
  if (request.fetch) {
    const result = await operations.fetch(requests.fetchRequestFromWire(request.fetch));
    return encode({ fetch: responses.fetchHeaderToWire(result) }, result.batches);
  }
  if (request.listOffsets) {
    const found = await operations.listOffsets(
      requests.listOffsetsRequestFromWire(request.listOffsets),
    );
    return encode({ listOffsets: responses.listedOffsetToWire(found) });
  }
  if (request.describeReplica) {
    const state = await operations.describeReplica(
      requests.partitionFromWire(request.describeReplica),
    );
    return encode({ describeReplica: replicaStateToWire(state) });
  }
  if (request.metadataRequest) {
    return encode({ metadataResponse: await operations.changeMetadata(request.metadataRequest) });
  }
  if (request.transfer) {
    const { tp, to, leaderEpoch } = requests.transferLeadershipRequestFromWire(request.transfer);
    await operations.transferLeadership(tp, to, leaderEpoch);
    return encode({ transfer: {} });
  }
  if (request.group) {
    const { partition, request: requested, call } = request.group;
    const reply = await operations.group(partition ?? 0, requested ?? NO_BYTES, call || undefined);
    return encode({ group: reply });
  }
  if (request.transaction) {
    const { partition, request: requested } = request.transaction;
    return encode({
      transaction: await operations.transaction(partition ?? 0, requested ?? NO_BYTES),
    });
  }
  if (request.share) return encode({ share: await operations.share(request.share) });
  if (request.callEnded) {
    await operations.callEnded(request.callEnded);
    return encode({});
  }
  if (request.deleteRecords) {
    const { topic, partition, beforeOffset, topicId } = request.deleteRecords;
    if (topicId?.length !== UUID_BYTES) throw new BrokerError('UNKNOWN_TOPIC_ID');
    const identity = { topicId: uuid(uuidToText(topicId)) };
    const tp = { topic: topic ?? '', partition: partition ?? 0, ...identity };
    const start = await operations.deleteRecords(tp, offsetOf(beforeOffset));
    return encode({ logStartOffset: start });
  }
  if (request.entries) {
    const { topicId, partition, from, to } = request.entries;
    if (topicId?.length !== UUID_BYTES) throw new BrokerError('UNKNOWN_TOPIC_ID');
    const id = { topicId: uuid(uuidToText(topicId)), partition: partition ?? 0 };
    const stretch = {
      from: position(...positionFromWire(from)),
      to: position(...positionFromWire(to)),
    };
    const entries = await operations.entries(id, stretch);
    return encode(
      { entries: { prev: entries.map(({ prev }) => prev) } },
      entries.map((entry) => entryBytes(entry)),
    );
  }
  // Without this response, 0.13.0 turns off the kafkajs workaround.
  if (request.leaderProxy) return encode({ leaderProxy: {} });
  const reply = await operations.question(request);
  if (reply !== undefined) return encode(reply);
  throw new BrokerError(
    'UNSUPPORTED_VERSION',
    'The broker runs an older version, which does not support this request.',
  );
}

function encode(response: WireResponse, payloads: readonly Uint8Array[] = []): Answer {
  return { body: ForwardResponse.encode(response).finish(), payloads };
}
