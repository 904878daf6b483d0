// Goal: configs take the same units in the client and the test cluster as in the CLI.
import { expect, it } from 'vitest';
import { ConfigResourceTypes } from '../../../src/client/index.ts';
import { simulate } from '../../../src/testing/index.ts';

const topics = { given: { configs: { 'retention.ms': '2h' } } };
const type = ConfigResourceTypes.TOPIC;

it('durations and sizes in configs may have a unit', () =>
  simulate({ brokers: 1, seed: 1, topics }, async (cluster) => {
    const admin = cluster.kafka().admin();
    await admin.connect();
    const valuesOf = async (name: string, ...configNames: string[]) => {
      const resources = [{ type, name, configNames }];
      const found = await admin.describeConfigs({ includeSynonyms: false, resources });
      return found.resources[0]!.configEntries.map(({ configValue }) => configValue);
    };
    const alter = (name: string, value: string) =>
      admin.alterConfigs({
        validateOnly: false,
        resources: [{ type, name: 'created', configEntries: [{ name, value }] }],
      });
    const configEntries = [{ name: 'retention.ms', value: '1d' }];
    await admin.createTopics({ topics: [{ topic: 'created', configEntries }] });
    await alter('retention.bytes', '2GiB');
    await expect(alter('retention.ms', '1GiB')).rejects.toMatchObject({ type: 'INVALID_CONFIG' });
    expect(await valuesOf('given', 'retention.ms')).toEqual(['7200000']);
    expect(await valuesOf('created', 'retention.bytes', 'retention.ms')).toEqual([
      '2147483648',
      '86400000',
    ]);
  }));
