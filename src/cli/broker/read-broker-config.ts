import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { textOf } from '../../base/decode-text.ts';
import { memoryOfEach } from '../../nodejs/available-memory.ts';
import { defaultFlushConcurrency } from '../../nodejs/thread-pool.ts';
import { startArguments, type LocalOptions } from '../local-brokers/options.ts';
import { shellOf } from '../output/platform-shell-commands.ts';

/** Returns the configuration that `broker start` uses for these options. */
export async function readBrokerConfig(options: LocalOptions): Promise<BrokerConfig> {
  const {
    DEFAULT_ORIGIN,
    defaultsLayer,
    environmentLayer,
    parseBrokerConfig,
    resolveBrokerConfig,
  } = await import('../../config/broker-config.ts');
  const fromOption =
    options.data === undefined
      ? []
      : [{ origin: '--data', settings: { 'data.dir': resolve(options.data) } }];
  const { config: file } = options;
  const settings = {
    // `restart.command` is the command that health messages suggest when another broker needs a
    // restart. It defaults to the command that started this broker, because all brokers were
    // probably started in the same way.
    'restart.command': startCommand(options),
    'memory.bytes': memoryOfEach(options.brokers ?? 1),
    'flush.concurrency': defaultFlushConcurrency(process.env),
  };
  const defaults = [{ origin: DEFAULT_ORIGIN, settings }, defaultsLayer(process.env)];
  const seeds = process.env['FLOTILLA_SEEDS'];
  const fromSeeds = seeds ? [{ origin: 'FLOTILLA_SEEDS', settings: { seeds } }] : [];
  const layers = [...fromSeeds, environmentLayer(process.env), ...fromOption];
  return file === undefined
    ? resolveBrokerConfig([...defaults, ...layers])
    : parseBrokerConfig(textOf(readFileSync(file), file), file, layers, defaults);
}

function startCommand(options: LocalOptions & { readonly clusterId?: string }): string {
  const words = startArguments(options).map((word) => shellOf().path(word));
  if (options.clusterId !== undefined) words.push('--cluster-id', options.clusterId);
  return ['npx flotilla broker start', ...words].join(' ');
}
