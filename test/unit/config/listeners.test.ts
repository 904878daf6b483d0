// Goal: named and advertised listeners work as in Kafka, and invalid combinations are rejected.
// Method: small configurations, and the endpoint that a broker registers with each.
import { describe, expect, it } from 'vitest';
import { endpointOf } from '../../../src/cluster/advertised-addresses.ts';
import { ConfigError, resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { listenersOf } from '../../../src/config/listeners.ts';

const OPEN = { 'allow.unauthenticated': true };
const CERTIFICATE = { 'ssl.certificate.location': 'b.pem', 'ssl.key.location': 'b.key' };
const TWO = 'INTERNAL://0.0.0.0:9092,EXTERNAL://0.0.0.0:9094';

function configOf(settings: Readonly<Record<string, unknown>>) {
  return resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);
}

/**
 * Returns the addresses that a broker with these settings advertises. The first element is its
 * inter-broker host. The others are its client listeners, each as `kind NAME://host:port`.
 */
function told(settings: Readonly<Record<string, unknown>>, voterHost = 'broker-1'): string[] {
  const config = configOf(settings);
  const ports = {
    http: listenersOf(config, 'http').map(({ port }) => port),
    kafka: listenersOf(config, 'kafka').map(({ port }) => port),
  };
  const { host, listeners } = endpointOf(config, ports, voterHost);
  return [host, ...listeners!.map((one) => `${one.door} ${one.name}://${one.host}:${one.port}`)];
}

describe('the advertised address', () => {
  it('defaults to the bind address', () => {
    expect(told({})).toEqual(['127.0.0.1', 'http HTTP://127.0.0.1:8080']);
    expect(told({ 'kafka.port': 9092 })).toContain('kafka PLAINTEXT://127.0.0.1:9092');
  });

  it('uses advertised.host for both the client listeners and the inter-broker listener', () => {
    expect(told({ 'advertised.host': 'b1.example.org', 'kafka.port': 9092 })).toEqual([
      'b1.example.org',
      'http HTTP://b1.example.org:8080',
      'kafka PLAINTEXT://b1.example.org:9092',
    ]);
  });

  it('of a listener on 0.0.0.0 is the host name by which the other brokers reach this broker', () => {
    const bound = { 'http.host': '0.0.0.0', 'kafka.host': '::', 'peer.host': '0.0.0.0' };
    const settings = { ...OPEN, ...bound, 'kafka.port': 9092 };
    expect(told(settings)).toEqual([
      'broker-1',
      'http HTTP://broker-1:8080',
      'kafka PLAINTEXT://broker-1:9092',
    ]);
    expect(told(settings, '0.0.0.0')[0]).toBe('localhost');
    // A listener that is bound to a specific address advertises that address, because clients might
    // use a different network than the brokers do.
    expect(told({ ...settings, 'http.host': '10.0.0.5' })).toEqual([
      'broker-1',
      'http HTTP://10.0.0.5:8080',
      'kafka PLAINTEXT://10.0.0.5:9092',
    ]);
  });

  it('for Kafka clients comes from kafka.host and kafka.port, not from the WebSocket listener', () => {
    expect(told({ ...OPEN, 'kafka.host': '10.0.0.5', 'kafka.port': 9092 })).toContain(
      'kafka PLAINTEXT://10.0.0.5:9092',
    );
  });

  it('can be set per listener, with a port other than the one that is bound', () => {
    const settings = {
      ...OPEN,
      'advertised.host': 'broker-1',
      listeners: TWO,
      'advertised.listeners': 'external://localhost:19094',
      'http.listeners': 'INTERNAL://:8080,EXTERNAL://[::1]:8081',
      'advertised.http.listeners': 'EXTERNAL://[2001:db8::1]:443',
    };
    expect(told(settings)).toEqual([
      'broker-1',
      'http INTERNAL://broker-1:8080',
      'http EXTERNAL://2001:db8::1:443',
      'kafka INTERNAL://broker-1:9092',
      'kafka EXTERNAL://localhost:19094',
    ]);
    expect(listenersOf(configOf(settings), 'http')[0]).toMatchObject({ host: '0.0.0.0' });
  });

  it('can have a different port than the listener binds to, even if there is only one Kafka listener', () => {
    const settings = { 'kafka.port': 9092, 'advertised.listeners': 'PLAINTEXT://localhost:29092' };
    expect(told(settings)).toContain('kafka PLAINTEXT://localhost:29092');
  });
});

