import {
  checkSubscribed,
  discard,
  putBack,
  type SkipReason,
  type Step,
} from '../../client/dead-letters/actions.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import {
  listDeadLetters,
  type DeadLetterQueue,
} from '../../client/dead-letters/list-dead-letters.ts';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import { askShare } from '../../client/share/send-request.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { count } from '../format-values.ts';
import { LAST_OFFSETS } from './use-group-letters.ts';

const SKIPPED: Readonly<Record<SkipReason, string>> = {
  foreign:
    'The record would go to a topic that this group does not read, or that you may not describe.',
  lacking: 'The record no longer exists in any topic.',
  mismatched:
    'The dead letter differs from the record at that offset: it is forged, or the topic was recreated.',
  unverified:
    'The original record is gone, so the copy in the dead letter cannot be verified. Check it, then select both checkboxes.',
};

/**
 * Retries or deletes the dead letters that a dialog has shown. It lists them again first, because
 * someone else may have settled some meanwhile.
 */
export function changeDeadLetters(
  action: 'retry' | 'delete',
  queue: DeadLetterQueue,
  shown: readonly DeadLetter[],
  stop: AbortSignal,
): Promise<void> {
  const isOne = shown.length === 1;
  return write(async (broker) => {
    const letters = await stillOpen(broker, queue, shown);
    if (letters.length === 0) {
      const subject = isOne ? 'This dead letter' : 'Every dead letter';
      throw new Error(`${subject} has already been retried or deleted.`);
    }
    const refusal = action === 'retry' && (await checkSubscribed(broker, queue, letters));
    if (refusal) throw new Error(`${refusal.problem} Next: ${refusal.next}`);
    const writer: Parameters<typeof putBack>[0] = {
      describeTopics: (names) => broker.describeTopics(names),
      listOffsets: (request) => broker.listOffsets(request),
      fetch: (request) => broker.fetch(request),
      produce: (request) => broker.produce(request),
      share: (request) => askShare(broker, request),
    };
    const change = action === 'retry' ? putBack : discard;
    const skipped: Step['skipped'][number][] = [];
    let done = 0;
    const progress = (): string =>
      `${action === 'retry' ? 'Retried' : 'Deleted'} ${count(done)} of ${count(letters.length)}.`;
    const checkStop = (): void => {
      if (stop.aborted && done + skipped.length < letters.length)
        throw new Error(`Stopped. ${progress()}`);
    };
    checkStop();
    for await (const step of change(writer, queue, letters)) {
      done += step.settled.length;
      skipped.push(...step.skipped);
      // These come before any write. As in the CLI, one of them refuses the whole retry.
      if (skipped[0]?.reason === 'foreign') break;
      checkStop();
    }
    if (skipped[0] === undefined) return;
    const { id, reason } = skipped[0];
    throw new Error(`${isOne ? '' : `${progress()} ${id}: `}${SKIPPED[reason]}`);
  });
}

async function stillOpen(
  broker: FlotillaConnection,
  queue: DeadLetterQueue,
  shown: readonly DeadLetter[],
): Promise<DeadLetter[]> {
  if (shown.length === 1) return findDeadLetter(broker, queue, shown[0]!.place);
  const places = new Set(shown.map(placeOf));
  return (await listDeadLetters(broker, queue)).filter(({ place, repeats }) =>
    [place.offset, ...repeats].some((offset) => places.has(`${place.partition}/${offset}`)),
  );
}

function placeOf({ place }: DeadLetter): string {
  return `${place.partition}/${place.offset}`;
}

/** Returns the dead letter at this offset, or none if it is settled. Only its partition is read. */
export async function findDeadLetter(
  broker: FlotillaConnection,
  queue: DeadLetterQueue,
  { partition, offset }: { readonly partition: number; readonly offset: number },
): Promise<DeadLetter[]> {
  const { topic } = queue;
  const [described] = await broker.describeTopics([topic]);
  const skipped = described!.partitions.flatMap((one) =>
    one.partition === partition ? [] : { topic, partition: one.partition },
  );
  const end = await broker.listOffsets({ topic, partition, at: { kind: 'latest' } });
  // The margin covers earlier copies of the dead letter, and records that are appended meanwhile.
  const lastOffsets = end.offset! - offset + LAST_OFFSETS;
  const letters = await listDeadLetters(broker, { ...queue, skipped }, lastOffsets);
  return letters.filter(({ place, repeats }) => [place.offset, ...repeats].includes(offset));
}
