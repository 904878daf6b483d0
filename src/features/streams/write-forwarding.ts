/**
 * Sends a write to the leader of its partition, and determines the outcome if the response is lost.
 *
 * The leader stores the request id in the record. The sending broker follows the partition's log,
 * so it sees that id if the write is committed.
 *
 * A request is valid for only one leader epoch. Suppose that the sending broker has caught up with
 * a newer leader and still has not seen the id. Then the write can never be committed, so a retry
 * is safe.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { idFromWire, idToWire } from '../../metadata/protobuf-field-conversions.ts';
import { BrokerError } from '../../model/errors.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import { Backoff, sleep } from '../../platform/timers.ts';
import { RETRY_BACKOFF } from './retry-stream-operation.ts';
import type { StreamPartition } from './stream-partition.ts';
import { NO_DATA, parseChange } from '../../record/stream-record.ts';
import { StreamError } from './durable-streams-interface.ts';
import { COMMIT_MS_MAX } from './stream-writer.ts';
import type { WriteCommand, WriteOutcome, WriteRequest, WriteResponse } from './write-rules.ts';
import { textIn, type BrokerQuery } from '../../cluster/broker-query.ts';

export interface StreamWriteContext {
  readonly streams: { handleWrite(request: WriteRequest): Promise<WriteResponse> };
}

export const streamWrite: BrokerQuery<WriteRequest, WriteResponse, StreamWriteContext> = {
  // The timeout covers two Raft commits. The leader might have to wait for the previous batch to be
  // committed before it can append and commit this write.
  waitMsMax: 2 * COMMIT_MS_MAX,
  asked: {
    toWire: ({ topicId, partition, leaderEpoch, command }) => ({
      streamWrite: {
        topicId: idToWire(topicId),
        partition,
        leaderEpoch,
        name: command.name,
        change: JSON.stringify(command.change),
        data: command.data,
        ifPosition: command.ifPosition ?? null,
      },
    }),
    fromWire: ({ streamWrite: wire }) => {
      if (wire == null) return undefined;
      const change = parseChange(wire.change ?? '');
      if (change === undefined || !wire.name) throw new MalformedBytes('a stream write is invalid');
      const { name, data, ifPosition } = wire;
      return {
        topicId: idFromWire(wire.topicId),
        partition: wire.partition ?? 0,
        leaderEpoch: wire.leaderEpoch ?? 0,
        command: { name, change, data: data ?? NO_DATA, ifPosition: ifPosition ?? undefined },
      };
    },
  },
  own: textIn('streamWrite'),
  answer: (broker, request) => broker.streams.handleWrite(request),
};

/**
 * Makes one attempt to send a write to the partition leader. If this function throws a BrokerError,
 * the caller can safely retry.
 *
 * Unless the command is idempotent, it needs a request id in `command.change.id`. This function
 * adds that id to `partition.table.pendingRequests`. The caller must remove the id after its last
 * attempt.
 */
export async function sendWrite(
  partition: StreamPartition,
  command: WriteCommand,
  deadlineMs: number,
): Promise<WriteOutcome> {
  const { id, table, modules } = partition;
  if (!partition.isLoaded) await partition.catchUp();
  const { leader, term: leaderEpoch = 0 } = modules.host.leadership.get(partitionKey(id)) ?? {};
  if (leader === undefined) {
    throw new BrokerError('LEADER_NOT_AVAILABLE', `${partition.name} has no leader at the moment.`);
  }
  const requestId = command.change.id;
  const { resets } = table;
  // True if this is a retry of a create or delete, whose earlier attempt the leader might still
  // execute. Appends are excluded, because an append is retried only after its earlier attempt has
  // definitely failed.
  const isRepeated =
    requestId !== undefined &&
    command.change.op !== 'append' &&
    table.pendingRequests.has(requestId);
  if (requestId !== undefined && !isRepeated) table.pendingRequests.set(requestId, undefined);
  try {
    const request = { topicId: id.topicId, partition: id.partition, leaderEpoch, command };
    const sent = modules.askBroker(leader, streamWrite, request);
    const response = await partition.untilLeaderChanges(sent);
    if (isRepeated && ('failure' in response || !response.isWritten)) {
      // Suppose that an earlier attempt of this request was delayed, but then succeeded. This retry
      // then gets "already exists" or "already deleted". So catch up with the log, and return the
      // earlier attempt's result if there is one.
      await partition.catchUp();
      const earlier = table.pendingRequests.get(requestId);
      if (earlier !== undefined) return earlier;
    }
    if ('failure' in response) throw new StreamError(response.failure, response.message);
    return response;
  } catch (error) {
    if (!(error instanceof BrokerError) || error.written === 'no' || requestId === undefined) {
      throw error;
    }
    const outcome = await awaitOutcome(partition, { command, leaderEpoch, resets, deadlineMs });
    if (outcome === undefined) throw error;
    return outcome;
  }
}

interface LostWrite {
  readonly command: WriteCommand;
  readonly leaderEpoch: number;
  /**
   * The value of `table.resets` when the request was sent. The table is reset when this broker has
   * to skip records because they were deleted before it read them. If the count has changed, the
   * request's record might have been among the skipped ones.
   */
  readonly resets: number;
  readonly deadlineMs: number;
}

/**
 * Finds out what happened to a write whose response was lost. Returns the write's outcome if it was
 * committed, or undefined if it is safe to send the write again. Throws if neither can be
 * established.
 */
async function awaitOutcome(
  partition: StreamPartition,
  { command: { change }, leaderEpoch, resets, deadlineMs }: LostWrite,
): Promise<WriteOutcome | undefined> {
  const { table, modules } = partition;
  const isRepeatable = change.op !== 'append';
  const backoff = new Backoff(RETRY_BACKOFF);
  // An append is safe to retry only after this broker has caught up with a newer leader. To be sure
  // of that, wait for two `catchUp` responses with a newer leader epoch.
  //
  // One response is not enough, because it could come from the old leader. Suppose that the old
  // leader reads its log end offset, steps down, and then responds. That response has the new epoch
  // but the old end offset. The second response always comes from a newer leader.
  let laterEpochs = 0;
  while (!partition.isStopped && modules.clock.monotonic() < deadlineMs) {
    const epoch = await partition.catchUp().catch(() => undefined);
    const outcome = table.pendingRequests.get(change.id!);
    if (outcome !== undefined) return outcome;
    if (epoch !== undefined && epoch > leaderEpoch) laterEpochs += 1;
    if (isRepeatable && epoch === leaderEpoch) return undefined;
    if (laterEpochs === 2 && table.resets === resets) return undefined;
    if (laterEpochs === 2) break;
    await sleep(modules.clock, backoff.next());
  }
  if (isRepeatable) return undefined;
  throw new StreamError(
    { reason: 'outcome-unknown' },
    'The leader did not respond, so the data may or may not have been appended. Read the stream to find out, or use an idempotent producer.',
  );
}
