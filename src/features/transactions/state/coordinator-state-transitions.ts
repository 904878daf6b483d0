/**
 * The rules of the transaction coordinator (KIP-98, KIP-360, KIP-890). Each is a pure function that
 * takes a state and a request, and returns a `Step` that tells the coordinator what to do. A
 * rejection throws a BrokerError and changes nothing.
 */
import { BrokerError } from '../../../model/errors.ts';
import { partitionKey, showTopicPartition } from '../../../model/topic-partition.ts';
import type { ProducerIdentity, TransactionOutcome } from '../../../model/transaction-types.ts';
import { PRODUCER_EPOCH_MAX } from '../../../record/batch-header.ts';
import type {
  EndRequest,
  InitRequest,
  TerminateRequest,
  TransactionalProducer,
  TransactionPartition,
} from '../../../api/transaction/requests.ts';
import { isEnding, outcomeOf, type TransactionState } from './transactional-id-state.ts';

/**
 * What the coordinator must do next for a request. If `state` is set, it replaces the transaction's
 * old state, whatever the `kind`.
 */
export type Step<Answer> = { readonly state?: TransactionState } & (
  | { readonly kind: 'answer'; readonly answer: Answer }
  /**
   * The transaction's markers must be written first. The coordinator then evaluates the request
   * again.
   */
  | { readonly kind: 'wait' }
  /**
   * A new producer id is needed. The coordinator evaluates the request again with `freshProducerId`
   * set in the context.
   */
  | { readonly kind: 'needs-id' }
);

export interface Context {
  readonly nowMs: number;
  /** A producer id that has never been used. */
  readonly freshProducerId: number | undefined;
}

/**
 * The maximum epoch is never given to a producer. Fencing a producer requires transaction markers
 * with a higher epoch than the producer's, so one higher epoch must always be available.
 */
const FENCING_EPOCH = PRODUCER_EPOCH_MAX;
/**
 * The number of partitions per transaction is limited, because every state record of a transaction
 * lists all its partitions.
 */
export const PARTITIONS_MAX = 10_000;

const WAIT = { kind: 'wait' } as const;
const NEEDS_ID = { kind: 'needs-id' } as const;

export function init(
  state: TransactionState | undefined,
  { timeoutMs, current: named, token }: InitRequest,
  context: Context,
): Step<ProducerIdentity> {
  const { nowMs, freshProducerId } = context;
  const initToken = named === undefined ? token : state?.initToken;
  const idle = {
    phase: 'Empty',
    hasTimedOut: false,
    timeoutMs,
    updatedMs: nowMs,
    initToken,
  } as const;
  if (state === undefined) {
    if (freshProducerId === undefined) return NEEDS_ID;
    return answered({
      ...idle,
      producerId: freshProducerId,
      producerEpoch: 0,
      previous: named,
      transactionNumber: 0,
      partitions: [],
      startedMs: undefined,
    });
  }
  // This may be a late copy, whose producer has moved on. So leave an open transaction alone.
  const isCopy = named === undefined && token !== undefined && token === state.initToken;
  if (isCopy) return usable(state, context);
  const isRetry = named !== undefined && isSame(named, state.previous);
  if (named !== undefined && !isRetry && !isCurrent(named, state)) throw fenced();
  if (isEnding(state)) return WAIT;
  if (state.phase === 'Ongoing') {
    return { ...WAIT, state: { ...prepared(state, 'abort', nowMs), ...raised(state, named) } };
  }
  if (isRetry) return usable(state, context);
  const next = { ...state, ...idle, ...raised(state, named) };
  return next.producerEpoch < FENCING_EPOCH ? answered(next) : usable(next, context);
}

/**
 * Adds partitions to the transaction. Responds with the transaction's number, which is 1 for the
 * first transaction of this transactional id, 2 for the second, and so on.
 */
export function add(
  known: TransactionState | undefined,
  producer: TransactionalProducer,
  wanted: readonly TransactionPartition[],
  { nowMs }: Context,
): Step<number> {
  const state = stateOfCurrent(known, producer);
  if (isEnding(state)) return WAIT;
  const added = missingIn(state, wanted);
  if (added.length === 0) return { kind: 'answer', answer: state.transactionNumber };
  if (state.partitions.length + added.length > PARTITIONS_MAX) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      `A transaction can have at most ${PARTITIONS_MAX} partitions.`,
    );
  }
  const next: TransactionState = {
    ...(state.phase === 'Ongoing' ? state : begun(state, nowMs)),
    partitions: [...state.partitions, ...added],
    updatedMs: nowMs,
  };
  return { kind: 'answer', answer: next.transactionNumber, state: next };
}

/**
 * Verifies that the partition is part of the open transaction, and returns that transaction's
 * number. Each transactional id numbers its transactions 1, 2, 3 and so on.
 */
