// Goal: a broker starts only if its certificate and key match, and otherwise reports what is wrong.
// It loads renewed TLS files once they are completely written, and never loads invalid ones.
// Method: the tests write real files, which the watcher polls every few milliseconds.
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import {
  PemFileWatcher,
  TlsFilesFault,
  type TlsPaths,
} from '../../../src/transport/pem-file-watcher.ts';
import { TestAuthority, validFor } from '../../support/certificates.ts';
import { recordingLogger } from '../../support/recording-logger.ts';

const POLL_MS = 10;
const DAY_MS = 24 * 3600 * 1000;
const authority = new TestAuthority();
afterAll(() => authority[Symbol.dispose]());

function pathsOf(name: string, request = {}): TlsPaths & { readonly pem: string } {
  const { certificateFile, keyFile, certificate } = authority.issue(name, request);
  return { certificate: certificateFile, key: keyFile, ca: authority.caFile, pem: certificate };
}

describe('startup fails with a message that names the file', () => {
  const good = pathsOf('good');
  const file = (name: string, text: string | Buffer): string => {
    const path = join(authority.directory, name);
    writeFileSync(path, text);
    return path;
  };
  it.each<[string, Partial<TlsPaths>, RegExp]>([
    [
      'a missing file',
      { key: '/nowhere.key' },
      /^ssl.key.location is \/nowhere.key, which does not exist; .*npx flotilla cert dev$/,
    ],
    [
      'a key that belongs to another certificate',
      { key: pathsOf('other').key },
      /^The key in .*other.key does not belong to the certificate in .*good.pem; use the one/,
    ],
    [
      'a file that is not in PEM format',
      { certificate: file('text.pem', 'hello') },
      /text.pem does not contain complete certificates/,
    ],
    [
      'a DER file',
      { certificate: file('cert.der', new X509Certificate(good.pem).raw) },
      /cert.der does not contain complete certificates in PEM format/,
    ],
    [
      'a truncated file',
      { ca: file('half.pem', good.pem.slice(0, 300)) },
      /half.pem does not contain complete certificates/,
    ],
    [
      'a key with a passphrase',
      { key: file('locked.key', '-----BEGIN ENCRYPTED PRIVATE KEY-----') },
      /locked.key has a passphrase/,
    ],
  ])('if a certificate, key or CA file is unusable (here: %s)', async (_, part, sentence) => {
    const opening = PemFileWatcher.open({ ...good, ...part }, recordingLogger());
    await expect(opening).rejects.toThrow(TlsFilesFault);
    await expect(opening).rejects.toThrow(sentence);
  });
});

it('a peer certificate that the trusted CAs did not sign is rejected', async () => {
  const foreign = new TestAuthority('Foreign authority');
  const modules = { ...recordingLogger(), isForPeers: true };
  const paths = pathsOf('peer');
  (await PemFileWatcher.open(paths, modules)).close();
  const opening = PemFileWatcher.open({ ...paths, ca: foreign.caFile }, modules);
  await expect(opening).rejects.toThrow(/peer.pem does not come from an authority \(CA\) in /);
  foreign[Symbol.dispose]();
});

it('a certificate is reported in the log if it has expired, is not valid yet, or expires soon', async () => {
  const told = async (fromNowMs: number): Promise<string[]> => {
    const { logger, events } = recordingLogger();
    const files = await PemFileWatcher.open(pathsOf('dated', validFor(fromNowMs)), { logger });
    files.close();
    return events.map(({ event }) => event);
  };
  expect(await told(-DAY_MS)).toEqual(['certificate-expired']);
  expect(await told(DAY_MS)).toEqual(['certificate-not-yet-valid']);
  expect(await told(-3500_000)).toEqual(['certificate-expires-soon']);
  expect(await told(0)).toEqual([]);
});

it('the old certificate and key stay in use until both new files are completely written', async () => {
  const paths = pathsOf('renewed');
  const { logger, events } = recordingLogger();
  const files = await PemFileWatcher.open(paths, { logger }, POLL_MS);
  const before = files.material;
  const happened = (event: string) =>
    expect.poll(() => events.map((one) => one.event)).toContain(event);
  const { certificate, key } = authority.issue('next');
  writeFileSync(paths.certificate, certificate.slice(0, 200));
  await happened('certificate-not-renewed');
  writeFileSync(paths.certificate, certificate);
  await expect.poll(() => events.length).toBe(2);
  expect(events[1]!['reason']).toMatch(/renewed.key does not belong to the certificate/);
  expect(files.material).toBe(before);
  writeFileSync(paths.key, key);
  await happened('certificate-renewed');
  expect(files.material.cert).toBe(certificate);

  authority.issue('renewed', validFor(-DAY_MS));
  await expect
    .poll(() => String(events.at(-1)!['reason']))
    .toMatch(/is valid from .* to .*, and not now/);
  expect(files.material.cert).toBe(certificate);
  files.close();
});

it('a certificate that is installed before its validity period begins is used as soon as it becomes valid', async () => {
  const paths = pathsOf('early');
  const { logger, events } = recordingLogger();
  const files = await PemFileWatcher.open(paths, { logger }, POLL_MS);
  const before = files.material;
  const { certificate } = authority.issue('early', validFor(DAY_MS));
  await expect
    .poll(() => events.map(({ reason }) => String(reason)))
    .toEqual([expect.stringMatching(/and not now; it is used from then on\.$/)]);
  expect(files.material).toBe(before);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + DAY_MS });
  try {
    await expect.poll(() => files.material.cert).toBe(certificate);
  } finally {
    vi.useRealTimers();
    files.close();
  }
});
