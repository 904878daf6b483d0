import { ARCHIVE_MUTANTS } from './archive-mutants.ts';
import { BROKER_MUTANTS } from './broker-mutants.ts';
import { CLIENT_MUTANTS } from './client-mutants.ts';
import { COMPACTION_MUTANTS } from './compaction-mutants.ts';
import { CONSUMER_MUTANTS } from './consumer-mutants.ts';
import { FORMATION_MUTANTS } from './formation-mutants.ts';
import { DELETION_MUTANTS } from './deletion-mutants.ts';
import { GROUP_MUTANTS } from './group-mutants.ts';
import { KEY_FILTER_MUTANTS } from './key-filter-mutants.ts';
import type { Mutants } from './mutant.ts';
import { RAFT_MUTANTS } from './raft-mutants.ts';
import { RECOVERY_MUTANTS } from './recovery-mutants.ts';
import { SCENARIO_MUTANTS } from './scenario-mutants.ts';
import { SHARE_MUTANTS } from './share-mutants.ts';
import { SLAB_MUTANTS } from './slab-mutants.ts';
import { STORAGE_MUTANTS } from './storage-mutants.ts';
import { STREAM_MUTANTS } from './stream-mutants.ts';
import { TRANSACTION_MUTANTS } from './transaction-mutants.ts';

/** All mutants, by name. */
export const MUTANTS: Mutants = {
  ...RAFT_MUTANTS,
  ...STORAGE_MUTANTS,
  ...SLAB_MUTANTS,
  ...BROKER_MUTANTS,
  ...GROUP_MUTANTS,
  ...COMPACTION_MUTANTS,
  ...TRANSACTION_MUTANTS,
  ...CONSUMER_MUTANTS,
  ...CLIENT_MUTANTS,
  ...SHARE_MUTANTS,
  ...SCENARIO_MUTANTS,
  ...FORMATION_MUTANTS,
  ...ARCHIVE_MUTANTS,
  ...RECOVERY_MUTANTS,
  ...DELETION_MUTANTS,
  ...STREAM_MUTANTS,
  ...KEY_FILTER_MUTANTS,
};
