import type { DecodeFailure } from './record-decoder.ts';

/** What `flotilla consume` and the console say about a failure. It contains no characters that a terminal would act on. */
export function decodeNotice(
  { partition, offset }: { readonly partition: number; readonly offset: number },
  { part, schemaId, reason }: DecodeFailure,
): string {
  const printable = reason.replaceAll(/[\p{C}\u2028\u2029]/gu, '?');
  return `The ${part} at offset ${offset} of partition ${partition} (schema ${schemaId}) is not decoded. ${printable}`;
}
