import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { DeadLetterReader } from '../../client/dead-letters/dead-letter-reader.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import type { DeadLetterQueue } from '../../client/dead-letters/list-dead-letters.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { connection } from '../broker-client/broker-connection.ts';
import { previewOf } from '../messages/value/detect-content-type.ts';

const VALUE_BYTES_MAX = 200;

/** The beginning of a record's value, or a note that says why there is none to show. */
export type LetterValue = { readonly text: string } | { readonly note: string };

export function placeOf({ place }: DeadLetter): string {
  return `${place.partition}/${place.offset}`;
}

/** Reads the values of `letters`, which a listing omits. They are keyed by `placeOf`. */
export function useLetterValues(
  { groupType, topic, decompress }: DeadLetterQueue,
  letters: readonly DeadLetter[],
): ReadonlyMap<string, LetterValue> {
  const values = useSignal<ReadonlyMap<string, LetterValue>>(new Map());
  const broker = connection.value;
  useEffect(() => {
    if (broker === undefined) return undefined;
    let isWanted = true;
    const read = async (): Promise<void> => {
      const reader = new DeadLetterReader(broker, decompress);
      const found = new Map<string, LetterValue>();
      for (const letter of letters.toSorted((a, b) => a.place.offset - b.place.offset)) {
        const value = await reader
          .failedRecordOf(groupType, letter)
          .then(valueOf, ({ message }: Error) => ({ note: message }));
        if (!isWanted) return;
        found.set(placeOf(letter), value);
      }
      values.value = found;
    };
    void read();
    return () => void (isWanted = false);
  }, [broker, topic, letters.map(placeOf).join()]);
  return values.value;
}

function valueOf(record: RecordView | undefined): LetterValue {
  if (record === undefined) return { note: 'The record is gone.' };
  const { value } = record;
  if (value === null) return { note: 'The value is null.' };
  const text = previewOf(value.subarray(0, VALUE_BYTES_MAX), value.length);
  return { text: value.length > VALUE_BYTES_MAX ? `${text}…` : text };
}
