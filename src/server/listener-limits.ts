/** Translates the broker's settings into the limits of its listeners. */
import type { BrokerConfig } from '../config/resolved-config.ts';
import type { FrameBudget } from '../gateway/memory/frame-budget.ts';
import { ReadTurns } from '../base/read-turns.ts';
import { type HttpGatewayLimits } from '../gateway/http/server.ts';
import type { AddressLimitsOptions } from '../gateway/access/address-limits.ts';
import { KAFKA_LIMITS, type KafkaLimits } from '../gateway/kafka/limits.ts';
import { pendingLoginsWithin } from '../gateway/access/pending-logins.ts';
import { type TcpNetworkOptions } from '../transport/tcp-network.ts';

export function gatewayLimits(config: BrokerConfig): Partial<HttpGatewayLimits> {
  return {
    frameBytesMax: config.frameMaxBytes,
    helloMsMax: config.websocketHelloTimeoutMs,
    requestsInFlightMax: config.connectionInflightMaxRequests,
    bytesInFlightMax: config.connectionInflightMaxBytes,
    unsentBytesMax: config.websocketBufferedMaxBytes,
    stallMsMax: config.websocketSlowReaderTimeoutMs,
    connectionsMax: config.connectionsMax,
    ...addressLimits(config),
    pendingLoginsMax: pendingLoginsWithin(config.connectionsMax),
    subscriptionsOfAllMax: config.subscriptionsMax,
    keyCacheBytesMax: config.keyCacheMaxBytes,
    pingMs: config.websocketPingIntervalMs,
    keepAliveMs: config.httpKeepAliveTimeoutMs,
    drainMs: config.websocketDrainMs,
  };
}

export function kafkaLimits(config: BrokerConfig): Partial<KafkaLimits> {
  return {
    ...addressLimits(config),
    frameBytesMax: kafkaRequestBytesMax(config),
    fetchBytesMax: config.fetchMaxBytes,
    fetchSessionsMax: config.maxIncrementalFetchSessionCacheSlots,
    shareSessionsMax: config.groupShareMaxShareSessions,
    pendingLoginsMax: pendingLoginsWithin(config.connectionsMax),
    bytesInFlightMax: config.connectionInflightMaxBytes,
    requestsInFlightMax: Math.min(
      config.connectionInflightMaxRequests,
      KAFKA_LIMITS.requestsInFlightMax,
    ),
  };
}

function addressLimits(config: BrokerConfig): AddressLimitsOptions {
  return {
    connectionsPerAddressMax: config.maxConnectionsPerIp,
    newConnectionsPerAddressMax: config.maxConnectionCreationRatePerIp,
  };
}

/**
 * The maximum size of a Kafka request: the higher of `socket.request.max.bytes` and
 * `frame.max.bytes`. `frame.max.bytes` is included for compatibility, because older versions
 * applied it to Kafka clients too.
 */
function kafkaRequestBytesMax({ socketRequestMaxBytes, frameMaxBytes }: BrokerConfig): number {
  return Math.max(socketRequestMaxBytes, frameMaxBytes);
}

export const BROKER_CONNECTIONS_MAX = 1024;

/**
 * The time limit for receiving one frame. A connection that sends one byte per second is not a real
 * client.
 */
const KAFKA_FRAME_MS_MAX = 30_000;
/**
 * How far a response frame may exceed `fetch.max.bytes`. A fetch response can be larger than that
 * limit for two reasons: it lists every partition in addition to the records, and it includes the
 * first batch regardless of the requested size.
 */
const ANSWER_SLACK_BYTES = 80 * 1024 * 1024;

/** The limits for Kafka client connections. */
export function kafkaConnectionOptions(
  config: BrokerConfig,
  frameBudget: FrameBudget,
): Partial<TcpNetworkOptions> {
  return {
    frameBytesMax: kafkaRequestBytesMax(config),
    frameBudget,
    readTurns: new ReadTurns((work) => setImmediate(work)),
    sentFrameBytesMax: config.fetchMaxBytes + ANSWER_SLACK_BYTES,
    frameMsMax: KAFKA_FRAME_MS_MAX,
    connectionsMax: config.connectionsMax,
  };
}
