import { decodeCommitNote, keyHashOf } from '../../src/model/commit-note.ts';

/** Returns a test of whether an offset commit calls a record finished. */
export function callsFinished(
  committed: number,
  metadata: string,
): (offset: number, key: string | null) => boolean {
  const { end = committed, unfinished = [] } = decodeCommitNote(committed, metadata) ?? {};
  return (offset, key) => {
    const hash = key === null ? undefined : keyHashOf(Buffer.from(key));
    const isListed = unfinished.some((entry) =>
      entry.keyHash === undefined
        ? entry.offset === offset
        : entry.keyHash === hash && entry.offset <= offset,
    );
    return offset < end && !isListed;
  };
}
