/** What `cluster recover` and health say while a recovery waits for the archive. */
import { showDuration } from '../../base/format-units.ts';
import type { ImportStall } from '../recovery-plan.ts';

const ARCHIVE_WAIT_CHOICES =
  'To wait longer, run `cluster recover --archive-wait 1h`; to go on without them, use `--archive-wait 0`';

/** The text follows "Broker N", and has no final period. */
export function showImportStall({ leftMs, reason }: ImportStall): string {
  const when = leftMs === 0 ? 'if its request fails' : `in ${showDuration(leftMs)}`;
  return `waits for the archive, and continues the recovery without it ${when}: ${reason}. Newer records may be only there. ${ARCHIVE_WAIT_CHOICES}`;
}
