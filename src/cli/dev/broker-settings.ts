/** The configuration files of the brokers of `flotilla dev`, and the user's `--config` file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { textOf } from '../../base/decode-text.ts';
import { resolveBrokerConfig, type ConfigLayer } from '../../config/broker-config.ts';
import { yamlLayer } from '../../config/yaml-layer.ts';
import type { SettingName } from '../../config/settings.ts';
import { memoryOfEach } from '../../nodejs/available-memory.ts';
import { CliError } from '../cli-error.ts';
import { DEV_HOST, type DevNode } from './layout.ts';
import { shellOf } from '../output/platform-shell-commands.ts';

/**
 * Origins of local development servers. A remote page cannot have these origins, because browsers
 * resolve `localhost` themselves. Other users of the machine could serve such a page, but they can
 * already reach the brokers directly.
 */
const LOCAL_PAGES = ['http', 'https'].flatMap((scheme) => [
  `${scheme}://localhost:*`,
  `${scheme}://127.0.0.1:*`,
]);

/**
 * The settings that identify a broker or decide how it is reached. All brokers share the user's
 * file, and `flotilla dev` itself connects to them without credentials.
 */
const RESERVED: readonly SettingName[] = [
  'node.id',
  'data.dir',
  'seeds',
  'http.host',
  'http.port',
  'http.listeners',
  'kafka.host',
  'kafka.port',
  'listeners',
  'listener.security.protocol.map',
  'peer.host',
  'peer.port',
  'advertised.peer.port',
];

/** Reads and validates the file of `--config`, so that an error names its line in that file. */
export function readUserSettings(file: string | undefined): ConfigLayer['settings'] {
  if (file === undefined) return {};
  const layer = yamlLayer(textOf(readFileSync(file), file), file);
  const reserved = RESERVED.filter((name) => Object.hasOwn(layer.settings, name));
  if (reserved.length > 0) {
    throw new CliError(
      `${file} sets ${reserved.join(', ')}, but "flotilla dev" chooses the ids, directories and listeners of its brokers.`,
      `remove them, or run one broker with: npx flotilla broker start --config ${shellOf().path(file)}`,
    );
  }
  resolveBrokerConfig([layer]);
  return layer.settings;
}

/** `dataOption` is ` --data ...` or empty, for the restart command that is suggested to users. */
export function writeBrokerConfig(
  node: DevNode,
  brokerCount: number,
  dataOption: string,
  userSettings: ConfigLayer['settings'] = {},
): void {
  const settings = {
    'data.dir': node.dataPath,
    'http.host': DEV_HOST,
    'http.port': node.httpPort,
    'peer.host': DEV_HOST,
    'peer.port': node.peerPort,
    'kafka.host': DEV_HOST,
    'kafka.port': node.kafkaPort,
    'allowed.origins': LOCAL_PAGES,
    'auto.create.topics.enable': true,
    'console.writes': true,
    'default.replication.factor': Math.min(3, brokerCount),
    'memory.bytes': memoryOfEach(brokerCount),
    'restart.command': `npx flotilla dev restart {id}${dataOption}`,
    ...userSettings,
  };
  const lines = [
    '# Rewritten at every start. To change settings, run "flotilla dev --config FILE".',
    ...Object.entries(settings).map(([name, value]) => `${name}: ${JSON.stringify(value)}`),
  ];
  writeFileSync(node.configPath, `${lines.join('\n')}\n`);
}
