/**
 * Deliberate bugs in the storage layer, for mutation testing. For example, they delay a write, omit
 * a sync or skip a validation.
 */
import type { Edit, Finder, Mutants } from './mutant.ts';

const crashes = (subject: string): Finder => ({
  kind: 'storage-crashes',
  subject,
  imagesMax: 20_000,
});
const swarm: Finder = { kind: 'swarm', seedsMax: 40 };

const NO_LOG_SYNC: Edit = {
  file: 'storage/segments/segment-files.ts',
  search: "disk.open(this.pathOf(segment), 'write-through')",
  replace: "disk.open(this.pathOf(segment), 'write')",
};

export const STORAGE_MUTANTS: Mutants = {
  'log-not-synced': {
    what: 'writes are acknowledged while they are only in the page cache',
    faults: ['unsynced-acknowledgement'],
    edits: [NO_LOG_SYNC],
    finders: [crashes('log'), swarm],
  },
  'votes-not-synced': {
    what: 'the hard state file is written but not synced',
    faults: ['two-votes'],
    edits: [
      {
        file: 'storage/hard-state-store.ts',
        search: 'await file.write(this.end, [block]);\n    await file.sync();',
        replace: 'await file.write(this.end, [block]);',
      },
    ],
    finders: [crashes('hard-state'), swarm],
  },
  'lost-votes-are-none': {
    what: 'a missing or damaged hard state file counts as empty',
    faults: ['lost-votes'],
    edits: [
      {
        file: 'storage/hard-state-store.ts',
        search: 'const decoded = bytes && decodeHardStateFile(bytes, path);',
        replace:
          'let decoded: ReturnType<typeof decodeHardStateFile> | undefined;\n  try {\n    decoded = bytes && decodeHardStateFile(bytes, path);\n  } catch {\n    decoded = undefined;\n  }',
      },
    ],
    finders: [crashes('damage')],
  },
  'page-cache-trusted': {
    what: 'a restart treats everything readable as durable, without syncing the tail',
    faults: ['page-cache-trusted'],
    edits: [
      {
        file: 'storage/recovery/segment-chain.ts',
        search: 'if (isLast && !isSettled) await',
        replace: 'if (isLast && !isSettled && scan.fault !== undefined) await',
      },
    ],
    finders: [crashes('log')],
  },
  'sync-tried-again': {
    what: 'a failed fsync is retried, and the retry falsely reports success (fsyncgate)',
    faults: ['failed-sync'],
    edits: [
      {
        file: 'storage/segments/segment-files.ts',
        search: 'await file.write(segment.bytes, encoded.chunks);',
        replace: 'await file.write(segment.bytes, encoded.chunks).catch(() => file.sync());',
      },
    ],
    finders: [crashes('faults')],
  },
  'tail-synced-not-rewritten': {
    what: 'after a failed sync the next start only syncs the tail, whose pages look clean',
    faults: ['failed-sync'],
    edits: [
      {
        file: 'storage/recovery/segment-chain.ts',
        search: 'if (tail.length > 0) {',
        replace: 'if (tail.length > 0 && scan.fault !== undefined) {',
      },
    ],
    finders: [crashes('faults')],
  },
  'damage-taken-for-torn': {
    what: 'damage to durable data is truncated as if it were a torn tail',
    faults: ['damage-cut-off'],
    edits: [
      {
        file: 'storage/recovery/segment-chain.ts',
        search: 'if (isAtOrBefore(mark, validEnd) || isJournaled) return;',
        replace: 'return;',
      },
    ],
    finders: [crashes('damage')],
  },
  'torn-taken-for-damage': {
    what: 'a torn tail is treated as damage, so every power failure loses the replica',
    faults: ['torn-write'],
    edits: [
      {
        file: 'storage/recovery/segment-chain.ts',
        search: 'if (isAtOrBefore(mark, validEnd) || isJournaled) return;',
        replace: 'if (isJournaled) return;',
      },
    ],
    finders: [crashes('log')],
  },
  'lost-segment-not-missed': {
    what: 'a log opens without an error although its newest segment is missing',
    faults: ['lost-file'],
    edits: [
      {
        file: 'storage/recovery/recover-partition-log.ts',
        search: 'if (newest !== undefined && !segmentNames.includes(newest)) {',
        replace: 'if (newest === undefined && names.includes(REWRITE)) {',
      },
    ],
    finders: [crashes('damage')],
  },
  'journal-vouches-for-files': {
    what: 'entries synced in the journal count as synced in the files of the log',
    faults: ['page-cache-trusted'],
    edits: [
      {
        file: 'storage/recovery/scan-segment.ts',
        search: 'if (seal.isMarkOfJournal !== true) this.fileMark',
        replace: 'this.fileMark',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/acknowledged-data.test.ts',
        title: 'fsync fails and the machine later',
      },
    ],
  },
  'earlier-log-served': {
    what: 'a stale sector with valid entries of an earlier log is served',
    faults: ['wrong-bytes'],
    edits: [
      {
        file: 'storage/reading/log-reader.ts',
        search: 'if (last !== undefined && this.files.termAt(last.end) !== last.term) {',
        replace: 'if (last !== undefined && this.files.termAt(last.end) === undefined) {',
      },
    ],
    finders: [crashes('damage')],
  },
  'foreign-bytes-served': {
    what: 'a misdirected write from another partition is accepted as valid',
    faults: ['wrong-bytes'],
    edits: [
      {
        file: 'storage/segments/segment-block-header.ts',
        search: 'return false;\n  return true;',
        replace: 'return true;\n  return true;',
      },
    ],
    finders: [crashes('damage')],
  },
  'batch-checksum-skipped': {
    what: 'the checksum of a batch is not verified when it is read',
    faults: ['wrong-bytes'],
    edits: [
      {
        file: 'storage/segments/read-segment-blocks.ts',
        search: "return entry.kind !== 'batch' || crcIsTrue(entry.bytes);",
        replace: 'return true;',
      },
    ],
    finders: [crashes('damage'), { kind: 'swarm', firstSeed: 123, seedsMax: 80 }],
  },
  'name-not-synced': {
    what: 'a new segment is synced, but its directory is not',
    faults: ['unsynced-name'],
    edits: [
      {
        file: 'storage/segments/segment-files.ts',
        search:
          'await this.modules.disk.syncDirectory(this.options.directory);\n    this.isNameNew = false;',
        replace: 'this.isNameNew = false;',
      },
    ],
    finders: [crashes('log')],
  },
  'rename-not-synced': {
    what: 'a file is replaced without syncing its directory',
    faults: ['unsynced-name'],
    edits: [
      {
        file: 'storage/disk/checksummed-binary-file.ts',
        search:
          'await disk.rename(temporary, `${directory}/${name}`);\n  await disk.syncDirectory(directory);',
        replace: 'await disk.rename(temporary, `${directory}/${name}`);',
      },
    ],
    finders: [crashes('all')],
  },
  'rename-before-sync': {
    what: 'a file is renamed into place before its content is synced',
    faults: ['unsynced-name'],
    edits: [
      {
        file: 'storage/disk/checksummed-binary-file.ts',
        search: 'await file.write(0, [bytes]);\n    await file.sync();',
        replace: 'await file.write(0, [bytes]);',
      },
    ],
    finders: [crashes('all')],
  },
  'base-stored-after-removal': {
    what: 'retention removes segments before the checkpoint for the new log start is stored',
    faults: ['retention'],
    edits: [
      {
        file: 'storage/segmented-log.ts',
        search: 'await this.files.storeBase(start);\n    // The log was reset',
        replace:
          'await this.files.removeFirst(start.base.position);\n    await this.files.storeBase(start);\n    // The log was reset',
      },
      {
        file: 'storage/segments/segment-files.ts',
        search: '  async dropBelowBase(',
        replace:
          '  async removeFirst(below: Position): Promise<void> {\n    const first = this.segments[0];\n    if (first === undefined || isBefore(below, first.end)) return;\n    this.segments.shift();\n    await this.removeSegment(first);\n  }\n\n  async dropBelowBase(',
      },
    ],
    finders: [crashes('log')],
  },
  'reserve-kept': {
    what: 'the reserve file is not released when the disk is full',
    faults: ['full-disk'],
    edits: [
      {
        file: 'storage/disk/reserved-space.ts',
        search: 'return this.empty();\n    });',
        replace: 'return Promise.resolve();\n    });',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/segmented-log.test.ts',
        title: 'does not prevent retention from deleting old',
      },
    ],
  },
  'uncommitted-dropped': {
    what: 'retention deletes synced records even if they are not committed',
    faults: ['retention'],
    edits: [
      {
        file: 'storage/segmented-log.ts',
        search:
          'const limit = earlier(committed, this.synced);\n      const count = segmentsToDrop(',
        replace:
          'const limit = later(committed, this.synced);\n      const count = segmentsToDrop(',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/segmented-log.test.ts',
        title: 'retention|leaves the log start unchanged when old',
      },
    ],
  },
  'failed-cut-ignored': {
    what: 'a truncation that fails is not noticed',
    faults: ['failed-truncation'],
    edits: [
      {
        file: 'storage/segments/segment-files.ts',
        search:
          'await file.truncate(filePosition);\n      await file.sync();\n      this.file = file;',
        replace:
          'await file.truncate(filePosition).catch(() => undefined);\n      await file.sync();\n      this.file = file;',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/segmented-log.test.ts',
        title: 'during a truncation causes a log failure',
      },
    ],
  },
  'persisted-beyond-a-cut': {
    what: 'a completed write is reported as durable although a truncation below its end is queued',
    faults: ['late-completion'],
    edits: [
      {
        file: 'storage/segmented-log.ts',
        search: 'const position = this.queue.cutAt(diskEnd);',
        replace: 'const position = earlier(diskEnd, this.last);',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'contract/log.test.ts',
        title: 'never reports truncated entries as durable',
      },
    ],
  },
  'kept-part-not-rewritten': {
    what: 'a truncation within a sealed run removes the kept entries from disk before rewriting them',
    faults: ['half-change'],
    edits: [
      {
        file: 'storage/segments/segment-files.ts',
        search:
          'await space.find(() => replaceFile(disk, directory, REWRITE, intent), { isPriority: true });',
        replace: '',
      },
      {
        file: 'storage/recovery/directory-repair.ts',
        search: 'await disk.remove(`${directory}/${REWRITE}`);',
        replace: 'await removeIfThere(disk, `${directory}/${REWRITE}`);',
      },
    ],
    finders: [crashes('log')],
  },
  'leftovers-before-swap': {
    what: 'recovery deletes temporary files before it finishes a segment swap, and so deletes the new segment',
    faults: ['half-change'],
    edits: [
      {
        file: 'storage/recovery/recover-partition-log.ts',
        search: 'if (names.includes(SWAP)) {',
        replace:
          'if (names.includes(SWAP)) {\n    for (const name of names) {\n      if (name.endsWith(TEMPORARY_SUFFIX)) await disk.remove(`${directory}/${name}`);\n    }',
      },
    ],
    finders: [crashes('log')],
  },
  'swap-taken-for-done': {
    what: 'recovery deletes replaced segments although the new one is damaged',
    faults: ['half-change'],
    edits: [
      {
        file: 'storage/segments/segment-swap.ts',
        search: 'if (path !== undefined && (await isWhole(disk, path, swap))) {',
        replace: 'if (path === logPath(directory, name) || (await isWhole(disk, path!, swap))) {',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/segments/segment-rewriter.test.ts',
        title: 'leaves the whole log readable',
      },
    ],
  },
  'whole-gap-cut': {
    what: 'a truncation inside a gap removes the whole gap',
    faults: ['half-change'],
    edits: [
      {
        file: 'model/compaction-gap-entry.ts',
        search: 'if (part !== undefined) entries.push(part);',
        replace: '',
      },
    ],
    finders: [
      { kind: 'tests', file: 'contract/log.test.ts', title: 'in the middle of an offset gap' },
    ],
  },
  'cut-not-in-journal': {
    what: 'truncated entries stay in the journal, where the next start finds them',
    faults: ['half-change'],
    edits: [
      {
        file: 'storage/journal/journal-member.ts',
        search:
          'await put().catch((error: unknown) => (isOutOfSpace(error) ? Promise.reject(error) : put()));',
        replace: '',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/journal.test.ts',
        title: 'does not restore truncated entries after a',
      },
    ],
  },
  'journal-gone-too-early': {
    what: 'a journal file is deleted before the logs have written its entries',
    faults: ['half-change'],
    edits: [
      {
        file: 'storage/journal/journal-files.ts',
        search: '(this.needed.oldest ?? end) >= end ? oldest : undefined',
        replace: 'oldest',
      },
    ],
    finders: [
      { kind: 'tests', file: 'unit/storage/journal.test.ts', title: 'no journal file until' },
    ],
  },
  'torn-journal-write-trusted': {
    what: 'a torn journal write is accepted although it contains stale items of the reused file',
    faults: ['half-change'],
    edits: [
      {
        file: 'storage/journal/journal-format.ts',
        search: 'itemsCrc !== 0 && itemsCrc !== checksums.crc',
        replace: 'itemsCrc !== 0 && checksums.crc === -1',
      },
    ],
    finders: [crashes('journal')],
  },
  'lost-journal-file-not-missed': {
    what: 'the broker starts although its newest journal file is missing',
    faults: ['lost-file'],
    edits: [
      {
        file: 'storage/journal/journal-reader.ts',
        search: 'from <= to && this.nextSequence <= to',
        replace: 'from > to && this.nextSequence <= to',
      },
    ],
    finders: [crashes('journal')],
  },
  'journal-tail-only-read': {
    what: 'at startup, the broker reads the last journal write from the page cache without syncing it',
    faults: ['page-cache-trusted'],
    edits: [
      {
        file: 'storage/journal/journal.ts',
        search: 'await make(file);\n    await file.sync();',
        replace: 'await make(file);',
      },
    ],
    finders: [crashes('journal')],
  },
  'seam-skips': {
    what: 'a read that reaches the end of a segment skips one offset',
    faults: ['skipped-record'],
    edits: [
      {
        file: 'storage/reading/log-reader.ts',
        search: 'segment.start.nextOffset <= offset);',
        replace: 'segment.start.nextOffset < offset);',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/segmented-log.test.ts',
        title: 'fetching from any offset',
      },
    ],
  },
  'repair-without-clean-stop': {
    what: 'a power failure during a repair makes the next start truncate the rest of the log',
    faults: ['damage-cut-off'],
    edits: [
      {
        file: 'storage/segments/segment-files.ts',
        search: 'await this.stopCleanly();\n        fault =',
        replace: 'fault =',
      },
    ],
    finders: [{ kind: 'tests', file: 'unit/storage/recovery/log-repairer.test.ts' }],
  },
  'old-damage-stays': {
    what: 'an unreadable old range is not repaired',
    faults: ['bad-sector'],
    edits: [
      {
        file: 'partition/repair-entries.ts',
        search: 'if (entry === undefined) return undefined;',
        replace: 'if (entry === undefined || from.nextOffset > 0) return undefined;',
      },
    ],
    finders: [{ kind: 'tests', file: 'sim/storage/compaction-repair.test.ts' }],
  },
  'no-file-no-log': {
    what: 'briefly running out of file descriptors permanently fails logs that roll a segment',
    faults: ['no-descriptor'],
    edits: [
      {
        file: 'storage/disk/descriptor-retry-disk.ts',
        search: 'if (!isPassing || this.isGivenUp) throw error;',
        replace: 'if (isPassing || this.isGivenUp) throw error;',
      },
    ],
    finders: [{ kind: 'swarm', firstSeed: 88, seedsMax: 1 }],
  },
  'repair-not-awaited': {
    what: 'a repair forgets the end of the log while it is still writing',
    faults: ['damage-cut-off'],
    edits: [
      {
        file: 'storage/segments/segment-files.ts',
        search: 'fault = await overwrite(',
        replace: 'void overwrite(',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/recovery/log-repairer.test.ts',
        title: 'is protected by the recorded end',
      },
    ],
  },
  'backlog-between-ticks': {
    what: 'bytes that are appended between two ticks do not count toward the memory limit',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'partition/unsynced-backlog.ts',
        search: 'this.bytes += batch.length;',
        replace: 'void batch;',
      },
    ],
    finders: [{ kind: 'tests', file: 'sim/storage/slow-disk.test.ts', title: 'between two ticks' }],
  },
  'set-aside-left-open': {
    what: 'the copy of a log that is set aside is never closed',
    faults: ['no-descriptor'],
    edits: [{ file: 'host/files/set-aside-logs.ts', search: 'await copy.close();', replace: '' }],
    finders: [
      { kind: 'tests', file: 'unit/host/files/set-aside-logs.test.ts', title: 'stays open' },
    ],
  },
  'disk-error-fails-shutdown': {
    what: 'a disk error while a clean shutdown is recorded fails the shutdown, although all entries are durable',
    faults: ['bad-sector'],
    edits: [
      {
        file: 'storage/segmented-log.ts',
        search: 'await unless(isDiskFault, step,',
        replace: 'await unless(isOutOfSpace, step,',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'unit/storage/segmented-log.test.ts',
        title: 'does not fail the shutdown',
      },
    ],
  },
};
