/** Resource limits for clients of the Kafka listener. */
import { SETTINGS } from '../../config/settings.ts';
import type { AddressLimitsOptions } from '../access/address-limits.ts';
import { pendingLoginsWithin } from '../access/pending-logins.ts';
import type { FetchSessionLimits } from './fetch-session-cache.ts';
import type { ShareSessionLimits } from './share-sessions.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

export interface KafkaLimits extends AddressLimitsOptions, FetchSessionLimits, ShareSessionLimits {
  /** The size limit for a frame that contains a Produce request. */
  readonly frameBytesMax: number;
  /**
   * The size limit for requests other than Produce. It is lower than the Produce limit because
   * decoding can expand 2 bytes into an object of 40 bytes or more. Valid group and topic requests
   * stay below this limit.
   */
  readonly requestBytesMax: number;
  /** A connection that starts no request within this time is closed. */
  readonly firstRequestMsMax: number;
  /** The maximum number of connections that have yet to log in. */
  readonly pendingLoginsMax: number;
  /** The time within which a client must log in, if the listener requires it. */
  readonly loginMsMax: number;
  /** The frame size limit before login. It is large enough for an authentication token. */
  readonly unauthenticatedFrameBytesMax: number;
  /** The most bytes that a client may send before it has logged in. */
  readonly unauthenticatedBytesMax: number;
  /**
   * How long a connection may be idle before it is closed, like Kafka's `connections.max.idle.ms`.
   */
  readonly idleMsMax: number;
  /** At this many requests in flight, the broker stops reading until it has responded to one. */
  readonly requestsInFlightMax: number;
  readonly bytesInFlightMax: number;
  readonly fetchBytesMax: number;
  /**
   * The byte budget that all in-flight fetches of one connection share. When the budget is
   * exhausted, each fetch may still return `fetchBytesLeast` bytes.
   */
  readonly fetchBytesInFlight: number;
  readonly fetchBytesLeast: number;
  readonly waitMsMax: number;
  readonly produceTimeoutMsMax: number;
  /** The maximum number of topics that one Metadata request may auto-create. */
  readonly autoCreatedTopicsMax: number;
  /**
   * A client is disconnected if more than this many response bytes are waiting to be sent to it.
   * The count includes both the socket buffer and the broker's send queue.
   */
  readonly unsentBytesMax: number;
  /**
   * How long a connection may stay congested, because the client is not reading its responses,
   * before it is closed.
   */
  readonly stallMsMax: number;
}

/**
 * The limits that tests and simulations use. Where a broker setting exists for a limit, the value
 * here is that setting's default. A real broker uses its configured values instead.
 */
export const KAFKA_LIMITS: KafkaLimits = {
  connectionsPerAddressMax: SETTINGS['max.connections.per.ip'].default,
  newConnectionsPerAddressMax: SETTINGS['max.connection.creation.rate.per.ip'].default,
  frameBytesMax: SETTINGS['socket.request.max.bytes'].default,
  requestBytesMax: 8 * MIB,
  firstRequestMsMax: 10_000,
  pendingLoginsMax: pendingLoginsWithin(SETTINGS['connections.max'].default),
  loginMsMax: 10_000,
  unauthenticatedFrameBytesMax: 64 * KIB,
  unauthenticatedBytesMax: 256 * KIB,
  idleMsMax: 600_000,
  requestsInFlightMax: 64,
  bytesInFlightMax: SETTINGS['connection.inflight.max.bytes'].default,
  fetchBytesMax: SETTINGS['fetch.max.bytes'].default,
  fetchBytesInFlight: 55 * MIB,
  fetchBytesLeast: MIB,
  fetchSessionsMax: SETTINGS['max.incremental.fetch.session.cache.slots'].default,
  fetchSessionPartitionsMax: 250_000,
  shareSessionsMax: SETTINGS['group.share.max.share.sessions'].default,
  shareSessionPartitionsMax: 10_000,
  shareSessionPartitionsOfAllMax: 1_000_000,
  waitMsMax: 300_000,
  produceTimeoutMsMax: 300_000,
  autoCreatedTopicsMax: 100,
  unsentBytesMax: 128 * MIB,
  stallMsMax: 30_000,
};
