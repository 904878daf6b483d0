/**
 * ApiVersions v0-4: lists the supported APIs, and from v3 records the client's software name.
 * Clients use the `transaction.version` feature to select the KIP-890 protocol. The other features
 * are for tools.
 */
import { APIS } from '../../../protocol/kafka/api-registry.ts';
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
 * The features of Kafka 4.0. Tools such as Kafbat UI detect the Kafka version by `metadata.version`,
 * and disable features if it is missing.
 */
const FEATURES = featuresOf(2, {
  'group.version': 1,
  'metadata.version': 25,
  'share.version': 2,
  'transaction.version': 2,
});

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
  { client, served },
) => {
  client.hasHandshake = true;
  const { clientSoftwareName, clientSoftwareVersion } = body;
  if (version >= 3) {
    if (!SOFTWARE.test(clientSoftwareName) || !SOFTWARE.test(clientSoftwareVersion)) {
      return { errorCode: ERRORS.INVALID_REQUEST.code, apiKeys: [] };
    }
    client.softwareName = clientSoftwareName;
  }
  const apiKeys = served.map((name) => {
    const { key, announced } = APIS[name];
    return { apiKey: key, minVersion: announced.min, maxVersion: announced.max };
  });
  const supportedFeatures = FEATURES.supportedFeatures.filter(
    ({ minVersion }) => minVersion > 0 || version >= ZERO_RANGES_FROM,
  );
  return { errorCode: NO_ERROR, apiKeys, ...FEATURES, supportedFeatures };
};
