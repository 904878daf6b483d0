/** Reads a durable stream within the broker's memory for responses. */
import { onAbort } from '../../../base/abort-signal-listeners.ts';
import type {
  PageSize,
  StreamPage,
  StreamReader,
} from '../../../features/streams/durable-streams-interface.ts';
import { OWN_BYTES, type ReaderMemory } from '../../reader-memory.ts';

export interface BudgetedReaderModules {
  readonly memory: ReaderMemory;
  /** Closes the reader, which interrupts a waiting long poll. */
  readonly signal: AbortSignal;
  readonly bytesMax: number;
  readonly open: (from: string | undefined) => Promise<StreamReader>;
}

/** Without room in the budget, a page above `OWN_BYTES` is dropped, however small its appends are. */
function pageSizeOf(bytesMax: number): PageSize {
  return { bytesMax, isStrict: bytesMax <= OWN_BYTES };
}

export function readBudgeted(
  read: (size: PageSize) => Promise<StreamPage>,
  { memory, signal, bytesMax }: Omit<BudgetedReaderModules, 'open'>,
): Promise<StreamPage> {
  return memory.read({
    wantedBytes: bytesMax,
    read: (granted) => read(pageSizeOf(granted)),
    chunksOf: ({ body }) => [body],
    signal,
  });
}

export async function openBudgeted(
  from: string | undefined,
  modules: BudgetedReaderModules,
): Promise<Omit<StreamReader, 'close'>> {
  const { memory, signal, bytesMax, open } = modules;
  const small = pageSizeOf(Math.min(bytesMax, OWN_BYTES));
  let reader = await open(from);
  let unlisten = onAbort(signal, () => reader.close());
  let isBehind = false;
  /** The start of a page that was read but not accepted. */
  let droppedStart: string | undefined;
  const read = async (waitMs: number, size?: PageSize): Promise<StreamPage> => {
    if (droppedStart !== undefined) {
      unlisten();
      reader.close();
      reader = await open(droppedStart);
      unlisten = onAbort(signal, () => reader.close());
    }
    const page = await reader.next(waitMs, size);
    droppedStart = page.start;
    return page;
  };
  const accept = (page: StreamPage): StreamPage => {
    droppedStart = undefined;
    isBehind = !page.isUpToDate;
    return page;
  };
  const readReserved = (): Promise<StreamPage> =>
    readBudgeted((size) => read(0, size), modules).then(accept);
  return {
    contentType: reader.contentType,
    // A read at the end may wait for long, so it reserves nothing.
    next: (waitMs) =>
      isBehind
        ? readReserved()
        : read(waitMs, memory.hasRoom ? undefined : small).then((page) =>
            memory.accepts(page.body.length) ? accept(page) : readReserved(),
          ),
  };
}
