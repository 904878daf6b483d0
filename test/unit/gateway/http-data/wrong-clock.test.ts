// Goal: HTTP writes and tokens go by the cluster's time, not by that of the broker's machine.
// Method: change the machine clocks of an in-process cluster.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { expect, it, onTestFinished, vi } from 'vitest';
import { maxTimestampAt } from '../../../../src/record/batch-header.ts';
import { startCluster } from '../../../../src/testing/index.ts';
import { httpUrlOf, nodeOf } from '../../../support/http-data.ts';
import { jsonClient } from '../../../support/json-socket.ts';

const HOUR_MS = 3_600_000;

it("a broker whose clock is two hours behind stamps a write with the cluster's time", async () => {
  await using cluster = await startCluster({ brokers: 3, topics: { events: 1 } });
  const node = nodeOf(cluster);
  const { machineClock, clusterTime } = node['cluster'];
  vi.spyOn(machineClock, 'now').mockImplementation(() => Date.now() - 2 * HOUR_MS);
  await clusterTime.ready();
  const url = `${httpUrlOf(cluster)}/v1/topics/events/records`;
  expect((await fetch(url, { method: 'POST', body: 'a record' })).status).toBe(200);
  const limits = { bytesMin: 1, bytesMax: 1000, waitMsMax: 1000 };
  const { batches } = await node.broker.fetch({
    topic: 'events',
    partition: 0,
    offset: 0,
    ...limits,
  });
  expect(Math.abs(Date.now() - maxTimestampAt(batches[0]!))).toBeLessThan(60_000);
});

it.each(['POST', 'a socket'])(
  'the first write by %s after a sleep has the new date',
  async (by) => {
    await using cluster = await startCluster({ brokers: 3, topics: { events: 1 } });
    const url = `${httpUrlOf(cluster)}/v1/topics/events/records`;
    using socket = await jsonClient(url.replace('http:', 'ws:'));
    const nowMs = (): number => Date.now() + 8 * HOUR_MS;
    for (const id of [1, 2, 3])
      vi.spyOn(nodeOf(cluster, id)['cluster'].machineClock, 'now').mockImplementation(nowMs);
    if (by === 'POST') await fetch(url, { method: 'POST', body: 'a record' });
    else socket.send({ value: 'a record' });
    const read = { topic: 'events', partition: 0, offset: 0, bytesMin: 1, bytesMax: 1000 };
    const { batches } = await nodeOf(cluster).broker.fetch({ ...read, waitMsMax: 30_000 });
    expect(nowMs() - maxTimestampAt(batches[0]!)).toBeLessThan(HOUR_MS);
  },
);

it('tokens expire on time on a broker with a wrong clock, and after a sleep', async () => {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-tokens-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const keys = join(directory, 'keys.json');
  writeFileSync(keys, JSON.stringify({ keys: [await exportJWK(publicKey)] }));
  const config = {
    'listener.security.protocol.map': 'HTTP:SASL_PLAINTEXT',
    'super.users': 'User:shop',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
    'sasl.oauthbearer.expected.issuer': 'issuer',
    'sasl.oauthbearer.expected.audience': 'flotilla',
  };
  await using cluster = await startCluster({ brokers: 3, topics: { events: 1 }, config });
  const now = vi.spyOn(nodeOf(cluster)['cluster'].machineClock, 'now');
  const post = async (wrongMs: number, leftMs: number): Promise<number> => {
    now.mockImplementation(() => Date.now() + wrongMs);
    const exp = Math.floor((Date.now() + leftMs) / 1000);
    const token = await new SignJWT({
      iss: 'issuer',
      aud: 'flotilla',
      sub: 'shop',
      exp,
      flotilla_grants: [{ operations: ['all'] }],
    })
      .setProtectedHeader({ alg: 'ES256' })
      .sign(privateKey);
    const request = { method: 'POST', body: 'x', headers: { authorization: `Bearer ${token}` } };
    return (await fetch(`${httpUrlOf(cluster)}/v1/topics/events/records`, request)).status;
  };
  expect([await post(-2 * HOUR_MS, -HOUR_MS), await post(2 * HOUR_MS, HOUR_MS)]).toEqual([
    401, 200,
  ]);
  for (const id of [2, 3]) {
    const { machineClock } = nodeOf(cluster, id)['cluster'];
    vi.spyOn(machineClock, 'now').mockImplementation(() => Date.now() + 8 * HOUR_MS);
  }
  expect(await post(8 * HOUR_MS, HOUR_MS)).toBe(401);
});
