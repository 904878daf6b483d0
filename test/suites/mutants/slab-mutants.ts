/** For each holder of pooled memory, a bug that releases it too early. */
import type { Edit, Mutant, Mutants } from './mutant.ts';

function early(what: string, title: string, edit: Edit): Mutant {
  const file = 'unit/storage/memory/holders.test.ts';
  return {
    what,
    faults: ['reused-buffer'],
    edits: [edit],
    finders: [{ kind: 'tests', file, title }],
  };
}

export const SLAB_MUTANTS: Mutants = {
  'segment-lease-ends-early': early(
    'a slab is reused during a segment write',
    'write keeps its slab',
    {
      file: 'storage/segments/segment-files.ts',
      search: 'await file.write(segment.bytes, encoded.chunks);',
      replace: 'lease.release(); await file.write(segment.bytes, encoded.chunks);',
    },
  ),
  'journal-lease-ends-early': early(
    'a slab is reused during a journal write',
    'write keeps its slab',
    {
      file: 'storage/journal/journal.ts',
      search: 'this.gather(writes);',
      replace: 'this.gather(writes); this.frame.release();',
    },
  ),
  'tail-releases-early': early(
    'a truncation releases a batch that is being written',
    'the tail keeps',
    {
      file: 'storage/reading/log-tail-cache.ts',
      search: 'entry.pooled.unpool();',
      replace: 'entry.pooled.release();',
    },
  ),
  'read-cache-releases-early': early(
    'the read cache releases batches that it still serves',
    'the read cache keeps',
    {
      file: 'storage/reading/read-cache.ts',
      search: 'read.bytes = bytes;',
      replace: 'read.bytes = bytes; for (const batch of read.batches) batch.release();',
    },
  ),
  'reader-gets-slab': early('a reader gets a view of a slab instead of a copy', 'a reader keeps', {
    file: 'storage/memory/slab-pool.ts',
    search: 'this.share(new Uint8Array(this.view()))',
    replace: 'this.share(this.view())',
  }),
};
