// Goal: a client is given the addresses of the listener that it connected to. Brokers without named
// listeners, such as those of an older version, have one address for all clients.
import { expect, it } from 'vitest';
import {
  addressThrough,
  type AdvertisedListener,
} from '../../../src/model/advertised-listeners.ts';

function listener(name: string, host: string, port: number): AdvertisedListener {
  return { door: 'kafka', name, host, port };
}

const OLD = { host: 'old', httpPort: 8080, kafkaPort: 9092 };
const INTERNAL = listener('INTERNAL', 'broker-1', 9092);
const EXTERNAL = listener('EXTERNAL', 'localhost', 19_094);
const NAMED = { ...OLD, listeners: [INTERNAL, EXTERNAL] };
const UNNAMED = { ...OLD, listeners: [listener('PLAINTEXT', 'told', 29_092)] };

function portThrough(broker: Parameters<typeof addressThrough>[0], name: string) {
  const address = addressThrough(broker, 'kafka', name);
  return address && `${address.host}:${address.port}`;
}

it('a client is given the broker address of the named listener through which it connected', () => {
  expect(portThrough(NAMED, 'INTERNAL')).toBe('broker-1:9092');
  expect(portThrough(NAMED, 'EXTERNAL')).toBe('localhost:19094');
});

it("a broker's address is undefined if the broker has no listener with the requested name", () => {
  expect(portThrough(NAMED, 'OTHER')).toBeUndefined();
  expect(portThrough({ ...OLD, listeners: [INTERNAL] }, 'EXTERNAL')).toBeUndefined();
  expect(addressThrough(NAMED, 'http', 'HTTP')).toBeUndefined();
});

it('every client gets a broker address while named listeners are being rolled out and only some brokers have them', () => {
  expect(portThrough(OLD, 'EXTERNAL')).toBe('old:9092');
  expect(portThrough(UNNAMED, 'EXTERNAL')).toBe('told:29092');
  expect(portThrough(NAMED, 'PLAINTEXT')).toBe('broker-1:9092');
  expect(addressThrough(OLD, 'http', 'EXTERNAL')?.port).toBe(8080);
});

it('a broker that has only an HTTP listener has no address for Kafka clients', () => {
  expect(portThrough({ host: 'old', httpPort: 8080 }, 'PLAINTEXT')).toBeUndefined();
});
