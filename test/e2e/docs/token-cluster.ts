/** Three broker processes that take signed tokens, and have the topic `orders`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { onTestFinished } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { bothProtocols } from '../cluster/both-protocols.ts';

const ISSUER = 'https://login.example.org';

export async function startWithTokens(partitions: number, settings: Record<string, number> = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-browsers-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const keys = join(directory, 'keys.json');
  writeFileSync(keys, JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'a' }] }));
  const cluster = await ClusterProcesses.start({
    settings: {
      'super.users': 'User:shop;User:outlet',
      'allowed.origins': '*',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
      'sasl.oauthbearer.expected.issuer': ISSUER,
      'sasl.oauthbearer.expected.audience': 'flotilla',
      ...settings,
    },
    settingsOf: bothProtocols,
  });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await cluster.createTopic('orders', partitions);
  const sign = (prefixes: string[], sub = 'shop'): Promise<string> => {
    const flotilla_grants = prefixes.map((keyPrefix) => ({
      operations: ['read'],
      topic: 'orders',
      keyPrefix,
    }));
    return new SignJWT({ flotilla_grants, iss: ISSUER, aud: 'flotilla', sub })
      .setProtectedHeader({ alg: 'ES256', kid: 'a' })
      .setExpirationTime('1 hour')
      .sign(privateKey);
  };
  return { cluster, sign };
}
