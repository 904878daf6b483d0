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
import { askShare } from '../../client/share/send-request.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { count } from '../format-values.ts';

const SKIPPED: Readonly<Record<SkipReason, string>> = {
  foreign:
    'The record would go to a topic that this group does not read, or that you may not describe.',
  lacking: 'The record no longer exists in any topic.',
  mismatched:
    'The dead letter differs from the record at that offset: it is forged, or the topic was recreated.',
  unverified:
    'The original record is gone, so the copy in the dead letter cannot be verified. Check it, then select both checkboxes.',
};

interface Selection {
  /** The partition and offset of one dead letter in its topic. Undefined selects all of them. */
  readonly place: { readonly partition: number; readonly offset: number } | undefined;
  /** How many offsets to search at the end of each partition. Default: all. */
  readonly lastOffsets?: number;
}

/** Lists the dead letters again first, because someone else may have settled them meanwhile. */
export function changeDeadLetters(
  action: 'retry' | 'delete',
  queue: DeadLetterQueue,
  { place, lastOffsets }: Selection,
): Promise<void> {
  const isSelected = (one: DeadLetter): boolean =>
    place === undefined ||
    (one.place.partition === place.partition &&
      [one.place.offset, ...one.repeats].includes(place.offset));
  return write(async (broker) => {
    const letters = (await listDeadLetters(broker, queue, lastOffsets)).filter(isSelected);
    if (letters.length === 0) {
      const subject = place === undefined ? 'Every dead letter' : 'This dead letter';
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
    for await (const step of change(writer, queue, letters)) {
      done += step.settled.length;
      skipped.push(...step.skipped);
      // These come before any write. As in the CLI, one of them refuses the whole retry.
      if (skipped[0]?.reason === 'foreign') break;
    }
    if (skipped[0] === undefined) return;
    const { id, reason } = skipped[0];
    const progress = `Retried ${count(done)} of ${count(letters.length)}. ${id}: `;
    throw new Error(`${place === undefined ? progress : ''}${SKIPPED[reason]}`);
  });
}
