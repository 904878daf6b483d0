// Goal: `cert dev` creates the files that its printed settings need, and never overwrites one.
// Method: runs the command in its own directory, then parses the settings as a broker does and the
// certificates with Node.
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { makeDevCertificates } from '../../../src/cli/cert/dev-certificates.ts';
import { describeCertificates } from '../../../src/cli/commands/cert.ts';
import { parseBrokerConfig } from '../../../src/config/broker-config.ts';
import { BrokerTls } from '../../../src/transport/broker-tls.ts';
import { recordingLogger } from '../../support/recording-logger.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-cert-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
const certificate = (name: string) => new X509Certificate(read(`${name}.pem`));

it('the cert command creates a CA and certificates for the brokers and an administrator, in files that only their owner can read', () => {
  expect(makeDevCertificates({ directory, days: 5 })).toEqual([
    'ca.pem',
    'broker.pem',
    'admin.pem',
  ]);
  for (const file of readdirSync(directory)) {
    expect(statSync(join(directory, file)).mode & 0o777).toBe(0o600);
  }
  const [ca, broker, admin] = [certificate('ca'), certificate('broker'), certificate('admin')];
  for (const one of [broker, admin]) expect(one.verify(ca.publicKey)).toBe(true);
  for (const host of ['localhost', 'elsewhere.example.org']) {
    expect(broker.checkHost(host) !== undefined).toBe(host === 'localhost');
  }
  for (const address of ['127.0.0.1', '::1']) expect(broker.checkIP(address)).toBe(address);
  expect(admin.subject).toBe('CN=admin');
  const days = (Date.parse(broker.validTo) - Date.now()) / (24 * 3600 * 1000);
  expect(Math.round(days)).toBe(5);
});

it('the cert command prints valid broker settings, with which a broker can load the generated certificates', async () => {
  const text = describeCertificates(directory, makeDevCertificates({ directory, days: 5 }));
  const yaml = text.split('\n').filter((line) => /^[\w.]+: (?!npx)/.test(line));
  const config = parseBrokerConfig(yaml.join('\n'), 'broker.yaml');
  expect(config.peerSsl).toBe('required');
  const tls = await BrokerTls.open(config, { ...recordingLogger(), refused: () => undefined });
  tls!.close();
});

it('running the cert command again signs new user certificates with the existing CA and overwrites no files', () => {
  makeDevCertificates({ directory, days: 5 });
  const before = read('ca.pem');
  expect(makeDevCertificates({ directory, days: 5 })).toEqual([]);
  expect(makeDevCertificates({ directory, users: ['admin-2', 'bob'], days: 5 })).toEqual([
    'admin-2.pem',
    'bob.pem',
  ]);
  expect(certificate('bob').verify(certificate('ca').publicKey)).toBe(true);
  expect(read('ca.pem')).toBe(before);
  expect(() => makeDevCertificates({ directory, users: ['bob'], days: 5 })).toThrow(
    /bob.pem already exists/,
  );
  expect(() => makeDevCertificates({ directory, hosts: ['a'], days: 5 })).toThrow(
    /broker.pem already exists/,
  );
  // To renew a certificate, the user deletes its files. The command then creates only the missing
  // certificate.
  const bob = read('bob.pem');
  for (const file of ['broker.pem', 'broker.key']) rmSync(join(directory, file));
  const repeated = { directory, hosts: ['b.example.org'], users: ['bob'], days: 5 };
  expect(makeDevCertificates(repeated)).toEqual(['broker.pem']);
  expect(read('bob.pem')).toBe(bob);
  writeFileSync(join(directory, 'eve.key'), 'precious');
  expect(() => makeDevCertificates({ directory, users: ['eve'], days: 5 })).toThrow(
    /eve.key already exists/,
  );
  expect(read('eve.key')).toBe('precious');
});

it("the cert command prints no setting for every broker that contradicts the manual's", () => {
  const [forAll] = describeCertificates('certificates', ['ca.pem', 'broker.pem']).split('Unless');
  const settings = forAll!.split('\n').filter((line) => /^[\w.]+: /.test(line));
  expect(settings).toContain('super.users: User:CN=admin');
  for (const page of ['three-hosts', 'security']) {
    const text = readFileSync(new URL(`../../../docs/operate/${page}.md`, import.meta.url), 'utf8');
    expect(text.split('\n')).toEqual(expect.arrayContaining(settings));
  }
});
