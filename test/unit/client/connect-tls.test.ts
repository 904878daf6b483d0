// Goal: when a TLS connection fails, the client reports the cause in one sentence. Method: servers
// with every kind of invalid certificate, and without TLS.
import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { afterAll, expect, it } from 'vitest';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { TestAuthority, validFor, type CertificateFiles } from '../../support/certificates.ts';

const DAY_MS = 24 * 3600 * 1000;
const authority = new TestAuthority();
const foreign = new TestAuthority('Foreign authority');
const ca = authority.ca.certificate;
afterAll(() => {
  authority[Symbol.dispose]();
  foreign[Symbol.dispose]();
});

async function failureAt(server: Server, scheme = 'wss'): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const connecting = connect(`${scheme}://127.0.0.1:${port}`, { ssl: { ca } });
  const message = await connecting.then(String, ({ message: text }: Error) => text);
  server.close();
  return message;
}

const serverWith = ({ certificate: cert, key }: CertificateFiles, options = {}): Server =>
  createServer({ cert, key, ...options });

it.each<[string, () => CertificateFiles, RegExp]>([
  ['has expired', () => authority.issue('old', validFor(-DAY_MS)), /has expired, .*\(CERT_HAS/],
  ['is not valid yet', () => authority.issue('new', validFor(DAY_MS)), /is not valid yet; compare/],
  [
    'was issued by an untrusted CA',
    () => foreign.issue('foreign'),
    /from an authority \(CA\) that is not trusted here/,
  ],
  [
    'is for another host',
    () => authority.issue('other', { hosts: ['broker.example.org'] }),
    /is for DNS:broker.example.org, and not for this host/,
  ],
])(
  "the connection error explains why the broker's certificate was rejected (here, the certificate %s)",
  async (_, issue, sentence) => {
    const message = await failureAt(serverWith(issue()));
    expect(message).toMatch(/^Cannot connect to wss:.*: the certificate of the broker /);
    expect(message).toMatch(sentence);
  },
);

it('the connection error explains that the broker requires a client certificate', async () => {
  const options = { ca, requestCert: true, rejectUnauthorized: true };
  const message = await failureAt(serverWith(authority.issue('strict'), options));
  expect(message).toMatch(/requires a client certificate; set ssl.cert and ssl.key/);
});

it('the connection error explains the mismatch when only one side uses TLS', async () => {
  expect(await failureAt(createPlainServer())).toMatch(/does not use TLS on this port; use ws:/);
  const message = await failureAt(serverWith(authority.issue('secure')), 'ws');
  expect(message).toMatch(/closed without a response; .* use wss:\/\/ if it requires TLS/);
});
