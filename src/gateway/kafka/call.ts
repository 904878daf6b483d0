/** The arguments and the result of a handler. */
import type { Access } from '../../broker/guard/access.ts';
import type { LocalBroker, ReadRoom } from '../../broker/local-api.ts';
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';
import type { ApiName, ResponseDraft } from '../../protocol/kafka/registry.ts';
import type { Naming } from './brokers.ts';
import type { Workarounds } from './client-workarounds.ts';
import type { ClientFetchSession } from './fetch-sessions.ts';
import type { RetriedRequests } from './retried-requests.ts';
import type { ConnectionTransactions } from './late-requests.ts';
import type { KafkaLimits } from './limits.ts';
import type { Login } from './login.ts';
import type { ReadAhead } from './read-ahead.ts';
import type { ShareSessions } from './share-sessions.ts';

export { Disconnect } from './disconnect.ts';

/** The facts known about the client. */
export interface ClientFacts {
  readonly host: string;
  /** The name from its ApiVersions request. Empty before that, and for clients that do not send it. */
  softwareName: string;
  /** Fetches so far. */
  fetches: number;
}

export interface CallContext {
  /** Does only what the client may do. */
  readonly broker: LocalBroker;
  readonly access: Access;
  readonly limits: KafkaLimits;
  /** auto.create.topics.enable */
  readonly autoCreatesTopics: boolean;
  /** The free and total space of the disk with the data directory, or undefined if the system does not say. */
  readonly diskSpace?:
    (() => Promise<{ readonly size: number; readonly available: number } | undefined>) | undefined;
  readonly client: ClientFacts;
  /** For this request. */
  readonly workarounds: Workarounds;
  readonly login: Login;
  /** The APIs that the door announces. */
  readonly served: readonly ApiName[];
  /** How this client reaches a broker. */
  readonly nodeOf: Naming;
  /** The requests of this connection that are passed on to leaders. */
  readonly retried: RetriedRequests;
  readonly reads: ReadAhead;
  readonly transactions: ConnectionTransactions;
  readonly fetchSession: ClientFetchSession;
  /** Those of all connections. */
  readonly shareSessions: ShareSessions;
  /** Wall clock, ms since 1970. */
  readonly now: () => number;
  /** The client went away. */
  readonly gone: AbortSignal;
  /** The client went away or the broker stops, so waits for records end. */
  readonly leaving: AbortSignal;
  /** For the records of a fetch, considering those under way and not sent yet. It is given back with the answer. */
  openRoom(): ReadRoom;
}

/**
 * Calls the broker before it returns, so that the requests of a connection reach it in the order in which they came.
 * Refusals are part of the answer. The result is undefined if there is no answer (acks=0). Throw `Disconnect` to close
 * the connection, as Kafka does when an answer cannot express an error.
 */
export type Handler<Name extends ApiName> = (
  request: KafkaRequest<Name>,
  at: CallContext,
) => Promise<ResponseDraft<Name> | undefined>;