export function verify(
  known: TransactionState | undefined,
  producer: TransactionalProducer,
  partition: TransactionPartition,
): Step<number> {
  const state = stateOfCurrent(known, producer);
  if (state.phase === 'Ongoing' && has(state, partition)) {
    return { kind: 'answer', answer: state.transactionNumber };
  }
  throw new BrokerError(
    'TRANSACTION_ABORTABLE',
    `${showTopicPartition(partition)} is not part of an open transaction of this producer; abort the transaction and start another.`,
  );
}

/**
 * Commits or aborts the transaction. The response has the producer id and epoch that the producer
 * must use for its next transaction.
 */
export function end(
  known: TransactionState | undefined,
  request: EndRequest,
  context: Context,
): Step<ProducerIdentity> {
  const { outcome, raisesEpoch } = request;
  if (raisesEpoch && known !== undefined && isSame(request, known.previous)) {
    return endAgain(known, outcome, context);
  }
  const state = stateOfCurrent(known, request);
  if ((request.transactionNumber ?? Infinity) < state.transactionNumber) throw alreadyEnded();
  if (!raisesEpoch) return endInSameEpoch(state, outcome, context);
  // The request already has the epoch of the next transaction, but the previous transaction is
  // still ending. Wait until it has completed.
  if (isEnding(state)) return WAIT;
  const isOngoing = state.phase === 'Ongoing';
  if (!isOngoing && outcome === 'commit') throw nothingToEnd(state, outcome);
  // An abort bumps the producer epoch even if no transaction is open. A produce request may still
  // be in flight, and the new epoch fences it.
  const ending = prepared(state, outcome, context.nowMs);
  const next = {
    ...(isOngoing ? ending : completed(ending, context.nowMs)),
    ...raised(state, request),
  };
  return next.producerEpoch < FENCING_EPOCH ? answered(next) : { ...WAIT, state: next };
}

/**
 * Handles an EndTxn request that has the producer's previous epoch. Either the producer is retrying
 * because the response was lost, or it does not know yet that its transaction has timed out.
 */
function endAgain(
  state: TransactionState,
  outcome: TransactionOutcome,
  context: Context,
): Step<ProducerIdentity> {
  if (state.phase === 'Empty') throw fenced();
  if (outcomeOf(state) === outcome) return usable(state, context);
  throw state.hasTimedOut ? timedOut(state) : nothingToEnd(state, outcome);
}

function endInSameEpoch(
  state: TransactionState,
  outcome: TransactionOutcome,
  { nowMs }: Context,
): Step<ProducerIdentity> {
  if (state.phase === 'Ongoing') return answered(prepared(state, outcome, nowMs));
  // Accept an abort when no transaction has begun. Kafka rejects it, but librdkafka treats that
  // rejection as fatal.
  const isHarmless = state.phase === 'Empty' && outcome === 'abort';
  if (!isHarmless && outcomeOf(state) !== outcome) throw nothingToEnd(state, outcome);
  return { kind: 'answer', answer: identityOf(state) };
}

/**
 * Aborts the open transaction and fences its producer. The result says whether a transaction was
 * open. With a start time, a later transaction is left alone. With the ID of a topic that is being
 * deleted, it aborts only a transaction with that topic, and as a timeout does.
 */
export function terminate(
  state: TransactionState | undefined,
  { nowMs }: Context,
  { topicId, startedMs }: Pick<TerminateRequest, 'topicId' | 'startedMs'> = {},
): Step<boolean> {
  if (state === undefined) throw new BrokerError('TRANSACTIONAL_ID_NOT_FOUND');
  const isAnother = startedMs !== undefined && startedMs !== state.startedMs;
  if (state.phase !== 'Ongoing' || isAnother) return { kind: 'answer', answer: false };
  if (topicId !== undefined) {
    if (!state.partitions.some((one) => one.topicId === topicId))
      return { kind: 'answer', answer: false };
    return { kind: 'answer', answer: true, state: expired(state, nowMs) };
  }
  const next = { ...prepared(state, 'abort', nowMs), ...raised(state, undefined) };
  return { kind: 'answer', answer: true, state: next };
}

/**
 * Aborts a transaction that has timed out, and bumps the producer epoch. The producer is not
 * fenced. It can recover by sending an abort with its old epoch, and the response gives it the new
 * epoch.
 */
export function expired(state: TransactionState, nowMs: number): TransactionState {
  return { ...prepared(state, 'abort', nowMs), ...raised(state, state), hasTimedOut: true };
}

/**
 * Returns the transaction's state after its commit or abort marker has been written to every
 * partition.
 */
export function completed(state: TransactionState, nowMs: number): TransactionState {
  const phase = state.phase === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort';
  return { ...state, phase, partitions: [], updatedMs: nowMs };
}

