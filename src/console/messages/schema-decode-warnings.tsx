/**
 * Explains why keys or values that reference a schema are shown as raw bytes. Each cause is shown
 * once per search.
 */
import { signal } from '@preact/signals';
import { UserText } from '../components/untrusted-text.tsx';
import type { DecodeNotice } from './reader/registered-values.ts';

const NOTICES_MAX = 3;

const notices = signal<readonly DecodeNotice[]>([]);

export function addDecodeNotice(notice: DecodeNotice): void {
  const known = notices.peek().filter(({ topic }) => topic === notice.topic);
  if (known.length >= NOTICES_MAX || known.some(({ cause }) => cause === notice.cause)) return;
  notices.value = [...known, notice];
}

export function clearDecodeNotices(): void {
  notices.value = [];
}

export function DecodeNotices({ topic }: { readonly topic: string }) {
  return (
    <>
      {notices.value
        .filter((notice) => notice.topic === topic)
        .map(({ cause, text }) => (
          <p key={cause} class="quiet" role="status">
            <UserText text={text} />
          </p>
        ))}
    </>
  );
}
