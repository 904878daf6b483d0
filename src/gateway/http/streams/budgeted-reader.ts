/** Reads a durable stream within the broker's memory for responses. */
import { onAbort } from '../../../base/abort-signal-listeners.ts';
import type {
  StreamPage,
  StreamReader,
} from '../../../features/streams/durable-streams-interface.ts';
import type { ResponseMemory } from '../../memory/response-memory.ts';

export interface BudgetedCall {
  readonly memory: ResponseMemory;
  /** Closes the reader, which interrupts a waiting long poll. */
  readonly signal: AbortSignal;
}

export function readBudgeted(
  { memory, signal }: BudgetedCall,
  wantedBytes: number,
  read: (bytesMax: number) => Promise<StreamPage>,
  mayTakeLong = false,
): Promise<StreamPage> {
  return memory.read({ wantedBytes, read, chunksOf: ({ body }) => [body], signal, mayTakeLong });
}

export async function openBudgeted(
  call: BudgetedCall,
  { from, bytesMax }: { readonly from: string | undefined; readonly bytesMax: number },
  open: (from: string | undefined) => Promise<StreamReader>,
): Promise<Omit<StreamReader, 'close'>> {
  let reader = await open(from);
  let unlisten = onAbort(call.signal, () => reader.close());
  let isBehind = false;
  /** The start of a page that was read but had no room. */
  let refusedStart: string | undefined;
  const read = async (waitMs: number): Promise<StreamPage> => {
    if (refusedStart !== undefined) {
      unlisten();
      reader.close();
      reader = await open(refusedStart);
      unlisten = onAbort(call.signal, () => reader.close());
    }
    const page = await reader.next(isBehind ? 0 : waitMs);
    refusedStart = page.start;
    return page;
  };
  const accept = (page: StreamPage): StreamPage => {
    refusedStart = undefined;
    isBehind = !page.isUpToDate;
    return page;
  };
  return {
    contentType: reader.contentType,
    next: (waitMs) => readBudgeted(call, bytesMax, () => read(waitMs), !isBehind).then(accept),
  };
}
