import { BrokerError } from '../model/errors.ts';
import { HOST_LENGTH_MAX } from '../model/advertised-listeners.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { unrecoveredBrokers } from './fenced-brokers.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { BrokerRegistration } from './entities.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';
import { discardAdvice } from '../model/discard-advice.ts';
import { withNext } from '../model/problem.ts';

const RACK_LENGTH_MAX = 255;
/** The limit on HTTP and Kafka listeners combined. */
const LISTENERS_MAX = 64;
/** Enough for two paths of Linux's maximum length, and the defaults. */
const SETUP_LENGTH_MAX = 16_000;

/**
 * A broker registers its addresses every time it starts. Repeating an identical registration
 * changes nothing.
 */
export function registerBroker(
  image: MetadataImage,
  { broker }: MetadataRequestOf<'register-broker'>,
  { isRecovering = false }: MetadataContext,
): MetadataDecision {
  checkAddress(broker);
  if (setupOf(broker).length > SETUP_LENGTH_MAX) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The data path and the defaults of a broker can have at most ${SETUP_LENGTH_MAX} characters.`,
    );
  }
  const before = image.broker(broker.nodeId);
  if (image.brokerState(broker.nodeId) === 'removed') {
    throw new BrokerError('DUPLICATE_BROKER_REGISTRATION', {
      reason: 'broker-removed',
      message: `Broker ${broker.nodeId} was removed from this cluster, and its id cannot be reused; let it join under a new node id.`,
    });
  }
  if (before !== undefined && before.directoryId !== broker.directoryId) {
    throw new BrokerError(
      'DUPLICATE_BROKER_REGISTRATION',
      withNext(
        `Broker ${broker.nodeId} is registered with the data directory ${before.directoryId}, but now has ${broker.directoryId}: a wiped disk must not vote again, so restore the old directory, or ${discardAdvice(broker.nodeId)} and let this machine join under a new node id.`,
        `Only if no broker ${broker.nodeId} is still running, run: npx flotilla broker replace ${broker.nodeId} NEW_ID`,
      ),
    );
  }
  // A new broker that has copied a part of a log would look like a survivor.
  if (before === undefined && (isRecovering || unrecoveredBrokers(image).length > 0)) {
    throw new BrokerError(
      'COORDINATOR_LOAD_IN_PROGRESS',
      withNext(
        'A recovery is under way, and new brokers can join when it has finished',
        'see: npx flotilla cluster health',
      ),
    );
  }
  const { level = 0 } = broker;
  if (level < image.level) {
    throw new BrokerError(
      'UNSUPPORTED_VERSION',
      `Broker ${broker.nodeId} runs an older version than this cluster was upgraded to; start it with the version of the other brokers.`,
    );
  }
  if (before !== undefined && isSameRegistration(before, broker))
    return { response: DONE, records: [] };
  return { response: DONE, records: [{ kind: 'broker-registered', broker }] };
}

function checkAddress(broker: BrokerRegistration): void {
  const { host, httpPort, peerPort, kafkaPort, listeners = [], rack = '' } = broker;
  if (rack.length > RACK_LENGTH_MAX) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The name of a rack can have at most ${RACK_LENGTH_MAX} characters.`,
    );
  }
  for (const name of [host, ...listeners.map((listener) => listener.host)]) {
    if (name.length === 0 || name.length > HOST_LENGTH_MAX) {
      throw new BrokerError('INVALID_REQUEST', 'A broker needs a host name to register.');
    }
  }
  if (listeners.length > LISTENERS_MAX) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `A broker can have at most ${LISTENERS_MAX} listeners.`,
    );
  }
  const ports = [httpPort, peerPort, kafkaPort ?? 1, ...listeners.map(({ port }) => port)];
  for (const port of ports) {
    if (!Number.isInteger(port) || port < 1 || port > 65_535) {
      throw new BrokerError('INVALID_REQUEST', `A broker cannot be reached at port ${port}.`);
    }
  }
}

export function isSameRegistration(a: BrokerRegistration, b: BrokerRegistration): boolean {
  return (
    a.host === b.host &&
    a.httpPort === b.httpPort &&
    a.peerPort === b.peerPort &&
    a.kafkaPort === b.kafkaPort &&
    (a.level ?? 0) === (b.level ?? 0) &&
    a.rack === b.rack &&
    setupOf(a) === setupOf(b) &&
    shown(a.listeners) === shown(b.listeners)
  );
}

function setupOf({ place, defaults }: BrokerRegistration): string {
  return JSON.stringify([place?.path, place?.mountPoint, defaults]);
}

function shown(listeners: BrokerRegistration['listeners']): string {
  return (listeners ?? [])
    .map(({ door, name, host, port }) => `${door} ${name} ${host} ${port}`)
    .join();
}
