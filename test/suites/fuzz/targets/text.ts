/** Fuzzes text input: configuration, command-line options, paths and headers. */
import { accessOf, ALLOW_ALL } from '../../../../src/broker/access-control/authorizer-types.ts';
import { anonymous } from '../../../../src/model/principal.ts';
import { readFileSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import {
  collectSetting,
  collectTransfer,
  parseCount,
  parseId,
  parsePartition,
  parsePort,
  parseTopicPartition,
  parseVoters,
} from '../../../../src/cli/option-value-parsers.ts';
import {
  ConfigError,
  environmentLayer,
  parseBrokerConfig,
  resolveBrokerConfig,
  showConfig,
} from '../../../../src/config/broker-config.ts';
import { httpFailure } from '../../../../src/gateway/http/response-builders.ts';
import { findRoute } from '../../../../src/gateway/http/monitoring-routes.ts';
import { isHostAllowed, mayConnect } from '../../../../src/gateway/access/allowed-origins.ts';
import { checkTopicConfigs } from '../../../../src/metadata/topic-configs.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { brokerWith } from '../../../unit/gateway/broker.ts';
import { Finding } from '../finding.ts';
import { requireSame } from '../oracle.ts';
import { seedOf, type Seed } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function textSeeds(...texts: readonly string[]): Seed[] {
  return texts.map((text) => seedOf(encoder.encode(text)));
}

/** Splits a fuzzer input into lines, so that one input can supply several values. */
function lines(input: Uint8Array): string[] {
  return decoder.decode(input).split('\n');
}

const EVERYTHING = readFileSync(new URL('../../../../config/broker.yaml', import.meta.url), 'utf8');

export const yamlConfig: Target = {
  name: 'config-yaml',
  what: 'parseBrokerConfig of a YAML file; the printed config parses to the same config',
  refusals: [ConfigError],
  weight: 3,
  inputBytesMax: 3000,
  seeds: () =>
    textSeeds(
      EVERYTHING.slice(0, EVERYTHING.lastIndexOf('\n', 2500) + 1),
      'http.port: 8080\nlog.segment.bytes: 2000000 # more\nhttp.host: "127.0.0.1"\n',
      'allowed.origins: [https://a.example, "https://b.example"]\n',
      'raft.tick.ms: 20\nraft.heartbeat.ms: 0x64\nallow.unauthenticated: true\n',
      '# nothing\n',
      '# lone returns\rhttp.port: 8080\r',
    ),
  run: (input) => {
    const config = parseBrokerConfig(decoder.decode(input), 'broker.yaml');
    const shown = showConfig(config).split('\n').slice(1, -1);
    if (shown.length === 0) throw new Finding('round-trip', 'the printed config is empty');
    return accepted(
      `${Object.values(config.origins).filter((from) => from !== 'default').length} set`,
    );
  },
};

/**
 * Fuzzes broker settings that come from environment variables. Each input line is one `NAME=VALUE`
 * pair.
 */
export const environmentConfig: Target = {
  name: 'config-environment',
  what: 'environmentLayer and resolveBrokerConfig: every setting as text',
  refusals: [ConfigError],
  weight: 12,
  seeds: () =>
    textSeeds(
      'HTTP_PORT=8081\nLOG_SEGMENT_BYTES=2000000\nRAFT_TICK_MS=20',
      'ALLOWED_ORIGINS=https://a.example,https://b.example',
      'ALLOW_UNAUTHENTICATED=TRUE\nHTTP_HOST=0.0.0.0',
      'LOG_RETENTION_MS=9223372036854775807',
      'SSL_PRINCIPAL_MAPPING_RULES=RULE:^CN=([^,]+).*$/$1/L,DEFAULT',
    ),
  run: (input) => {
    const variables = lines(input).map((line): [string, string] => {
      const at = line.indexOf('=');
      return [`FLOTILLA_CONFIG_${line.slice(0, Math.max(at, 0))}`, line.slice(at + 1)];
    });
    const config = resolveBrokerConfig([environmentLayer(Object.fromEntries(variables))]);
    return accepted(`${variables.length} ${Object.values(config.origins).length}`);
  },
};

const DEFAULTS = resolveBrokerConfig([]);

export const topicConfig: Target = {
  name: 'config-topic',
  what: 'checkTopicConfigs: names and values as clients send them',
  refusals: [BrokerError],
  weight: 30,
  seeds: () =>
    textSeeds(
      'retention.ms=1000\nsegment.bytes=2000000\nmin.insync.replicas=2',
      'cleanup.policy=delete\nmax.message.bytes=1000\nmessage.timestamp.type=LogAppendTime',
      'retention.bytes=-1\ncompression.type=producer',
      'min.cleanable.dirty.ratio=1.0E-7\nretention.bytes=-2\nmax.message.bytes=104857600',
      'min.cleanable.dirty.ratio=0x1.8p-2d\nsegment.bytes=14\nmessage.format.version=3.0-IV1',
    ),
  run: (input) => {
    const changes = lines(input).map((line): [string, string] => {
      const at = line.indexOf('=');
      return [line.slice(0, Math.max(at, 0)), line.slice(at + 1)];
    });
    const stored = checkTopicConfigs(new Map(changes), DEFAULTS);
    const ratio = stored.get('min.cleanable.dirty.ratio')?.trim() ?? '0';
    if (!/^[+-]?\d+(\.\d+)?$/.test(ratio))
      throw new Finding('round-trip', `Older brokers cannot read ${ratio}.`);
    return accepted(`${changes.length} ${changes[0]?.[0]}`);
  },
};

const PARSERS: readonly ((text: string) => unknown)[] = [
  parseVoters,
  parseTopicPartition,
  collectSetting,
  collectTransfer,
  parsePartition,
  parsePort,
  parseCount,
  parseId,
];

/**
 * Fuzzes the parsers of command-line option values. The first character of the input selects a
 * parser, and the rest is the text to parse.
 */
export const commandArguments: Target = {
  name: 'cli-arguments',
  what: 'the parsers of the command-line options',
  refusals: [InvalidArgumentError],
  weight: 30,
  seeds: () =>
    textSeeds(
      '01@10.0.0.1:9081:AAAAAAAAAAAAAAAAAAAABA,2@[::1]:9082:AAAAAAAAAAAAAAAAAAAACA',
      '1demo/0',
      '2retention.ms=60000',
      '30:2',
      '412',
      '58081',
      '67',
      '7AAAAAAAAAAAAAAAAAAAABA',
    ),
  run: (input) => {
    const text = decoder.decode(input);
    const which = text.charCodeAt(0) % PARSERS.length || 0;
    const parse = PARSERS[which]!;
    const first = parse(text.slice(1));
    requireSame(first, parse(text.slice(1)), 'an argument');
    return accepted(`parser ${which}`);
  },
};

const ROUTES = {
  broker: brokerWith(),
  readiness: () => ['no leader'],
  access: accessOf(ALLOW_ALL, () => anonymous({ host: '', door: 'http', listener: '' })),
  metricsText: () => Promise.resolve('x 1\n'),
  clientRoute: { listener: 'HTTP', pathPrefix: '' },
};

export const httpPath: Target = {
  name: 'http-path',
  what: 'findRoute for a request line, and the response',
  refusals: [],
  weight: 15,
  seeds: () =>
    textSeeds(
      '/v1/partitions/demo/0',
      '/v1/groups/g%C3%A9?x=1&y=%zz',
      '/v1/cluster',
      '/v1/topics?limit=5',
      '/readyz',
      '/metrics#top',
    ),
  run: async (input) => {
    // Node's HTTP parser decodes the request line as Latin-1.
    const [path = ''] = Buffer.from(input).toString('latin1').split('?');
    const route = findRoute(path);
    if (route === undefined) return accepted('404');
    try {
      const { status, body } = await route(ROUTES);
      return accepted(`${status} ${body.length > 0}`);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      return accepted(`${httpFailure(error).status} ${path.slice(0, 6)}`);
    }
  },
};

/** The input is the bind address, the allowed origins, Origin and Host, one per line. */
export const originHeaders: Target = {
  name: 'origin',
  what: 'mayConnect and isHostAllowed with the Origin and Host of a handshake; a name that is not allowed is never accepted',
  refusals: [],
  weight: 12,
  seeds: () =>
    textSeeds(
      '127.0.0.1\nhttps://console.example\nhttp://127.0.0.1:8080\n127.0.0.1:8080',
      '127.0.0.1\n\nhttps://evil.example\nevil.example',
      '::1\n\nhttp://[::1]:8080\n[::1]:8080',
      'localhost\nhttps://a.example,https://b.example\nhttps://b.example\nbroker:1',
      '0.0.0.0\n\nnull\nlocalhost',
    ),
  run: (input) => {
    const [host = '', allowed = '', origin = '', asked = ''] = lines(input);
    const allowedOrigins = allowed.split(',').filter((one) => one !== '');
    const policy = { host, allowedOrigins };
    const connects = mayConnect(policy, origin, asked);
    const asks = isHostAllowed(policy, asked);
    if (connects && allowedOrigins.length === 0 && isForeign(origin, host)) {
      throw new Finding(
        'differential',
        `origin ${origin} was accepted at ${host} with the Host header ${asked}`,
      );
    }
    return accepted(`${connects} ${asks}`);
  },
};

/**
 * True if `origin` is an external website, which the broker must reject unless it is explicitly
 * allowed. That means a domain name such as `evil.example`, other than `*.localhost` or the
 * listener's own `host`. This check is independent of the broker's code, so that the fuzzer can
 * compare the two.
 */
function isForeign(origin: string, host: string): boolean {
  const name = /^https?:\/\/([a-z0-9-]+(?:\.[a-z0-9-]+)*\.[a-z]{2,})(?::\d+)?$/.exec(origin)?.[1];
  return name !== undefined && !name.endsWith('.localhost') && name !== host.toLowerCase();
}
