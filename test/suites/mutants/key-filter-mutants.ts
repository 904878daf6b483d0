/** Bugs in the index and the cache of filtered readers (docs/internals/key-filters.md). */
import type { KnownFault } from '../../support/known-faults.ts';
import type { Finder, Mutant, Mutants } from './mutant.ts';

const SWARM: Finder = { kind: 'tests', file: 'sim/feeds/swarm.test.ts' };
const UNIT: Finder = { kind: 'tests', file: 'unit/gateway/key-filters.test.ts' };
const cache = (title: string): Finder => ({
  kind: 'tests',
  file: 'unit/gateway/key-cache.test.ts',
  title,
});
const readers = (title: string): Finder => ({
  kind: 'tests',
  file: 'sim/feeds/readers.test.ts',
  title,
});

function mutant(
  what: string,
  [file, search, replace]: readonly [string, string, string],
  finder: Finder,
  fault: KnownFault = 'skipped-record',
): Mutant {
  const edits = [{ file: `gateway/key-filters/${file}`, search, replace }];
  return { what, faults: [fault], edits, finders: [finder] };
}

export const KEY_FILTER_MUTANTS: Mutants = {
  'key-index-drops-others': mutant(
    'a reader that leaves the key index removes the others with its pattern',
    ['key-index.ts', ' && others.size === 0', ''],
    UNIT,
  ),
  'key-index-first-length': mutant(
    'the key index stops at the shortest prefix that matches',
    ['key-index.ts', 'if (ofPrefix) found(ofPrefix);', 'if (ofPrefix) { found(ofPrefix); break; }'],
    SWARM,
  ),
  'key-index-old-token': mutant(
    'a waiting reader stays indexed under the keys of its previous token',
    ['connection-readers.ts', 'for (const reader of this.all()) reader.updatePatterns();', ''],
    readers('keys of a new token'),
  ),
  'tail-joined-late': mutant(
    'a reader joins a tail that has passed its records',
    ['partition-tail.ts', ' && matches.length === 0', ''],
    SWARM,
  ),
  'tail-progress-past-matches': mutant(
    'a poll that is cut to its size still moves the reader to the tail',
    ['partition-tail.ts', 'batches.length < unread.length || ', ''],
    UNIT,
  ),
  'tail-progress-withheld': mutant(
    'a filtered table that syncs waits for the periodic progress report',
    ['connection-readers.ts', 'this.reportProgress(readers);', ''],
    readers('wait for no timer'),
    'stuck-consumer',
  ),
  'key-cache-spans-gap': mutant(
    'the key cache claims offsets between two reads that it has not seen',
    ['cached-log.ts', ' && last.end >= start', ''],
    UNIT,
  ),
  'key-cache-spans-epochs': mutant(
    'a reader skips ahead by the key cache although its own position was truncated',
    ['filtered-reader.ts', ' && continues(from, search)', ''],
    UNIT,
  ),
  'key-cache-hides-trim': mutant(
    'a reader skips deleted offsets by the key cache, and reports no gap',
    ['filtered-reader.ts', 'usesCache && from.offset < result.logStartOffset', 'false'],
    UNIT,
  ),
  'fingerprint-first-span': mutant(
    'a lookup returns only the first span with a fingerprint, which may be a collision',
    ['key-block.ts', 'at < sorted.length && ', 'at < sorted.length && spans.length === 0 && '],
    SWARM,
  ),
  'fingerprint-cut-missing': mutant(
    'a block that has given up its keys reports no match for a cut that it lacks',
    ['key-block.ts', 'if (spans === undefined) return undefined;', 'if (!spans) continue;'],
    cache('small blocks'),
  ),
  'fingerprint-beyond-prefix': mutant(
    'a prefix is looked up among the fingerprints of a longer part of the keys',
    ['fingerprints.ts', 'return reachesCut ?', 'return reachesCut || true ?'],
    cache('small blocks'),
  ),
  'seal-drops-last-span': mutant(
    'sealing a block of the key cache loses its last batches',
    ['key-block.ts', 'isShort && row < spans', 'isShort'],
    SWARM,
  ),
  'uncached-batch-skipped': mutant(
    'a batch with too many keys for the cache matches no reader',
    ['key-block.ts', 'this.endsUnknown ? [this.spans - 1] : []', '[] as number[]'],
    cache('too many keys'),
  ),
  'scan-survives-error': mutant(
    'readers keep waiting for a shared scan whose fetch has failed',
    ['filtered-reader.ts', 'if (scan) scans.end(scan, false);', ''],
    cache('learns of its error'),
    'stuck-consumer',
  ),
};
