/**
 * Builds the response to a hello: the broker's identity, its features, and the limits that apply to
 * the client.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { BrokerError } from '../../model/errors.ts';
import { PROTOCOL_VERSION, type ClientFrame } from '../../protocol/client-frame.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import { CONSOLE_WRITES } from '../access/console-access.ts';
import type { SharedViews } from '../views/shared-views.ts';
import type { SessionLimits } from './limits.ts';
import type { Login } from './login.ts';

const FEATURES = [
  'subscriptions',
  'authentication',
  'transactions',
  'consumer-protocol',
  'share-groups',
  'share-redelivery',
  'schedule-by-key',
  'throttle',
];
/**
 * This feature is advertised only if the gateway serves JSON views that clients can subscribe to
 * for live updates.
 */
const WATCH = 'watch';

/** Throws a BrokerError if client and broker have no protocol version in common. */
export function checkVersion({ hello }: ClientFrame): void {
  const { protocolVersionMin, protocolVersionMax } = hello!;
  const isSupported =
    (protocolVersionMin ?? 0) <= PROTOCOL_VERSION && PROTOCOL_VERSION <= (protocolVersionMax ?? 0);
  if (isSupported) return;
  throw new BrokerError(
    'UNSUPPORTED_VERSION',
    `This broker supports version ${PROTOCOL_VERSION} of flotilla.v1; the client supports ${protocolVersionMin} to ${protocolVersionMax}.`,
  );
}

/**
 * Builds the hello response. For an unauthenticated client, the response says only how to log in.
 */
export async function introduction(modules: {
  readonly broker: BrokerApi;
  readonly serverVersion: string;
  readonly limits: SessionLimits;
  readonly login: Login;
  readonly views?: SharedViews | undefined;
  readonly consoleWrites?: boolean;
}): Promise<flotilla.v1.HelloResponse.$Properties> {
  const { broker, serverVersion, limits, login, views, consoleWrites } = modules;
  const features = [
    ...FEATURES,
    ...(views === undefined ? [] : [WATCH]),
    ...(consoleWrites === true ? [CONSOLE_WRITES] : []),
  ];
  const mechanisms = [...login.mechanisms];
  const hello = { protocolVersion: PROTOCOL_VERSION, features, mechanisms };
  if (login.isUnauthenticated) return hello;
  const { clusterId, nodeId } = await broker.describeCluster();
  return { ...hello, serverVersion, clusterId, nodeId, limits, login: login.describe() ?? null };
}
