/**
 * ApiVersions, 0 to 4: what this door serves, and who the client is (from 3 on). The only feature is
 * `transaction.version`, with which clients choose the protocol of KIP-890.
 */
import { APIS } from '../../../protocol/kafka/registry.ts';
import { ERRORS } from '../../../model/errors.ts';
import type { Handler } from '../call.ts';
import { NO_ERROR } from '../error-codes.ts';

/** KIP-511. */
const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;

/** Older clients fail at a feature whose range begins at 0 (KAFKA-17011), and none of them knows this one. */
const FEATURES_FROM = 4;
const FEATURES = {
  supportedFeatures: [{ name: 'transaction.version', minVersion: 0, maxVersion: 2 }],
  finalizedFeaturesEpoch: 1,
  finalizedFeatures: [{ name: 'transaction.version', minVersionLevel: 2, maxVersionLevel: 2 }],
};

export const apiVersions: Handler<'ApiVersions'> = async (
  { version, body },
  { client, served, broker },
) => {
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
  const hasFeatures = version >= FEATURES_FROM && broker.hasTransactions();
  return { errorCode: NO_ERROR, apiKeys, ...(hasFeatures && FEATURES) };
};
