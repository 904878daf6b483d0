// Goal: if a config file contains Kafka settings that Flotilla does not support, a single error
// message explains what to do about each of them.
// Method: the tests parse short config files.
import { expect, it } from 'vitest';
import { environmentLayer, parseBrokerConfig } from '../../../src/config/broker-config.ts';
import { isKafkaOnly, REPLACEMENTS } from '../../../src/config/unsupported-kafka-settings.ts';
import { SETTING_NAMES } from '../../../src/config/settings.ts';

const parse = (text: string) => () => parseBrokerConfig(text, 'f');

it.each([
  ['log.retention.hours: 720', 'use log.retention.ms: 2592000000.'],
  ['log.retention.hours: -1', 'use log.retention.ms: -1.'],
  ['log.retention.hours: long', 'use log.retention.ms, in milliseconds.'],
  ['log.retention.minutes: 2', 'use log.retention.ms: 120000.'],
  ['log.roll.hours: 1', 'use log.roll.ms: 3600000.'],
  ['max.connections: 5', 'use connections.max.'],
  ['ssl.truststore.location: a.jks', 'use ssl.ca.location, with a PEM file.'],
  ['log.dirs: /data', 'use data.dir, with one directory.'],
  ['controlled.shutdown.enable: true', 'Flotilla does not have; remove it.'],
  [
    'controller.quorum.voters: 1@a:9093',
    'use seeds, with the host and peer port of each broker, and remove node.id or broker.id, because the cluster then assigns the ids.',
  ],
  ['zookeeper.connect: a', 'Flotilla does not have; remove it.'],
  ['group.share.sesion.timeout.ms: 1', 'the nearest name is group.share.session.timeout.ms.'],
])('an unsupported Kafka setting such as %s is rejected with advice (%s)', (line, advice) => {
  expect(parse(line)).toThrow(advice);
});

it('one error message lists all unknown setting names in a config file', () => {
  expect(
    parse(
      'broker.id: 1\nnum.partitions: 2\nnum.io.threads: 8\nhttp.prot: 1\nprocess.roles: broker',
    ),
  ).toThrow(
    "broker.id (f:1) is Kafka's name; use node.id. http.prot (f:4) is not a setting; the nearest name is http.port. num.io.threads (f:3), process.roles (f:5) are Kafka settings that Flotilla does not have; remove them.",
  );
});

it('a Kafka server.properties file is rejected with an error that names the wrong file format and reveals no passwords', () => {
  const text =
    '# Kafka\nnode.id=1\nlog.retention.hours = 168\nsasl.jaas.config=Module required \\\n  password="secret: x";\n';
  expect(parse(text)).toThrow(
    /^f is a Java properties file; write "name: value" instead of "name=value"\. Flotilla has these under the same name: node\.id\. log\.retention\.hours \(f:3\).*604800000\. sasl\.jaas\.config \(f:4\) is a Kafka setting that Flotilla does not have; remove it\.$/,
  );
});

it('the error for a server.properties file with many unsupported settings is not cut off before the last setting', () => {
  const names = Array.from({ length: 80 }, (_, at) => `zookeeper.n${at}`);
  const text = ['# A comment \\', ...['num.partitions', ...names].map((name) => `${name}=1`)];
  expect(parse(text.join('\n'))).toThrow(/same name: num\.partitions\..*zookeeper\.n79 \(f:82\)/);
});

it.each([
  'ssl.keystore.key=-----BEGIN PRIVATE KEY-----\nMIIEsecret==\n-----END PRIVATE KEY-----',
  'sasl.jaas.config=Module required \\ \n  user_ann.secret="x";',
  'ssl.key.password=secret\nlog.retention.hours=secret\nsuper.users=User:secret',
])(
  'the error that rejects a server.properties file does not reveal the secrets in that file: %j',
  (text) => {
    expect(parse(text)).toThrow(/^f is a Java properties file(?!.*secret)/);
  },
);

it('gives the same advice for a Kafka setting in an environment variable as in a file', () => {
  expect(() => environmentLayer({ FLOTILLA_CONFIG_LOG_RETENTION_HOURS: '1' })).toThrow(
    'use FLOTILLA_CONFIG_LOG_RETENTION_MS=3600000.',
  );
});

it('a config file is parsed correctly if its lines end with CR instead of LF', () => {
  const config = parse('# ports\rhttp.port: 8081\r')();
  expect([config.httpPort, config.origins['http.port']]).toEqual([8081, 'f:2']);
});

it('super.users rejects users that are separated by commas, but not a comma within a name', () => {
  for (const users of ['User:a,User:b', 'User:a, User:b;User:c'])
    expect(parse(`super.users: ${users}`)).toThrow('User:alice;User:bob');
  expect(parse('super.users: User:CN=a,O=b;User:c')).not.toThrow();
});

it('the error lists at most 50 unknown setting names, and says if there are more', () => {
  const file = (count: number) =>
    Array.from({ length: count }, (_, at) => `zookeeper.n${at + 1}: x`).join('\n');
  expect(parse(file(50))).toThrow(/zookeeper\.n50 \(f:50\) are Kafka settings.*remove them\.$/);
  expect(parse(file(51))).toThrow(/\(f:50\) are .* Only the first 50 unknown names are listed\.$/);
});

it('one error lists all unknown environment variables, and its suggestions use variable names such as FLOTILLA_CONFIG_HTTP_PORT', () => {
  const environment = { FLOTILLA_CONFIG_HTTP_PROT: '1', FLOTILLA_CONFIG_NUM_IO_THREADS: '8' };
  expect(() => environmentLayer(environment)).toThrow(
    /the nearest name is FLOTILLA_CONFIG_HTTP_PORT\. FLOTILLA_CONFIG_NUM_IO_THREADS is a Kafka setting/,
  );
});

it('a Java properties file is distinguished from YAML, even if it starts with a comment or a YAML value contains "="', () => {
  expect(parse('! Kafka\n\r\nnode.id=1\r\n')).toThrow(
    /^f is a Java properties file; .*same name: node\.id\.$/,
  );
  expect(parse('# node.id=1\nsuper.users: User:CN=admin')().superUsers).toBe('User:CN=admin');
});

it('the advice for Kafka settings never says to remove a setting that Flotilla supports, or to use one that Flotilla does not have', () => {
  expect(SETTING_NAMES.filter((name) => isKafkaOnly(name) || REPLACEMENTS.has(name))).toEqual([]);
  for (const { name } of REPLACEMENTS.values()) expect(SETTING_NAMES).toContain(name);
});
