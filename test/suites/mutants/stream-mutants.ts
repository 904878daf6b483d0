/** Bugs in durable streams that their failover simulation must find (docs/internals/streams.md). */
import type { KnownFault } from '../../support/known-faults.ts';
import type { Mutant, Mutants } from './mutant.ts';

function mutant(
  what: string,
  fault: KnownFault,
  file: string,
  search: string,
  replace: string,
): Mutant {
  return {
    what,
    faults: [fault],
    edits: [{ file: `features/streams/${file}`, search, replace }],
    finders: [{ kind: 'tests', file: 'sim/streams/failover.test.ts' }],
  };
}

export const STREAM_MUTANTS: Mutants = {
  'stream-append-resent': {
    ...mutant(
      'an append to a stream is sent again after a lost response, although its record was committed',
      'unknown-as-failed',
      'write-forwarding.ts',
      'if (outcome !== undefined) return outcome;',
      '',
    ),
    finders: [{ kind: 'tests', file: 'sim/streams/streams.test.ts', title: 'response is lost' }],
  },
  'stream-read-not-confirmed': mutant(
    'a broker reads a stream from its table without asking the leader for the end of the log',
    'stale-answer',
    'partition-reads.ts',
    'await this.partition.catchUp();',
    'if (!this.partition.isLoaded) await this.partition.catchUp();',
  ),
  'stream-tombstone-omitted': {
    ...mutant(
      'a checkpoint has no tombstones for deleted streams',
      'deleted-records-return',
      'checkpoint-writer.ts',
      'add(key, valueOf(table, key));',
      'if (table.rows.has(key)) add(key, valueOf(table, key));',
    ),
    finders: [
      {
        kind: 'tests',
        file: 'sim/streams/streams.test.ts',
        title: 'reads only the records after the checkpoint',
      },
    ],
  },
  'stream-span-skipped': mutant(
    'a read of a stream follows only one link back, and misses the earlier spans',
    'skipped-record',
    'span-reader.ts',
    'span = span[0] > from ?',
    'span = span[0] > from && spans.length < 2 ?',
  ),
};
