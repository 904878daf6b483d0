/** Says what `archive repair` and `archive reset` do to a partition's archive. */
import type { ArchiveRepair } from '../api/archive-status.ts';
import { showBytes } from '../base/format-units.ts';
import { shellOperand } from '../base/shell-quoting.ts';

const UNDO = 'What is dropped can be restored with `restore --at` for remote.delete.delay.ms.';

export function describeRepair(name: string, repair: ArchiveRepair): string {
  if (repair.kind === 'none') return `The archive of ${name} matches its log.`;
  if (repair.kind === 'unreadable') {
    return `The head of ${name} is unreadable. A reset drops every archived record before offset ${repair.logStartOffset}, where the log starts.`;
  }
  const offsets = showOffsets(repair.from, repair.to);
  if (repair.kind === 'gap') {
    return `The repair of ${name} drops nothing, and records a gap: the leader's log no longer has ${offsets}.`;
  }
  const dropped = `${offsets} (${showBytes(repair.bytes)})`;
  if (repair.kind === 'cut' && repair.generation !== undefined) {
    const topic = name.slice(0, name.lastIndexOf('/'));
    const names = `--topic ${shellOperand(topic)} --as ${shellOperand(`${topic}-before`)}`;
    return `The repair of ${name} sets aside ${dropped}, where the archive differs from the log. They stay until you delete them. To read them: npx flotilla restore --from ${shellOperand(repair.generation)} ${names} --config retention.ms=-1`;
  }
  if (repair.kind === 'cut') {
    return `The repair of ${name} drops ${dropped}, where the archive differs from the log, and keeps the earlier records. ${UNDO}`;
  }
  const lost = showOffsets(repair.from, Math.min(repair.to, repair.logStartOffset));
  return `A reset of ${name} drops ${dropped}, of which the log lacks ${lost}. ${UNDO}`;
}

function showOffsets(from: number, to: number): string {
  return from < to ? `offsets ${from} to ${to - 1}` : 'no offsets';
}