const SHARED = 'EXTERNAL:SASL_SSL,WAN:SASL_SSL,TCP:SASL_SSL';

it('a broker binds to 127.0.0.1 by default, and rejects a non-loopback address without authentication unless allow.unauthenticated is set', () => {
  const config = configOf({ 'kafka.port': 9092 });
  const bound = (['http', 'kafka'] as const).flatMap((kind) => listenersOf(config, kind));
  expect([config.peerHost, ...bound.map(({ host }) => host)]).toEqual(
    Array.from({ length: 3 }, () => '127.0.0.1'),
  );
  for (const name of ['http.host', 'kafka.host', 'peer.host']) {
    const open = { 'kafka.port': 9092, [name]: '10.0.0.1' };
    expect(() => configOf(open)).toThrow('allow.unauthenticated: true');
    configOf({ ...open, 'allow.unauthenticated': true });
  }
});

it.each([
  ['a loopback listener behind a local proxy', { listeners: 'TLS_PROXY://127.0.0.1:9092' }],
  [
    'a listener that the security protocol map declares as PLAINTEXT',
    { ...OPEN, listeners: 'NO_TLS://:9092', 'listener.security.protocol.map': 'NO_TLS:PLAINTEXT' },
  ],
  [
    'the security protocol map also names listeners of other brokers',
    {
      ...OPEN,
      listeners: 'INTERNAL://:9092,LAN://:9093',
      'listener.security.protocol.map': SHARED,
    },
  ],
  [
    'a loopback Kafka listener, with a security protocol map that names listeners of other brokers',
    { 'kafka.port': 9092, 'listener.security.protocol.map': SHARED },
  ],
])('the config accepts a listener that has no TLS or authentication (case: %s)', (_, settings) => {
  expect(told(settings).join()).toContain('kafka');
});

