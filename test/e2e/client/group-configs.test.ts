// Goal: the admin of flotilla/client reads and changes the configs of a group. Method: one broker in this process.
import { expect, test } from 'vitest';
import { ConfigResourceTypes, Kafka, logLevel } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/testing/index.ts';

const GROUP = { type: ConfigResourceTypes.GROUP, name: 'mails' };

test('alterConfigs changes only the named configs of a group, and describeConfigs shows them', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const admin = new Kafka({ brokers: cluster.urls, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  const set = (name: string, value: string | null) =>
    admin.alterConfigs({
      validateOnly: false,
      resources: [{ ...GROUP, configEntries: [{ name, value }] }],
    });
  try {
    await set('share.record.lock.duration.ms', '20000');
    await set('share.delivery.count.limit', '3');
    await set('share.isolation.level', 'read_committed');
    await set('share.isolation.level', null);
    await expect(set('share.delivery.count.limit', '0')).rejects.toMatchObject({
      type: 'INVALID_CONFIG',
    });
    const { resources } = await admin.describeConfigs({
      resources: [GROUP],
      includeSynonyms: false,
    });
    expect(resources[0]!.configEntries.filter(({ isDefault }) => !isDefault)).toMatchObject([
      { configName: 'share.record.lock.duration.ms', configValue: '20000', configSource: 8 },
      { configName: 'share.delivery.count.limit', configValue: '3', configSource: 8 },
    ]);
  } finally {
    await admin.disconnect();
  }
});
