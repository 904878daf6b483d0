/** Kafka's codes for what the broker refuses, in the words that clients of each kind of request understand. */
import { BrokerError, ERRORS, type ErrorName } from '../../model/errors.ts';

export const NO_ERROR = 0;
/** A message may repeat what the client has sent. */
const SHOWN_CHARACTERS_MAX = 1000;

type Words = Partial<Record<ErrorName, ErrorName>>;

/**
 * For reads and writes of a partition. A client that is told to look for the leader does so and tries again. A Java
 * consumer treats LEADER_NOT_AVAILABLE as an unexpected error, and no client expects throttling errors here.
 */
const PARTITION_WORDS: Words = {
  LEADER_NOT_AVAILABLE: 'NOT_LEADER_OR_FOLLOWER',
  THROTTLING_QUOTA_EXCEEDED: 'NOT_ENOUGH_REPLICAS',
};

const GROUP_WORDS: Words = {
  NOT_LEADER_OR_FOLLOWER: 'NOT_COORDINATOR',
  KAFKA_STORAGE_ERROR: 'NOT_COORDINATOR',
  LEADER_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
  NOT_ENOUGH_REPLICAS: 'COORDINATOR_NOT_AVAILABLE',
  REQUEST_TIMED_OUT: 'COORDINATOR_NOT_AVAILABLE',
  NETWORK_EXCEPTION: 'COORDINATOR_NOT_AVAILABLE',
  THROTTLING_QUOTA_EXCEEDED: 'COORDINATOR_NOT_AVAILABLE',
};

/**
 * Of the errors that pass, clients know only some in answer to each request. Others end Java's consumer, and crash kafkajs's,
 * which then starts again.
 */
const GROUP_WORDS_OF = {
  FindCoordinator: {
    COORDINATOR_LOAD_IN_PROGRESS: 'COORDINATOR_NOT_AVAILABLE',
    NOT_COORDINATOR: 'COORDINATOR_NOT_AVAILABLE',
  },
  JoinGroup: {
    COORDINATOR_LOAD_IN_PROGRESS: 'NOT_COORDINATOR',
    COORDINATOR_NOT_AVAILABLE: 'NOT_COORDINATOR',
    REBALANCE_IN_PROGRESS: 'NOT_COORDINATOR',
  },
  SyncGroup: {
    // As in Kafka: the member joins again, and its join may wait.
    COORDINATOR_LOAD_IN_PROGRESS: 'REBALANCE_IN_PROGRESS',
    COORDINATOR_NOT_AVAILABLE: 'NOT_COORDINATOR',
  },
  Heartbeat: { COORDINATOR_LOAD_IN_PROGRESS: 'COORDINATOR_NOT_AVAILABLE' },
  ListTransactions: { NOT_COORDINATOR: 'COORDINATOR_LOAD_IN_PROGRESS' },
  OffsetFetch: { COORDINATOR_NOT_AVAILABLE: 'COORDINATOR_LOAD_IN_PROGRESS' },
} satisfies Readonly<Record<string, Words>>;

/** For changes of the metadata. Without a leader of the metadata partition there is no controller. */
const ADMIN_WORDS: Words = {
  LEADER_NOT_AVAILABLE: 'NOT_CONTROLLER',
  NOT_LEADER_OR_FOLLOWER: 'NOT_CONTROLLER',
};

export interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** Throws what is not a BrokerError again. */
export function partitionRefusal(error: unknown): Refusal {
  return refusalIn(PARTITION_WORDS, error);
}

export function groupRefusal(error: unknown, request?: keyof typeof GROUP_WORDS_OF): Refusal {
  const words: Words = request === undefined ? {} : GROUP_WORDS_OF[request];
  return refusalIn(GROUP_WORDS, error, words);
}

/** A broker that has announced the request may not have the metadata yet that allows it. Clients would give up for good. */
export function heartbeatRefusal(error: unknown, isAnnounced: boolean): Refusal {
  const words: Words = isAnnounced ? { UNSUPPORTED_VERSION: 'COORDINATOR_LOAD_IN_PROGRESS' } : {};
  return refusalIn(GROUP_WORDS, error, words);
}

export function adminRefusal(error: unknown): Refusal {
  return refusalIn(ADMIN_WORDS, error);
}

/** The code for an error in the answer for one partition, member or group. */
export function groupErrorCode(name: ErrorName | undefined): number {
  return name === undefined ? NO_ERROR : ERRORS[GROUP_WORDS[name] ?? name].code;
}

/** A BrokerError that came as data. */
export function errorNamed({ name, message }: { name: string; message: string }): BrokerError {
  const isKnown = Object.hasOwn(ERRORS, name);
  return new BrokerError(isKnown ? (name as ErrorName) : 'UNKNOWN_SERVER_ERROR', message);
}

/** Code and message for one part of an answer about a group. */
export function outcomeOf(
  error: Parameters<typeof errorNamed>[0] | undefined,
): Refusal | { readonly errorCode: number } {
  return error === undefined ? { errorCode: NO_ERROR } : groupRefusal(errorNamed(error));
}

/** `next` has words for what comes out of `words`. */
function refusalIn(words: Words, error: unknown, next: Words = {}): Refusal {
  if (!(error instanceof BrokerError)) throw error;
  const { errorName, message } = error;
  const word = words[errorName] ?? errorName;
  return {
    errorCode: ERRORS[next[word] ?? word].code,
    errorMessage: message.slice(0, SHOWN_CHARACTERS_MAX),
  };
}
