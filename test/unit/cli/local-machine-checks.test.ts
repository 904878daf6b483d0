// Goal: an operator can run `doctor --config` before an upgrade to find out what the new version
// would reject.
// Method: the checks run against a formatted data directory and test certificates.
import { Command } from 'commander';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { suspectValues } from '../../../src/nodejs/suspect-values.ts';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { registerDoctor } from '../../../src/cli/commands/doctor.ts';
import type { Check } from '../../../src/cli/doctor/check-result.ts';
import * as stdout from '../../../src/cli/output/stdout.ts';
import { examineHost } from '../../../src/cli/doctor/local-machine-checks.ts';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { TestAuthority } from '../../support/certificates.ts';

const HOST = 'broker-1.example.org';
const authority = new TestAuthority();
const data = join(mkdtempSync(join(tmpdir(), 'flotilla-doctor-')), 'data');
beforeAll(async () => {
  const voters = [{ nodeId: 1, host: HOST, port: 9090, directoryId: undefined }];
  await formatBroker(data, { clusterId: newId(), nodeId: 1, voters });
});
afterAll(() => {
  rmSync(join(data, '..'), { recursive: true });
  authority[Symbol.dispose]();
});

async function problemsOf(hosts: readonly string[], more = {}): Promise<string[]> {
  const { certificateFile, keyFile } = authority.issue('broker', { hosts });
  const settings = {
    'data.dir': data,
    'memory.bytes': 512 * 2 ** 20,
    'peer.host': '0.0.0.0',
    'peer.ssl': 'required',
    'ssl.certificate.location': certificateFile,
    'ssl.key.location': keyFile,
    'ssl.ca.location': authority.caFile,
    ...more,
  };
  const config = resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);
  const checks = await examineHost(() => Promise.resolve(config));
  // Ignore the checks that can fail for unrelated reasons. The test certificates expire within an
  // hour, and the other three checks depend on the machine that runs the test.
  const ofMachine = ['certificate', 'disk-space', 'open-files'];
  return checks
    .filter(({ isOk, name }) => !isOk && !ofMachine.includes(name))
    .map(({ name }) => name);
}

it('doctor reports a broker certificate that the other brokers would reject because of its host name', async () => {
  expect(await problemsOf([HOST])).toEqual([]);
  expect(await problemsOf(['elsewhere.example.org'])).toEqual(['certificate-of-broker']);
  const names = { 'peer.ssl.names': ['*.example.org'] };
  expect(await problemsOf(['elsewhere.example.org'], names)).toEqual([]);
  expect(await problemsOf(['elsewhere.example.com'], names)).toEqual(['certificate-of-broker']);
});

it("doctor reports a certificate that is valid only for the broker's previous address", async () => {
  const moved = join(data, '../moved');
  const voters = [{ nodeId: 1, host: '10.0.0.1', port: 9090, directoryId: undefined }];
  await formatBroker(moved, { clusterId: newId(), nodeId: 1, voters });
  const settings = { 'data.dir': moved, 'peer.host': '10.1.0.1' };
  expect(await problemsOf(['10.0.0.1'], settings)).toEqual(['certificate-of-broker']);
  expect(await problemsOf(['10.1.0.1'], settings)).toEqual([]);
});

it('doctor warns that client certificates are optional when ssl.client.auth is "requested"', async () => {
  const asks = { 'ssl.client.auth': 'requested', 'http.listeners': 'SSL://localhost:8443' };
  expect(await problemsOf([HOST], asks)).toEqual(['client-certificates']);
});

it('doctor reports a broker with too little memory', async () => {
  const settings = { 'advertised.host': HOST, 'memory.bytes': 2 ** 20 };
  expect(await problemsOf([HOST], settings)).toEqual(['memory']);
});

it('doctor reports a directory that has logs but no meta.properties', async () => {
  const remains = join(data, '../remains');
  const settings = { 'data.dir': remains, seeds: [`${HOST}:9090`], 'advertised.host': HOST };
  expect(await problemsOf([HOST], settings)).toEqual([]);
  mkdirSync(join(remains, 'brokers'), { recursive: true });
  expect(await problemsOf([HOST], settings)).toEqual([]);
  mkdirSync(join(remains, 'orders-0'));
  expect(await problemsOf([HOST], settings)).toEqual(['data-directory']);
});

it("doctor divides the machine's memory among its brokers", async () => {
  using _ = vi.spyOn(process, 'constrainedMemory').mockReturnValue(2 ** 30);
  using writeOutput = vi.spyOn(stdout, 'writeOutput').mockResolvedValue();
  const memoryOf = async (...words: string[]): Promise<Check | undefined> => {
    const program = new Command();
    registerDoctor(program);
    await program.parseAsync(['doctor', '--json', ...words], { from: 'user' });
    process.exitCode = undefined;
    const { checks } = JSON.parse(String(writeOutput.mock.lastCall![0])) as { checks: Check[] };
    return checks.find(({ name }) => name === 'memory');
  };
  const four = join(data, '../four');
  cpSync(data, four, { recursive: true });
  expect(await memoryOf('--data', four)).toBeUndefined();
  const shortage = { isOk: false, finding: expect.stringContaining('has 240 MiB') };
  expect(await memoryOf('--data', four, '--brokers', '4')).toMatchObject(shortage);
  cpSync(data, join(four, 'brokers/4'), { recursive: true });
  expect(await memoryOf('--data', four)).toMatchObject(shortage);
  await expect(memoryOf('--brokers', '4')).rejects.toThrow('--config or --data');
});

it.each([
  [{ 'allowed.origins': ['https://shop.example.org/'] }, 'write https://shop.example.org'],
  [{ 'allowed.origins': ['https://Shop.example.org:443'] }, 'write https://shop.example.org'],
  [{ 'allowed.origins': ['https://*.example.org'] }, 'scheme and full host'],
  [{ 'allowed.origins': ['localhost:3000'] }, 'scheme and full host'],
  [{ 'allowed.origins': ['*', 'null', 'file://', 'http://[::1]:*', 'app://a', 'http://a:81'] }, ''],
])('doctor checks the value in %j', async (settings, next) => {
  const problems = await problemsOf([HOST], { 'advertised.host': HOST, ...settings });
  expect(problems).toEqual(next ? ['setting-value'] : []);
  const found = suspectValues(resolveBrokerConfig([{ origin: 'broker.yaml', settings }]));
  expect(found).toMatchObject(next ? [{ next: expect.stringContaining(next) }] : []);
});
