// Goal: a command says why no broker accepted its connection, whatever the error's sentence is.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { connectToCluster } from '../../../../src/cli/connect/connect-to-cluster.ts';
import { NoBrokerReachable } from '../../../../src/cli/connect/no-broker-reachable.ts';
import { BrokerError } from '../../../../src/model/errors.ts';

it.each([
  ['certificate-required', 'FLOTILLA_CERT'],
  ['untrusted-ca', 'FLOTILLA_CA'],
] as const)('the step after %s names %s', (reason, variable) => {
  const cause = new BrokerError('NETWORK_EXCEPTION', { reason, message: 'Any words.' });
  expect(new NoBrokerReachable(['wss://broker'], cause).next).toContain(variable);
});

it.each([
  [503, '{"ready":false,"reasons":[]}', /is waiting to join its cluster$/],
  [404, '<html>Not found</html>', /answered 404\.$/],
  [502, 'Bad gateway', /^No broker is responding/],
])('explains a handshake that gets status %i', async (status, body, sentence) => {
  await using server = createServer((_, response) => response.writeHead(status).end(body));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const urls = [`ws://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const cause = await connectToCluster(urls, {}).catch((error: unknown) => error);
  expect(new NoBrokerReachable(urls, cause).message).toMatch(sentence);
});
