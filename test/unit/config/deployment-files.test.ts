// Goal: the Dockerfile, the compose file and the systemd unit use valid, consistent settings.
// Method: resolves a broker configuration from their variables. test/e2e/cluster/compose.test.ts runs them.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseVoters } from '../../../src/cli/option-value-parsers.ts';
import {
  defaultsLayer,
  environmentLayer,
  parseBrokerConfig,
} from '../../../src/config/broker-config.ts';
import { listenersOf } from '../../../src/config/listeners.ts';
import type { BrokerConfig } from '../../../src/config/resolved-config.ts';
import { ROOT } from '../../support/built-command.ts';
import { readImage, readServices } from '../../support/containers.ts';

type Variables = Readonly<Record<string, string>>;

const OPEN = { FLOTILLA_CONFIG_ALLOW_UNAUTHENTICATED: 'true' };

function configOf(variables: Variables, file = ''): BrokerConfig {
  const [layers, defaults] = [[environmentLayer(variables)], [defaultsLayer(variables)]];
  return parseBrokerConfig(file, 'broker.yaml', layers, defaults);
}

it('the Docker image runs a single broker, whose config is rejected unless unauthenticated access is explicitly allowed', () => {
  const { env, command } = readImage();
  const config = configOf({ ...env, ...OPEN });
  expect(() => configOf(env)).toThrow('set allow.unauthenticated: true');
  expect(parseVoters(env['FLOTILLA_VOTERS']!)).toMatchObject([{ port: config.peerPort }]);
  expect(env['FLOTILLA_BROKERS']).toBe(`ws://localhost:${config.httpPort}`);
  expect(command).toEqual(['node', '/app/dist/command/main.js', 'broker', 'start']);
});

it('a configuration file and environment variables override the defaults of the Docker image', () => {
  const env = { ...readImage().env, ...OPEN };
  const bound = (variables: Variables, file?: string): string[] => {
    const config = configOf({ ...env, ...variables }, file);
    return (['http', 'kafka'] as const).flatMap((gateway) =>
      listenersOf(config, gateway).map(({ name, host, port }) => `${name}://${host}:${port}`),
    );
  };
  expect(bound({})).toEqual(['HTTP://0.0.0.0:8080', 'PLAINTEXT://0.0.0.0:9092']);
  expect(bound({}, 'listeners: IN://:9093,OUT://:9094')).toEqual([
    'HTTP://0.0.0.0:8080',
    'IN://0.0.0.0:9093',
    'OUT://0.0.0.0:9094',
  ]);
  expect(bound({ FLOTILLA_CONFIG_HTTP_PORT: '8081' }, 'kafka.port: 9093')).toEqual([
    'HTTP://0.0.0.0:8081',
    'PLAINTEXT://0.0.0.0:9093',
  ]);
});

it('the Docker image is built from files that exist', () => {
  const dockerfile = readFileSync(join(ROOT, 'config/docker/Dockerfile'), 'utf8');
  const copied = [...dockerfile.matchAll(/^COPY (?!--from)(.+) \S+$/gm)].flatMap(([, names]) =>
    names!.split(' '),
  );
  expect(copied).toContain('src');
  const ignored = readFileSync(join(ROOT, 'config/docker/Dockerfile.dockerignore'), 'utf8');
  for (const name of copied) {
    expect(existsSync(join(ROOT, name)), name).toBe(true);
    expect(ignored).toContain(`\n!${name}\n`);
  }
});

it.each(Object.entries(readServices()))(
  'the Docker Compose service %s advertises the ports that it publishes on the host',
  (name, { environment, ports, hostname }) => {
    const config = configOf({ ...readImage().env, ...environment });
    expect(environment['FLOTILLA_SEEDS']!.split(',')).toContain(`${name}:${config.peerPort}`);
    expect([hostname, config.advertisedHost, config.nodeId]).toEqual([name, name, undefined]);
    // Automatic topic creation must be enabled, because the example in the README produces to a
    // topic without creating it first.
    expect(config).toMatchObject({ autoCreateTopicsEnable: true, consoleWrites: true });
    const outside = (['kafka', 'http'] as const).flatMap((gateway) =>
      listenersOf(config, gateway).filter((listener) => listener.name === 'EXTERNAL'),
    );
    expect(outside.map(({ port, advertised }) => `127.0.0.1:${advertised!.port}:${port}`)).toEqual(
      ports,
    );
  },
);

it('the example settings in the systemd unit are valid', () => {
  const unit = readFileSync(join(ROOT, 'config/systemd/flotilla.service'), 'utf8');
  const shown = [...unit.matchAll(/^# +(FLOTILLA_\w+)=(\S+)$/gm)].map(
    ([, name, value]) => [name!, value!] as const,
  );
  const variables = Object.fromEntries(shown);
  const { peerHost, peerPort } = configOf(variables);
  expect(variables['FLOTILLA_SEEDS']!.split(',')).toContain(`${peerHost}:${peerPort}`);
});

// Compose builds the services at the same time, and fails if two of them produce the same image name.
it('no service in the Docker Compose file specifies an image name', () => {
  for (const service of Object.values(readServices())) expect(service).not.toHaveProperty('image');
});
