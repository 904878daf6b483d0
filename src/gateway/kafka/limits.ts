/** What one client of the Kafka door may cost. */
import { SETTINGS } from '../../config/settings.ts';
import type { AddressLimitsOptions } from '../address-limits.ts';
import { pendingLoginsWithin } from '../pending-logins.ts';
import type { FetchSessionLimits } from './fetch-sessions.ts';
import type { ShareSessionLimits } from './share-sessions.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

export interface KafkaLimits extends AddressLimitsOptions, FetchSessionLimits, ShareSessionLimits {
  /** The limit for a frame with a produce request. */
  readonly frameBytesMax: number;
  /**
   * The limit for every other request, because decoding can turn 2 bytes into an object of 40 or more. No valid request
   * of groups or topics is that large.
   */
  readonly requestBytesMax: number;
  /** A connection that has sent no request by then is closed. */
  readonly firstRequestMsMax: number;
  /** Connections that have not logged in where they must. */
  readonly pendingLoginsMax: number;
  /** A client that has to log in has done so by then. */
  readonly loginMsMax: number;
  /** For a frame of a client that has not logged in. Tokens are smaller. */
  readonly unauthenticatedFrameBytesMax: number;
  /** The most bytes that a client may send before it has logged in. */
  readonly unauthenticatedBytesMax: number;
  /** Kafka's connections.max.idle.ms. */
  readonly idleMsMax: number;
  /** At this number of requests, the broker reads no more until it has answered one. */
  readonly requestsInFlightMax: number;
  readonly bytesInFlightMax: number;
  readonly fetchBytesMax: number;
  /** Shared by the fetches of a connection; beyond it each still gets `fetchBytesLeast`. */
  readonly fetchBytesInFlight: number;
  readonly fetchBytesLeast: number;
  /** Shared by the answers to all clients of the door, and what was read ahead for them. Beyond it, the same. */
  readonly answerBytesOfAllMax: number;
  readonly waitMsMax: number;
  readonly produceTimeoutMsMax: number;
  /** Topics that one Metadata request may bring about. */
  readonly autoCreatedTopicsMax: number;
  /** Buffered and held answers together; a reader that leaves more unread is closed. */
  readonly unsentBytesMax: number;
  /** How long the connection may stay congested. */
  readonly stallMsMax: number;
}

/** What has a setting has its default here, for tests and simulations; a broker brings its own values. */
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
  fetchBytesLeast: 256 * KIB,
  answerBytesOfAllMax: SETTINGS['fetch.buffered.max.bytes'].default,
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
