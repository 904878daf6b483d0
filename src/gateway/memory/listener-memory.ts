/** The budgets for requests and responses that all listeners of a broker share. */
import { FrameBudget } from './frame-budget.ts';
import {
  divideMemory,
  MEMORY_BYTES_AMPLE,
  type MemoryShares,
  SHARE_NAMES,
} from '../../config/memory-shares.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Meter } from '../../platform/metrics.ts';
import { ByteBudget } from './byte-budget.ts';
import { ResponseMemory } from './response-memory.ts';
import type { Spill } from './unsent-frames.ts';

export interface ListenerMemory {
  readonly requests: ByteBudget;
  /** Large requests that are still arriving. They may take half as much as `requests`. */
  readonly frames: FrameBudget;
  readonly responses: ResponseMemory;
  readonly spill: Spill | undefined;
}

export interface ListenerSizes extends Partial<
  Pick<MemoryShares, 'requests' | 'responses' | 'responseOverflow'>
> {
  readonly sliceBytes?: number;
}

/** Without `spill`, slow readers are closed when the memory for responses is used up. */
export function listenerMemory(
  clock: Clock,
  sizes: ListenerSizes = {},
  spill?: Spill,
): ListenerMemory {
  const shares = { ...divideMemory(MEMORY_BYTES_AMPLE), ...sizes };
  const limits = { ...sizes, bytesMax: shares.responses, reserveBytes: shares.responseOverflow };
  const requests = new ByteBudget(shares.requests);
  const frames = new FrameBudget(shares.requests / 2, { clock, next: requests, file: spill?.file });
  return { requests, frames, responses: new ResponseMemory(clock, limits, spill), spill };
}

export function observeListenerMemory(
  { meter, logger }: { readonly meter: Meter; readonly logger: Logger },
  { requests, responses, spill }: ListenerMemory,
  shares: MemoryShares,
): void {
  responses.onLongWait = () =>
    logger.warn('readers-waiting', {
      connections: responses.waitingReaders,
      reason: 'the memory for responses is used up faster than this broker can read and send',
      next: 'check its CPU and disk, or give it more memory',
    });
  meter.gauge(
    'flotilla_memory_share_bytes',
    'The size of each share into which `memory.bytes` is divided.',
    ['share'],
    () =>
      (['heap', ...SHARE_NAMES] as const).map((share) => ({
        labels: { share },
        value: shares[share],
      })),
  );
  meter.gauge(
    'flotilla_buffer_bytes',
    'The memory that the requests in flight and the responses of all clients use. Requests that are still arriving do not count.',
    ['share'],
    () => [
      { labels: { share: 'requests' }, value: requests.usedBytes },
      { labels: { share: 'responses' }, value: responses.usedBytes },
    ],
  );
  meter.gauge(
    'flotilla_unsent_file_bytes',
    'The size of the temporary file that holds what slow clients have not read or finished sending.',
    [],
    () => [{ labels: {}, value: spill?.file.bytes ?? 0 }],
  );
  meter.gauge(
    'flotilla_readers_waiting_for_memory',
    'Connections whose next read waits, because the memory for responses is used up.',
    [],
    () => [{ labels: {}, value: responses.waitingReaders }],
  );
}
