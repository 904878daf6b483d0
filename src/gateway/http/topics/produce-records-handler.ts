/** Handles POST: writes one batch to each partition, and responds after the commit. */
import { writeRulesIn } from '../../../model/write-rules.ts';
import type { BrokerApi, ProduceRequest, TopicDescription } from '../../../api/broker-api.ts';
import { topicOf } from '../../../broker/access-control/authorizer-types.ts';
import { checkWrite } from '../../../broker/access-control/authorize-keys.ts';
import { BrokerError } from '../../../model/errors.ts';
import { BatchBuilder } from '../../../record/batch-builder.ts';
import { partitionForKey } from '../../../record/murmur2.ts';
import type { JsonRecord } from '../../json-record.ts';
import type { AuthenticatedRequest } from '../request-handling/authenticated-request.ts';
import type { ClientCall } from '../request-handling/client-call.ts';
import { json, statusOf, type HttpResponse } from '../response-builders.ts';
import { parseRecords, parseWriteOptions } from './parse-request.ts';
import {
  checkPartition,
  describeTopic,
  FAILOVER_MS_MAX,
  findTopic,
  hasName,
  retryDuringFailover,
  type LookupModules,
} from './topic-lookup.ts';
import { keylessPartition, leaderlessIn } from '../../../record/keyless-partition.ts';

export interface WriteModules extends LookupModules {
  /**
   * The broker API without permission checks. It is used to read the topic config, which the
   * producer might not be authorized to read.
   */
  readonly broker: Pick<BrokerApi, 'describeTopicConfig'>;
  /**
   * The name of the topic that stores durable streams. A write never auto-creates it, because an
   * ordinary topic with this name would disable streams.
   */
  readonly streamsTopic: string | undefined;
}

export interface ProduceResult {
  readonly topic: string;
  /** One entry for each record, in the order of the request. */
  readonly offsets: readonly RecordOffset[];
}

interface RecordOffset {
  readonly partition: number;
  /** Null if the record was not acknowledged, which happens only in an error response. */
  readonly offset: number | null;
}

/** The partition of a record, and its index in that partition's batch. */
type Placement = readonly [partition: number, index: number];

export async function writeRecords(
  call: AuthenticatedRequest,
  topic: string,
  modules: WriteModules,
): Promise<HttpResponse> {
  const { access, clock, headers, query } = call;
  access.check('write', topicOf({ topic }));
  const options = parseWriteOptions(query, headers);
  const { partitions } = await findOrCreateTopic(call, topic, modules);
  const { bytesMax } = await writeRulesOf(topic, modules);
  await clock.checkJump?.();
  return call.withBody(bytesMax, (body) => {
    for (const { value } of options.headers) call.quota.charge('producer_byte_rate', value!.length);
    const records = parseRecords(body, options, clock.now());
    const { requests, placements } = buildBatches(topic, partitions, records);
    // Authorize every batch before writing any. If the client is not allowed to write one of the
    // record keys, the whole request then fails and nothing is written.
    for (const request of requests) checkWrite(access, request);
    return produce(call, topic, requests, placements);
  });
}

export async function writeRulesOf(
  topic: string,
  modules: WriteModules,
): Promise<{ readonly bytesMax: number; readonly needsKeys: boolean }> {
  const rules = writeRulesIn(await modules.broker.describeTopicConfig(topic));
  return { ...rules, bytesMax: rules.bytesMax! };
}

export async function findOrCreateTopic(
  call: ClientCall,
  topic: string,
  modules: WriteModules,
): Promise<TopicDescription> {
  try {
    return await findTopic(call, topic, modules);
  } catch (error) {
    if (!hasName(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
    if (topic === modules.streamsTopic) {
      const reason = `The topic ${topic} is reserved for durable streams; use /v1/stream/NAME.`;
      throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', reason);
    }
    const isSafe = ({ errorName }: BrokerError) => errorName !== 'UNKNOWN_TOPIC_OR_PARTITION';
    const create = () => call.broker.createTopic({ name: topic, isAutomatic: true });
    await retryDuringFailover(call, create, isSafe).catch((failure: unknown) => {
      // If the producer may not create topics, throw the original error, which tells it that the
      // topic does not exist.
      if (hasName(failure, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      if (!hasName(failure, 'TOPIC_ALREADY_EXISTS')) throw failure;
    });
    return retryDuringFailover(call, () => describeTopic(call, topic));
  }
}

function buildBatches(
  topic: string,
  partitions: TopicDescription['partitions'],
  records: readonly JsonRecord[],
): { requests: ProduceRequest[]; placements: Placement[] } {
  const partitionCount = partitions.length;
  // Send all records without a key to the same random partition, so that they stay in order.
  const keyless = keylessPartition(partitionCount, leaderlessIn(partitions), Math.random());
  const builders = new Map<number, BatchBuilder>();
  const placements = records.map(({ record, partition: requested }): Placement => {
    const { key } = record;
    const partition = requested ?? (key === null ? keyless : partitionForKey(key, partitionCount));
    checkPartition(topic, partition, partitionCount);
    const builder = builders.getOrInsertComputed(partition, () => new BatchBuilder());
    builder.append(record);
    return [partition, builder.count - 1];
  });
  const requests = [...builders].map(([partition, builder]): ProduceRequest => ({
    topic,
    partition,
    acks: -1,
    records: builder.finish(),
    timeoutMs: FAILOVER_MS_MAX,
  }));
  return { requests, placements };
}

/**
 * Writes the batches. The partitions succeed or fail independently, so an error response also
 * includes the offsets of the records that were written.
 */
async function produce(
  call: AuthenticatedRequest,
  topic: string,
  requests: readonly ProduceRequest[],
  placements: readonly Placement[],
): Promise<HttpResponse> {
  const baseOffsets = new Map<number, number>();
  const errors: BrokerError[] = [];
  const send = async (request: ProduceRequest): Promise<void> => {
    try {
      // These batches have no producer id, so a retry is safe only if nothing was written.
      const receipt = await retryDuringFailover(
        call,
        () => call.broker.produce({ ...request, origin: call.origin }),
        ({ written }) => written === 'no',
      );
      baseOffsets.set(request.partition, receipt.baseOffset);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      errors.push(error);
    }
  };
  await Promise.all(requests.map(send));
  const offsets = placements.map(([partition, index]): RecordOffset => {
    const baseOffset = baseOffsets.get(partition);
    return { partition, offset: baseOffset === undefined ? null : baseOffset + index };
  });
  const error = errors.find(({ written }) => written !== 'no') ?? errors[0];
  if (error === undefined) return json<ProduceResult>(200, { topic, offsets });
  const { errorName: name, message, written } = error;
  const status = written === 'no' ? statusOf(error) : 504;
  return json(status, { error: { name, message, written }, topic, offsets });
}
