/** Mutants of `cluster recover`. */
import type { Finder, Mutants } from './mutant.ts';

const sim = (file: string, title: string): Finder => ({
  kind: 'tests',
  file: `sim/${file}.test.ts`,
  title,
});

const SURVEY = 'broker/recovery/survey.ts';
const IMPORT_WAIT = 'features/archive/import-wait.ts';

export const RECOVERY_MUTANTS: Mutants = {
  'stored-survivors-ignored': {
    what: 'a stale survivor finishes a recovery without a survivor that its metadata does not list',
    faults: ['lossy-recovery'],
    edits: [
      {
        file: SURVEY,
        search: 'broker.recovery.isUnfinished ? host.peers.removal.survivors : []',
        replace: '[]',
      },
    ],
    finders: [sim('cluster/cluster-recovery', 'although it knows only its id')],
  },
  'unknown-survivor-ignored': {
    what: 'a stale survivor starts a recovery although a broker that it does not know has called',
    faults: ['lossy-recovery'],
    edits: [{ file: SURVEY, search: 'host.peers.unknownPeer !== undefined', replace: 'false' }],
    finders: [sim('cluster/cluster-recovery', 'joined while')],
  },
  'importing-replica-skipped': {
    what: 'a recovery takes a replica that is importing from the archive for one that has a leader',
    faults: ['lossy-recovery'],
    edits: [{ file: SURVEY, search: ' && row.inSync.length > 0', replace: '' }],
    finders: [sim('archive/recovery-wait', 'still importing')],
  },
  'slow-bucket-given-up': {
    what: 'the wait for the archive counts the total time, although the bucket makes progress',
    faults: ['lossy-recovery'],
    edits: [{ file: IMPORT_WAIT, search: 'else this.progressed(id);', replace: '' }],
    finders: [sim('archive/recovery-wait', 'a slow bucket delivers everything')],
  },
  'archive-wait-forgotten': {
    what: 'a survivor that restarts forgets how long the operator wanted to wait for the archive',
    faults: ['lossy-recovery'],
    edits: [
      {
        file: 'features/archive/stored-wait.ts',
        search: 'if (header === HEADER) this.ms = Number(ms);',
        replace: '',
      },
    ],
    finders: [sim('archive/recovery-wait', 'a longer wait outlasts a restart')],
  },
};
