/** Maps broker errors to the Kafka error codes that clients expect for each kind of request. */
import { BrokerError, ERRORS, type ErrorName } from '../../model/errors.ts';

export const NO_ERROR = 0;
/** Error messages are truncated, because they may quote client input. */
const SHOWN_CHARACTERS_MAX = 1000;

type ErrorOverrides = Partial<Record<ErrorName, ErrorName>>;

/**
 * Error replacements for partition reads and writes. Clients do not expect the errors on the left,
 * so they get a retriable error instead. The Java consumer does not handle LEADER_NOT_AVAILABLE in
 * these responses, and no client handles THROTTLING_QUOTA_EXCEEDED.
 */
const PARTITION_ERRORS: ErrorOverrides = {
  LEADER_NOT_AVAILABLE: 'NOT_LEADER_OR_FOLLOWER',
  THROTTLING_QUOTA_EXCEEDED: 'NOT_ENOUGH_REPLICAS',
};

/** A write fails on a limit only after it has waited. The message says for what. */
const PRODUCE_ERRORS: ErrorOverrides = {
  ...PARTITION_ERRORS,
  THROTTLING_QUOTA_EXCEEDED: 'REQUEST_TIMED_OUT',
};

const GROUP_ERRORS: ErrorOverrides = {
  NOT_LEADER_OR_FOLLOWER: 'NOT_COORDINATOR',
  KAFKA_STORAGE_ERROR: 'NOT_COORDINATOR',
  LEADER_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
  NOT_ENOUGH_REPLICAS: 'COORDINATOR_NOT_AVAILABLE',
  REQUEST_TIMED_OUT: 'COORDINATOR_NOT_AVAILABLE',
  NETWORK_EXCEPTION: 'COORDINATOR_NOT_AVAILABLE',
  THROTTLING_QUOTA_EXCEEDED: 'COORDINATOR_NOT_AVAILABLE',
};

/**
 * Maps transient errors to the error codes that clients can handle, for each group API. Any other
 * transient error would be fatal to the Java consumer, and would make the kafkajs consumer crash
 * and restart.
 */
const GROUP_ERRORS_BY_REQUEST = {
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
    // As in Kafka, return REBALANCE_IN_PROGRESS while the coordinator is loading. That error makes
    // the member send a new JoinGroup request, which can wait until the coordinator has loaded.
    COORDINATOR_LOAD_IN_PROGRESS: 'REBALANCE_IN_PROGRESS',
    COORDINATOR_NOT_AVAILABLE: 'NOT_COORDINATOR',
  },
  Heartbeat: { COORDINATOR_LOAD_IN_PROGRESS: 'COORDINATOR_NOT_AVAILABLE' },
  ListTransactions: { NOT_COORDINATOR: 'COORDINATOR_LOAD_IN_PROGRESS' },
  OffsetFetch: { COORDINATOR_NOT_AVAILABLE: 'COORDINATOR_LOAD_IN_PROGRESS' },
  // The coordinator may have moved to a broker that only the client can reach.
  OffsetFetchInSplit: { COORDINATOR_NOT_AVAILABLE: 'NOT_COORDINATOR' },
} satisfies Readonly<Record<string, ErrorOverrides>>;

/**
 * The error mapping for requests that change the metadata. If the metadata partition has no leader,
 * there is no controller, so clients get NOT_CONTROLLER.
 */
const ADMIN_ERRORS: ErrorOverrides = {
  LEADER_NOT_AVAILABLE: 'NOT_CONTROLLER',
  NOT_LEADER_OR_FOLLOWER: 'NOT_CONTROLLER',
};

export interface Rejection {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/**
 * Maps the error of a partition read or write to a Kafka error. Rethrows anything that is not a
 * BrokerError.
 */
export function partitionError(error: unknown): Rejection {
  return refusalIn(PARTITION_ERRORS, error);
}

export function produceError(error: unknown): Rejection {
  return refusalIn(PRODUCE_ERRORS, error);
}

export function groupError(
  error: unknown,
  request?: keyof typeof GROUP_ERRORS_BY_REQUEST,
): Rejection {
  const overrides: ErrorOverrides = request === undefined ? {} : GROUP_ERRORS_BY_REQUEST[request];
  return refusalIn(GROUP_ERRORS, error, overrides);
}

/**
 * Maps the error of a heartbeat request to a Kafka error. `isAnnounced` is true if this broker
 * advertises the heartbeat API.
 *
 * A broker can advertise the API before it has received the metadata that enables it. A heartbeat
 * then fails with UNSUPPORTED_VERSION, which is fatal for clients, so this function returns a
 * retriable error in its place.
 */
export function heartbeatError(error: unknown, isAnnounced: boolean): Rejection {
  const overrides: ErrorOverrides = isAnnounced
    ? { UNSUPPORTED_VERSION: 'COORDINATOR_LOAD_IN_PROGRESS' }
    : {};
  return refusalIn(GROUP_ERRORS, error, overrides);
}

export function adminError(error: unknown): Rejection {
  return refusalIn(ADMIN_ERRORS, error);
}

/**
 * Returns the Kafka error code for one entry in the response to a group request. An entry is a
 * partition, a member or a group.
 */
export function groupErrorCode(name: ErrorName | undefined): number {
  return name === undefined ? NO_ERROR : ERRORS[GROUP_ERRORS[name] ?? name].code;
}

/** Rebuilds a BrokerError from its serialized name and message. */
export function errorNamed({ name, message }: { name: string; message: string }): BrokerError {
  const isKnown = Object.hasOwn(ERRORS, name);
  return new BrokerError(isKnown ? (name as ErrorName) : 'UNKNOWN_SERVER_ERROR', message);
}

/**
 * Returns the Kafka error code and message for one topic or partition in the response to a group
 * request.
 */
export function outcomeOf(
  error: Parameters<typeof errorNamed>[0] | undefined,
): Rejection | { readonly errorCode: number } {
  return error === undefined ? { errorCode: NO_ERROR } : groupError(errorNamed(error));
}

/**
 * Converts a BrokerError to a Kafka error code and message. The error's name is translated twice:
 * first with the `overrides` table, and then with the `next` table. A name that is not in a table
 * stays unchanged.
 */
function refusalIn(
  overrides: ErrorOverrides,
  error: unknown,
  next: ErrorOverrides = {},
): Rejection {
  if (!(error instanceof BrokerError)) throw error;
  const { errorName, message } = error;
  const word = overrides[errorName] ?? errorName;
  return {
    errorCode: ERRORS[next[word] ?? word].code,
    errorMessage: message.slice(0, SHOWN_CHARACTERS_MAX),
  };
}
