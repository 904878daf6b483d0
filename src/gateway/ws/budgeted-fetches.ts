/** Runs the `fetch` requests of one connection within the broker's memory for responses. */
import type { BrokerApi, FetchRequest, FetchResult } from '../../api/broker-api.ts';
import { endFor } from '../../partition/reader.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import type { ResponseMemory } from '../memory/response-memory.ts';

export class BudgetedFetches {
  private readonly memory: ResponseMemory;
  private readonly signal: AbortSignal;
  /** True if the last fetch reached the end of its log, so that the next one will probably wait. */
  private isAtEnd = false;

  constructor(memory: ResponseMemory, signal: AbortSignal) {
    this.memory = memory;
    this.signal = signal;
  }

  async fetch(broker: Pick<BrokerApi, 'fetch'>, request: FetchRequest): Promise<FetchResult> {
    const { memory, signal } = this;
    let { waitMsMax } = request;
    const read = async (bytesMax: number): Promise<FetchResult> => {
      const bytesMin = Math.min(request.bytesMin, bytesMax);
      const result = await broker.fetch({ ...request, bytesMin, bytesMax, waitMsMax });
      // If this result has no room, the next read holds memory and must not wait again.
      waitMsMax = 0;
      const last = result.batches.at(-1);
      this.isAtEnd =
        last === undefined ||
        baseOffsetAt(last) + lastOffsetDeltaAt(last) + 1 >= endFor(result, request);
      return result;
    };
    return memory.read({
      wantedBytes: request.bytesMax,
      read,
      chunksOf: ({ batches }) => batches,
      signal,
      mayTakeLong: request.waitMsMax > 0 && this.isAtEnd,
    });
  }
}
