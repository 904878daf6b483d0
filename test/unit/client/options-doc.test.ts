// Goal: the documentation and the type declarations state the client's actual defaults.
// Method: regenerate the option tables and compare them with those in the documentation. Then
// create a client without options, and compare its settings with the documented defaults.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { optionsOf, PAGES, withOptions } from '../../../config/tooling/docs/client-options.ts';
import { createConsumerContext } from '../../../src/client/consumer/consumer-context.ts';
import type { ClientContext } from '../../../src/client/client-context.ts';
import { KafkaCore } from '../../../src/client/kafka-core.ts';
import { nodePlatform } from '../../../src/client/node/node-platform.ts';
import { producerSettings } from '../../../src/client/producer/producer-settings.ts';
import { shareSettings } from '../../../src/client/share/consumer.ts';

const STALE = 'run: npm run docs';

it('the tables of client options in the documentation are up to date', () => {
  for (const page of PAGES.map((url) => readFileSync(url, 'utf8'))) {
    expect(page, STALE).toBe(withOptions(page));
  }
});

it('the documented defaults match those of a client that is created without options', () => {
  const { context } = new OpenKafka({ brokers: ['ws://127.0.0.1:8081'] }, nodePlatform);
  const { settings } = createConsumerContext(context, {});
  expect(checked('ConsumerConfig', settings)).toContain('sessionTimeout');
  expect(checked('ProducerConfig', producerSettings({}, {}))).toContain('deliveryTimeoutMs');
  expect(checked('ShareConsumerConfig', shareSettings({ groupId: 'g' }))).toHaveLength(4);
  const { connectionTimeoutMs: connectionTimeout, requestTimeoutMs: requestTimeout } = context;
  expect(checked('KafkaConfig', { connectionTimeout, requestTimeout })).toHaveLength(2);
});

class OpenKafka extends KafkaCore {
  declare readonly context: ClientContext;
}

/**
 * Asserts that the documented default of each option equals its actual value in `settings`. Returns
 * the names of the options that it compared.
 */
function checked(interfaceName: string, settings: object): string[] {
  const known = new Map(Object.entries(settings));
  const options = optionsOf(interfaceName).filter(
    ({ name, usual }) => known.has(name) && usual !== undefined,
  );
  for (const { name, usual } of options) {
    expect(usual!.replaceAll("'", ''), name).toBe(String(known.get(name)));
  }
  return options.map(({ name }) => name);
}
