/**
 * ApiVersions v0-4: lists the supported APIs, and from v3 records the client's software name.
 * Clients use the `transaction.version` feature to select the KIP-890 protocol. The other features
 * are for tools.
 */
import { APIS, type ApiName } from '../../../protocol/kafka/api-registry.ts';
import { ERRORS } from '../../../model/errors.ts';
import type { Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';

/** The format of software names and versions (KIP-511). */
const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;

/**
 * Clients of older versions fail on a supported range that begins at 0 (KAFKA-17011). As in Kafka,
 * they still get all finalized features.
 */
const ZERO_RANGES_FROM = 4;
/**
 * The `metadata.version` values of Kafka 3.9 and 4.0. The broker reports one of them, because tools
 * such as Kafbat UI use it to detect the Kafka version, and disable features if it is missing. The
 * 4.0 value is reported together with the feature flags that Kafka 4.0 introduced.
 */
const KAFKA_3_9 = { 'metadata.version': 21 };
const KAFKA_4_0 = { 'metadata.version': 25 };
const BEFORE_TRANSACTIONS = featuresOf(0, KAFKA_3_9);
const WITH_TRANSACTIONS = featuresOf(1, { ...KAFKA_4_0, 'transaction.version': 2 });
const WITH_GROUPS = featuresOf(2, {
  'group.version': 1,
  ...KAFKA_4_0,
  'share.version': 2,
  'transaction.version': 2,
});

/**
 * True for the APIs of KIP-848 consumer groups and share groups. They are advertised only when the
 * whole cluster supports them, because a client fails permanently if an advertised API is rejected.
 */
function isOfModernGroups(name: ApiName): boolean {
  return name.startsWith('ConsumerGroup') || name.includes('Share');
}

function featuresOf(finalizedFeaturesEpoch: number, levels: Readonly<Record<string, number>>) {
  const all = Object.entries(levels);
  return {
    supportedFeatures: all.map(([name, maxVersion]) => ({
      name,
      minVersion: name === 'metadata.version' ? maxVersion : 0,
      maxVersion,
    })),
    finalizedFeaturesEpoch,
    finalizedFeatures: all.map(([name, level]) => ({
      name,
      minVersionLevel: level,
      maxVersionLevel: level,
    })),
  };
}

export const apiVersions: Handler<'ApiVersions'> = async (
  { version, body },
  { client, served, broker },
) => {
  client.hasHandshake = true;
  const { clientSoftwareName, clientSoftwareVersion } = body;
  if (version >= 3) {
    if (!SOFTWARE.test(clientSoftwareName) || !SOFTWARE.test(clientSoftwareVersion)) {
      return { errorCode: ERRORS.INVALID_REQUEST.code, apiKeys: [] };
    }
    client.softwareName = clientSoftwareName;
  }
  const hasGroups = broker.hasModernGroups();
  const names = served.filter((name) => hasGroups || !isOfModernGroups(name));
  const apiKeys = names.map((name) => {
    const { key, announced } = APIS[name];
    return { apiKey: key, minVersion: announced.min, maxVersion: announced.max };
  });
  const withoutGroups = broker.hasTransactions() ? WITH_TRANSACTIONS : BEFORE_TRANSACTIONS;
  const features = hasGroups ? WITH_GROUPS : withoutGroups;
  const supportedFeatures = features.supportedFeatures.filter(
    ({ minVersion }) => minVersion > 0 || version >= ZERO_RANGES_FROM,
  );
  return { errorCode: NO_ERROR, apiKeys, ...features, supportedFeatures };
};