function begun(state: TransactionState, nowMs: number): TransactionState {
  const transactionNumber = state.transactionNumber + 1;
  const fresh = { previous: undefined, hasTimedOut: false, startedMs: nowMs };
  return { ...state, ...fresh, phase: 'Ongoing', transactionNumber };
}

function prepared(
  state: TransactionState,
  outcome: TransactionOutcome,
  nowMs: number,
): TransactionState {
  const phase = outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort';
  return { ...state, phase, hasTimedOut: false, updatedMs: nowMs };
}

/**
 * Bumps the producer epoch. To let the current producer recover and continue with the new epoch,
 * pass its id and old epoch as `previous`. To fence it, pass undefined.
 */
function raised(
  { producerEpoch }: TransactionState,
  previous: ProducerIdentity | undefined,
): Pick<TransactionState, 'producerEpoch' | 'previous'> {
  return {
    producerEpoch: Math.min(producerEpoch + 1, FENCING_EPOCH),
    previous: previous && identityOf(previous),
  };
}

/**
 * Returns the producer id and epoch that the producer should use next. If the epoch has reached its
 * maximum, the producer gets a new id with epoch 0. If a transaction is still ending, that switch
 * has to wait, because the transaction's markers must carry the old id.
 */
function usable(state: TransactionState, { freshProducerId }: Context): Step<ProducerIdentity> {
  if (state.producerEpoch < FENCING_EPOCH) return { kind: 'answer', answer: identityOf(state) };
  if (isEnding(state)) return WAIT;
  if (freshProducerId === undefined) return NEEDS_ID;
  return answered({ ...state, producerId: freshProducerId, producerEpoch: 0 });
}

function answered(state: TransactionState): Step<ProducerIdentity> {
  return { kind: 'answer', answer: identityOf(state), state };
}

function stateOfCurrent(
  state: TransactionState | undefined,
  producer: TransactionalProducer,
): TransactionState {
  if (state !== undefined && isCurrent(producer, state)) return state;
  if (state !== undefined && isSame(producer, state.previous)) {
    throw state.hasTimedOut ? timedOut(state) : fenced();
  }
  if (state?.producerId === producer.producerId) throw fenced();
  throw new BrokerError(
    'INVALID_PRODUCER_ID_MAPPING',
    `Producer ${producer.producerId} does not have this transactional id: the id has expired, or another producer has taken over.`,
  );
}

function isCurrent(producer: ProducerIdentity, state: TransactionState): boolean {
  return isSame(producer, state) && state.producerEpoch < FENCING_EPOCH;
}

function isSame(one: ProducerIdentity, other: ProducerIdentity | undefined): boolean {
  return one.producerId === other?.producerId && one.producerEpoch === other.producerEpoch;
}

function identityOf({ producerId, producerEpoch }: ProducerIdentity): ProducerIdentity {
  return { producerId, producerEpoch };
}

function has({ partitions }: TransactionState, wanted: TransactionPartition): boolean {
  return partitions.some(
    ({ topicId, partition }) => partition === wanted.partition && topicId === wanted.topicId,
  );
}

/**
 * Returns the wanted partitions that are not in the transaction yet. A produce request adds just
 * one partition, for which a linear search is faster than building an index.
 */
function missingIn(
  state: TransactionState,
  wanted: readonly TransactionPartition[],
): TransactionPartition[] {
  if (wanted.length === 1) return wanted.filter((partition) => !has(state, partition));
  const known = new Set(state.partitions.map(partitionKey));
  return wanted.filter((partition) => !known.has(partitionKey(partition)));
}

function fenced(): BrokerError {
  return new BrokerError('PRODUCER_FENCED');
}

/**
 * Returns the error for a timed-out transaction. As in Kafka, the code is PRODUCER_FENCED, which
 * makes a transactional application start over.
 */
function timedOut({ timeoutMs }: TransactionState): BrokerError {
  return new BrokerError(
    'PRODUCER_FENCED',
    `The transaction was aborted, because it was open for longer than its timeout of ${timeoutMs} ms, or while one of its topics was being deleted.`,
  );
}

function alreadyEnded(): BrokerError {
  return new BrokerError(
    'TRANSACTION_ABORTABLE',
    'The request is for an earlier transaction of this producer, which has already ended.',
  );
}

function nothingToEnd(state: TransactionState, wanted: TransactionOutcome): BrokerError {
  const last = { commit: 'committed', abort: 'aborted', none: '' }[outcomeOf(state) ?? 'none'];
  const before = last === '' ? '' : `; the last one was ${last}`;
  return new BrokerError(
    'INVALID_TXN_STATE',
    `There is no open transaction to ${wanted}${before}.`,
  );
}
