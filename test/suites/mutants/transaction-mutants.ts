/**
 * Deliberate bugs in the transaction code, which the tests must detect. Most of them are real bugs
 * from Kafka or Redpanda. For those, the test title contains the issue number.
 */
import type { Finder, Mutants } from './mutant.ts';

const tests = (file: string, title: string): Finder => ({ kind: 'tests', file, title });
const traps = (title: string): Finder => tests('sim/transactions/edge-cases.test.ts', title);
const events = (title: string): Finder => tests('sim/transactions/events.test.ts', title);
const expiry = (title: string): Finder => tests('sim/transactions/expiry.test.ts', title);
const lastValues = (title: string): Finder => tests('sim/transactions/last-values.test.ts', title);
/**
 * 40,008 is the first seed of the short simulation runs that includes transactions. 40,012 is the
 * first that includes both transactions and compaction.
 */
const SWARM: Finder = { kind: 'swarm', firstSeed: 40_008, seedsMax: 40 };
const COMPACTING_SWARM: Finder = { kind: 'swarm', firstSeed: 40_012, seedsMax: 40 };

export const TRANSACTION_MUTANTS: Mutants = {
  'unverified-write': {
    what: 'a partition accepts a write from an old client that belongs to no open transaction',
    faults: ['hanging-transaction'],
    edits: [
      {
        file: 'features/transactions/state/coordinator-state-transitions.ts',
        search: "if (state.phase === 'Ongoing' && has(state, partition)) {",
        replace: 'if (true) {',
      },
      {
        file: 'partition/transactions/producer-verifications.ts',
        search: 'if (transactionNumber <= ended) return;',
        replace: '',
      },
    ],
    finders: [traps('after the abort'), SWARM],
  },
  'overtaken-admission': {
    what: "a write is accepted on the basis of the coordinator's verification although the transaction marker arrived first",
    faults: ['hanging-transaction'],
    edits: [
      {
        file: 'partition/transactions/producer-verifications.ts',
        search: 'if (transactionNumber <= ended) return;',
        replace: '',
      },
    ],
    finders: [traps('if the transaction is aborted while the')],
  },
  'admission-outlives-marker': {
    what: 'a producer may keep writing after its marker without verification by the coordinator',
    faults: ['hanging-transaction'],
    edits: [
      {
        file: 'partition/transactions/producer-verifications.ts',
        search: 'this.admitted.delete(producerId);',
        replace: '',
      },
    ],
    finders: [traps('after the abort'), SWARM],
  },
  'late-marker': {
    what: 'a duplicate transaction marker ends the next open transaction of its producer',
    faults: ['torn-transaction'],
    edits: [
      {
        file: 'partition/transactions/write-marker.ts',
        search: 'last !== undefined && marker.transactionNumber <= last.transactionNumber',
        replace:
          'last !== undefined && table.openOf(marker.producerId) === undefined && marker.transactionNumber <= last.transactionNumber',
      },
    ],
    finders: [traps('in a data partition or in __consumer_offsets')],
  },
  'late-marker-in-group': {
    what: 'a duplicate transaction marker commits or aborts the pending offsets of the next transaction',
    faults: ['torn-transaction'],
    edits: [
      {
        file: 'features/groups/state/group-image.ts',
        search: 'if (this.pending.hasEnded(producerId, transactionNumber)) return;',
        replace: '',
      },
    ],
    finders: [traps('in a data partition or in __consumer_offsets')],
  },
  'late-end': {
    what: 'an EndTxn on an old connection ends the next transaction',
    faults: ['torn-transaction'],
    edits: [
      {
        file: 'gateway/kafka/handlers/end-txn.ts',
        search: '!raisesEpoch && at.transactions.isLateEnd(producer)',
        replace: 'false',
      },
    ],
    finders: [tests('sim/kafka/transactions.test.ts', 'late on an old connection')],
  },
  'repeated-marker-refused': {
    what: 'a partition rejects a marker that it already has',
    faults: ['hanging-transaction'],
    edits: [
      {
        file: 'partition/transactions/write-marker.ts',
        search:
          'return replica.awaitWritten({ ...last, baseOffset: last.offset, count: 1 }, wait);',
        replace: "throw new BrokerError('INVALID_PRODUCER_EPOCH');",
      },
    ],
    finders: [traps('a transaction completes even if the response to'), SWARM],
  },
  'epoch-overflow': {
    what: 'a producer is given the maximum epoch, so no higher epoch is left to fence it',
    faults: ['failed-producer'],
    edits: [
      {
        file: 'features/transactions/state/coordinator-state-transitions.ts',
        search: 'const FENCING_EPOCH = PRODUCER_EPOCH_MAX;',
        replace: 'const FENCING_EPOCH = PRODUCER_EPOCH_MAX + 1;',
      },
    ],
    finders: [traps('epochs run out')],
  },
  'stable-offset-ahead': {
    what: 'the last stable offset passes a transaction whose marker is not committed yet',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'partition/transactions/transaction-table.ts',
        search: 'return this.open.values().next().value!.firstOffset;',
        replace:
          'return [...this.open.values()].find((one) => this.openOf(one.producerId) === one)?.firstOffset ?? Infinity;',
      },
    ],
    finders: [traps('during or after a leader election'), SWARM],
  },
  'stable-offset-lags': {
    what: 'the transaction table learns of a commit one step late',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'partition/producer-table.ts',
        search: 'this.transactions.commit(upTo);',
        replace: 'this.transactions.commit(this.committedOffset);',
      },
    ],
    finders: [traps('during or after a leader election'), SWARM],
  },
  'snapshot-without-open': {
    what: 'checkpoints and snapshots of a partition leave out its open transactions',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'partition/transactions/transaction-table-codec.ts',
        search: 'const { open, markers, aborted } = table;',
        replace: 'const { markers, aborted } = table;\n  const { open } = new TransactionTable();',
      },
    ],
    finders: [events('catches up from a snapshot and becomes the leader'), SWARM],
  },
  'snapshot-without-pending': {
    what: 'snapshots of groups leave out the offsets of open transactions',
    faults: ['half-transaction'],
    edits: [
      {
        file: 'features/groups/state/group-snapshot-codec.ts',
        search: 'pending: [...pending],',
        replace: 'pending: [],',
      },
    ],
    finders: [events('stays open across a restart from snapshots')],
  },
  'batches-overtake': {
    what: 'each batch is verified separately, without waiting for earlier ones',
    faults: ['failed-producer'],
    edits: [
      {
        file: 'cluster/replicas/transaction-verifier.ts',
        search: 'if (waiting !== undefined) return void waiting.push(batch);',
        replace: '',
      },
    ],
    finders: [traps('five batches')],
  },
  'refusal-inherited': {
    what: 'a write gets the rejection of the late duplicate that it is queued behind',
    faults: ['failed-producer'],
    edits: [
      {
        file: 'cluster/replicas/transaction-verifier.ts',
        search: '? queue.length : queuedBefore;',
        replace: '? queue.length : queue.length;',
      },
    ],
    finders: [traps('a delayed duplicate write from a committed transaction is rejected')],
  },
  'fenced-as-abortable': {
    what: 'a fenced producer is told that its partition is not in the transaction',
    faults: ['failed-producer'],
    edits: [
      {
        file: 'features/transactions/state/coordinator-state-transitions.ts',
        search:
          "const state = stateOfCurrent(known, producer);\n  if (state.phase === 'Ongoing' && has(",
        replace:
          "const state = known!;\n  if (isCurrent(producer, state) && state.phase === 'Ongoing' && has(",
      },
    ],
    finders: [traps('gets the fencing error and no other')],
  },
  'marker-expires-early': {
    what: 'a partition forgets the last marker of a producer whose next transaction is open',
    faults: ['torn-transaction'],
    edits: [
      {
        file: 'partition/transactions/transaction-table.ts',
        search: 'seenMs < dateMs && !this.open.has(producerId)',
        replace: 'seenMs < dateMs',
      },
    ],
    finders: [traps('even if the open transaction has been')],
  },
  'pending-offset-expires': {
    what: 'an expiring offset also removes the pending offset of its partition',
    faults: ['half-transaction'],
    edits: [
      {
        file: 'features/groups/state/expire-offsets.ts',
        search: 'if (step.state.ahead.pending.hasGroup(group.id)) return true;',
        replace: '',
      },
    ],
    finders: [expiry('a committed offset does not expire while an open transaction')],
  },
  'pending-group-deleted': {
    what: 'a group that has only pending offsets counts as unused',
    faults: ['half-transaction'],
    edits: [
      {
        file: 'features/groups/state/expire-offsets.ts',
        search: 'if (step.state.ahead.pending.hasGroup(group.id)) return true;',
        replace:
          'if (step.state.ahead.pending.hasGroup(group.id) && [...step.state.ahead.offsetsOf(group.id)].length > 0) return true;',
      },
    ],
    finders: [expiry('a new group does not expire while its only')],
  },
  'state-before-record': {
    what: 'a coordinator keeps an id whose first record it could not write',
    faults: ['endless-id'],
    edits: [
      {
        file: 'features/transactions/active-transaction-coordinator.ts',
        search: 'this.checkCapacity(before, step.state);',
        replace:
          'if (before === undefined) this.states.set(transactionalId, step.state);\n    this.checkCapacity(before, step.state);',
      },
    ],
    finders: [expiry('a transactional id whose first state record cannot be')],
  },
  'prepare-not-finished': {
    what: 'a new coordinator does not send the markers that its predecessor left pending',
    faults: ['hanging-transaction'],
    edits: [
      {
        file: 'features/transactions/active-transaction-coordinator.ts',
        search:
          'this.track(transactionalId, state);\n      this.committed(transactionalId, state);',
        replace: 'this.track(transactionalId, state);',
      },
    ],
    finders: [events('finished by the next coordinator'), SWARM],
  },
  'aborted-offsets-count': {
    what: 'the offsets of an aborted transaction take effect',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'features/groups/state/group-image.ts',
        search: "this.pending.end(producerId, outcome === 'commit')",
        replace: 'this.pending.end(producerId, true)',
      },
    ],
    finders: [SWARM],
  },
  'forgotten-abort-shown': {
    what: 'an aborted transaction is treated as committed once it is evicted from the list of aborted transactions',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'partition/transactions/find-aborted-batches.ts',
        search: 'return lookAhead(replica, range, undecided, aborted);',
        replace: 'return aborted;',
      },
    ],
    finders: [events('read_committed consumers still skip aborted transactions'), SWARM],
  },
  'forgotten-aborts-not-stored': {
    what: 'a checkpoint does not record that entries were evicted from the list of aborted transactions',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'partition/transactions/transaction-table-codec.ts',
        search: 'writer.int64(aborted.forgotten.before).int64(aborted.forgotten.spanMax);',
        replace: 'writer.int64(0).int64(0);',
      },
    ],
    finders: [events('read_committed consumers still skip aborted transactions')],
  },
  'aborted-key-displaces': {
    what: 'compaction treats an aborted record as the newest for its key',
    faults: ['half-transaction'],
    edits: [
      {
        file: 'partition/compaction/compaction-pass.ts',
        search: 'else if (!isTransactionMarker(batch)) {',
        replace: 'if (!isTransactionMarker(batch)) {',
      },
    ],
    finders: [lastValues('three segments'), COMPACTING_SWARM],
  },
  'compaction-passes-open': {
    what: 'compaction goes beyond the first record of an open transaction',
    faults: ['aborted-read'],
    edits: [
      {
        file: 'partition/compaction/compaction-priority.ts',
        search: 'to.nextOffset <= firstOpenOffset &&',
        replace: '',
      },
    ],
    finders: [lastValues('of an open transaction'), COMPACTING_SWARM],
  },
  'marker-goes-early': {
    what: 'a marker is removed while an offline replica still needs it',
    faults: ['hanging-transaction'],
    edits: [
      {
        file: 'record/compact-batch.ts',
        search: 'isNeeded || baseOffset >= rules.cleanEverywhere ? batch : undefined',
        replace: 'isNeeded ? batch : undefined',
      },
    ],
    finders: [lastValues('compaction keeps transaction markers while a replica')],
  },
};