describe('listener validation', () => {
  const kafka = { ...OPEN, 'kafka.port': 9092 };
  it.each([
    [
      { ...kafka, 'advertised.listeners': 'PLAINTEXT://0.0.0.0:9092' },
      'advertised.listeners (broker.yaml) advertises "PLAINTEXT://0.0.0.0:9092", which clients cannot connect to; use the host name or address at which they reach this broker.',
    ],
    [
      { ...kafka, 'advertised.listeners': 'PLAINTEXT://:9092' },
      'advertised.listeners (broker.yaml) advertises "PLAINTEXT://:9092", which clients cannot connect to; use the host name or address at which they reach this broker.',
    ],
    [
      { ...kafka, 'advertised.listeners': 'PLAINTEXT://broker:0' },
      'advertised.listeners (broker.yaml) advertises port 0 for PLAINTEXT; use the port at which clients reach this broker.',
    ],
    [
      { 'advertised.http.listeners': 'HTTPX://broker:443' },
      'advertised.http.listeners (broker.yaml) names HTTPX, but the only listener is HTTP; use that name.',
    ],
    [
      { ...OPEN, listeners: TWO, 'advertised.listeners': 'OUTSIDE://broker:1' },
      'advertised.listeners (broker.yaml) names OUTSIDE, but the listeners are INTERNAL, EXTERNAL; use one of these names.',
    ],
    [
      { 'advertised.listeners': 'PLAINTEXT://broker:9092' },
      'advertised.listeners (broker.yaml) is set, but there is no listener for Kafka clients; set kafka.port too.',
    ],
    [
      { ...OPEN, listeners: 'A://:9092,B://127.0.0.1:9092' },
      'listeners B (broker.yaml) and listeners A (broker.yaml) both listen on port 9092; give each its own port.',
    ],
    [
      { 'kafka.port': 8080 },
      'kafka.port (broker.yaml) and http.port (default) both listen on port 8080; give each its own port.',
    ],
    [
      { 'http.port': 9090 },
      'http.port (broker.yaml) and peer.port (default) both listen on port 9090; give each its own port.',
    ],
    [
      { ...OPEN, listeners: 'A://:9092,a://:9093' },
      'listeners (broker.yaml) has two listeners named A; give each one its own name.',
    ],
    [
      { ...kafka, listeners: TWO },
      'listeners (broker.yaml) replaces kafka.port (broker.yaml); remove kafka.port.',
    ],
    [
      { listeners: 'OUT://0.0.0.0:9092' },
      'listeners (broker.yaml) has OUT at 0.0.0.0, which other machines can reach, but clients do not authenticate there; use SASL_SSL, or SSL with ssl.client.auth: required, or, if you trust the network, set allow.unauthenticated: true.',
    ],
    [
      { listeners: 'localhost:9092' },
      'listeners (broker.yaml) has "localhost:9092"; write each listener as NAME://HOST:PORT, such as EXTERNAL://broker.example.org:9094.',
    ],
    [
      { listeners: 'A://localhost:70000' },
      'listeners (broker.yaml) has "A://localhost:70000"; write each listener as NAME://HOST:PORT, such as EXTERNAL://broker.example.org:9094.',
    ],
    [
      { listeners: 'SASL_SSL://localhost:9092' },
      'ssl.certificate.location is not set, but the listener SASL_SSL has SASL_SSL; set it to a PEM file (npx flotilla cert dev creates some to try).',
    ],
    [
      { 'http.listeners': 'HTTPS://localhost:8443' },
      'ssl.certificate.location is not set, but the listener HTTPS has SSL; set it to a PEM file (npx flotilla cert dev creates some to try).',
    ],
    [
      {
        ...CERTIFICATE,
        'kafka.port': 0,
        'listener.security.protocol.map': 'PLAINTEXT:SSL',
        'ssl.client.auth': 'required',
      },
      'ssl.ca.location is not set, but ssl.client.auth (broker.yaml) is required; set it to a PEM file (npx flotilla cert dev creates some to try).',
    ],
    [
      { ...CERTIFICATE, 'peer.ssl': 'accept' },
      'ssl.ca.location is not set, but peer.ssl (broker.yaml) is accept; set it to a PEM file (npx flotilla cert dev creates some to try).',
    ],
    [
      { 'peer.host': '10.0.0.5' },
      'peer.host (broker.yaml) is 10.0.0.5, where other machines could pose as brokers; set peer.ssl: required, or, if you trust the network, allow.unauthenticated: true.',
    ],
    [
      { 'ssl.principal.mapping.rules': 'RULE:^CN=(' },
      'ssl.principal.mapping.rules (broker.yaml) is not a list of rules; write RULE:PATTERN/REPLACEMENT/, such as RULE:^CN=([^,]+).*$/$1/,DEFAULT.',
    ],
    [
      { 'listener.security.protocol.map': 'HTTP:TLS' },
      'listener.security.protocol.map (broker.yaml) has "HTTP:TLS"; write NAME:PROTOCOL with one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL.',
    ],
    [
      { 'listener.security.protocol.map': 'SASL_SSL:PLAINTEXT' },
      'listener.security.protocol.map (broker.yaml) gives PLAINTEXT to SASL_SSL, a name that means SASL_SSL; rename the listener.',
    ],
    [
      { 'listener.security.protocol.map': 'A:SSL,a:PLAINTEXT' },
      'listener.security.protocol.map (broker.yaml) has two protocols for A; remove one.',
    ],
    [
      {
        ...OPEN,
        listeners: 'INTERNAL://:9092',
        'listener.security.protocol.map': 'INTERNL:SASL_SSL',
      },
      'listener.security.protocol.map (broker.yaml) gives SASL_SSL to INTERNL, which is no listener, and does not name INTERNAL, which would be open to everybody; correct the name, or add INTERNAL:PLAINTEXT.',
    ],
    [
      { 'kafka.port': 9092, 'listener.security.protocol.map': 'HTPP:SASL_PLAINTEXT' },
      'listener.security.protocol.map (broker.yaml) gives SASL_PLAINTEXT to HTPP, which is no listener, and does not name HTTP, which would be open to everybody; correct the name, or add HTTP:PLAINTEXT.',
    ],
    [
      { ...OPEN, listeners: 'SASL_SLL://:9092' },
      'listener.security.protocol.map (default) does not name the listener SASL_SLL, which would be open to everybody; add SASL_SLL:SASL_SSL, or another protocol.',
    ],
    [
      { listeners: Array.from({ length: 17 }, (_, at) => `L${at}://localhost:${9000 + at}`) },
      'listeners (broker.yaml) has 17 listeners; the maximum is 16.',
    ],
    [
      { 'advertised.host': '0.0.0.0' },
      'advertised.host (broker.yaml) is 0.0.0.0, which nobody can connect to; use the host name or address at which clients and other brokers reach this broker.',
    ],
    [
      { 'advertised.host': 'broker:9092' },
      'advertised.host (broker.yaml) is broker:9092; remove the port, and set it in advertised.listeners or advertised.http.listeners.',
    ],
  ])('rejects %j with a suggested fix', (settings, message) => {
    const rejection = expect.objectContaining({ name: ConfigError.name, message });
    expect(() => configOf(settings)).toThrow(rejection);
  });

  it('accepts a listener.security.protocol.map that includes listener names that this broker does not use', () => {
    const map = 'CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,SSL:SSL,IN:PLAINTEXT,OUT:SASL_SSL';
    configOf({ ...OPEN, listeners: 'IN://:9092', 'listener.security.protocol.map': map });
    const one = { ...CERTIFICATE, 'listener.security.protocol.map': 'OUT:SASL_SSL' };
    configOf({ ...OPEN, ...one, listeners: 'IN://:9092,OUT://:9093' });
  });

  it.each(['https://b1.example.org', 'b1.example.org/', 'broker 1', '[b1', 'a@b'])(
    'rejects the invalid advertised host %j',
    (host) => {
      const sentence = `advertised.host (broker.yaml) is "${host}", which is no host; write only a name or an address, such as broker-1.example.org or 10.0.0.1.`;
      expect(() => configOf({ 'advertised.host': host })).toThrow(new ConfigError(sentence));
    },
  );

  it('accepts a non-loopback address if client certificates are required', () => {
    configOf({
      ...CERTIFICATE,
      'ssl.ca.location': 'ca.pem',
      'ssl.client.auth': 'required',
      'peer.ssl': 'required',
      'peer.host': '0.0.0.0',
      listeners: 'OUT://0.0.0.0:9092',
      'listener.security.protocol.map': 'OUT:SSL',
    });
  });

  it('accepts one port on two addresses, port 0 for several listeners, and an advertised IPv6 address', () => {
    configOf({ listeners: 'A://127.0.0.1:9092,B://127.0.0.2:9092' });
    configOf({ 'http.port': 0, 'peer.port': 0, 'kafka.port': 0 });
    configOf({ 'advertised.host': '2001:db8::1' });
    configOf({ 'advertised.host': 'broker_1' });
    configOf({ 'advertised.host': 'bücher.example' });
    configOf({ 'advertised.host': 'fe80::1%eth0' });
    expect(told({ 'advertised.host': '[2001:db8::1]' })[0]).toBe('2001:db8::1');
  });
});
