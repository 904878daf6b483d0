/**
 * Encodes the frames that push records to subscribers. Subscribers that get the same records share
 * the encoded header, and share the whole frame if their subscription ids are equal.
 */
import type { FetchResult } from '../../api/broker-api.ts';
import { stateToWire, type ReadState } from '../../api/wire/partition-subscription-codec.ts';
import type { Continuity } from '../../model/offset-gaps.ts';
import { subscribedRecordsEncoder } from '../../protocol/client-frame.ts';
import type { ResponseChunks } from './execute-request.ts';

/**
 * The maximum number of frames that are cached for one fetch result. The cache holds one frame per
 * subscription id. It can be small because every client counts its ids up from 1, so most clients
 * use the same few ids.
 */
const FRAMES_MAX = 64;

export class PushFrames {
  private result: FetchResult | undefined;
  private encoder: ((id: number) => ResponseChunks) | undefined;
  private frames = new Map<number, ResponseChunks>();

  /**
   * `batches` are the batches of `result` that fit within the subscription's flow-control credit.
   */
  encode(
    id: number,
    result: FetchResult,
    continuity: Continuity,
    batches: FetchResult['batches'],
  ): ResponseChunks {
    if (continuity.kind !== 'contiguous' || batches !== result.batches) {
      return encoderOf(result, continuity, batches)(id);
    }
    if (result !== this.result) {
      this.result = result;
      this.encoder = encoderOf(result, continuity, batches);
      // Do not use `clear`. V8 would leave the frames in a discarded table in its old generation,
      // where they keep every batch that was pushed alive until the next full collection.
      this.frames = new Map();
    }
    const frame = this.frames.get(id) ?? this.encoder!(id);
    if (this.frames.size < FRAMES_MAX) this.frames.set(id, frame);
    return frame;
  }
}

export function readStateOf(result: FetchResult, continuity: Continuity): ReadState {
  const { highWatermark, lastStableOffset, logStartOffset, leaderEpoch } = result;
  const state = { continuity, highWatermark, logStartOffset, leaderEpoch };
  return lastStableOffset === undefined ? state : { ...state, lastStableOffset };
}

function encoderOf(result: FetchResult, continuity: Continuity, batches: FetchResult['batches']) {
  return subscribedRecordsEncoder(stateToWire(readStateOf(result, continuity)), batches);
}
