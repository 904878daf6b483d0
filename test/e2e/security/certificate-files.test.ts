// Goal: a command names the certificate file that it cannot use, and why.
// Method: runs the CLI with wrong files against a test cluster.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { flotilla } from '../../support/run-command.ts';

test('a DER file, an encrypted key and the wrong key are named, but only if TLS is used', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  using authority = new TestAuthority();
  const { certificateFile, key } = authority.issue('ada');
  const der = join(authority.directory, 'ca.der');
  writeFileSync(der, new X509Certificate(authority.ca.certificate).raw);
  const encrypted = join(authority.directory, 'encrypted.key');
  const cipher = { cipher: 'aes-256-cbc', passphrase: 'pencil' };
  writeFileSync(
    encrypted,
    createPrivateKey(key).export({ type: 'pkcs8', format: 'pem', ...cipher }),
  );
  const errorOf = async (env: Record<string, string>, url = cluster.url.replace('ws:', 'wss:')) =>
    (await flotilla(['topic', 'list'], { env: { ...env, FLOTILLA_BROKERS: url } })).stderr;
  const withKey = (file: string) => errorOf({ FLOTILLA_CERT: certificateFile, FLOTILLA_KEY: file });

  expect(await errorOf({ FLOTILLA_CA: der })).toMatch(/FLOTILLA_CA .*not a PEM file/);
  expect(await withKey(encrypted)).toMatch(/FLOTILLA_KEY .*encrypted\.\n/);
  expect(await withKey(authority.issue('bob').keyFile)).toMatch(/FLOTILLA_KEY .*not the key of/);
  expect(await errorOf({ FLOTILLA_CA: der }, cluster.url)).not.toContain('Error');
});
