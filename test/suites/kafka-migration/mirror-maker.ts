/** MirrorMaker 2 with the configuration in docs/operate/from-kafka.md. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { classPathOf } from '../interop/install.ts';
import { Program } from '../../support/program.ts';
import { javaOptions } from '../kafka-apps/program.ts';
import { ROOT } from '../../support/built-command.ts';
import { codeBlocks } from '../../support/code-blocks.ts';

export const MIRROR_CLASS_PATH = classPathOf('mirror-maker');

const GUIDE = join(ROOT, 'docs/operate/from-kafka.md');
/**
 * Sets every replication factor to 1, because the Kafka cluster in this test suite has only one
 * broker.
 */
const SINGLE_REPLICA = [
  ...['', 'checkpoints.topic.', 'heartbeats.topic.', 'offset-syncs.topic.'],
  ...['config.storage.', 'offset.storage.', 'status.storage.'],
].map((prefix) => `${prefix}replication.factor = 1`);

export function startMirrorMaker(
  target: 'flotilla' | 'kafka',
  addresses: { readonly kafka: string; readonly flotilla: string },
  directory: string,
): Program {
  const [forward, back] = codeBlocks(readFileSync(GUIDE, 'utf8'))
    .filter(({ language }) => language === 'properties')
    .map(({ code }) => code);
  // The order matters, because the last line that sets a property overrides the earlier ones.
  const lines = [
    forward,
    ...(target === 'kafka' ? [back, ...SINGLE_REPLICA] : []),
    `kafka.bootstrap.servers = ${addresses.kafka}`,
    `flotilla.bootstrap.servers = ${addresses.flotilla}`,
  ];
  const path = join(directory, `to-${target}.properties`);
  writeFileSync(path, `${lines.join('\n')}\n`);
  const options = [
    ...javaOptions(MIRROR_CLASS_PATH),
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  ];
  const main = 'org.apache.kafka.connect.mirror.MirrorMaker';
  return new Program(['java', ...options, main, path], join(directory, `to-${target}.log`));
}
