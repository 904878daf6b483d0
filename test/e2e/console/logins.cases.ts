// Goal: a login works with what the listener offers, can be ended, and leaves nothing for the next
// user. Method: real broker processes with a listener that requires a login, and a token issuer on
// loopback from which they load their keys.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';
import { bothProtocols, urlForUsers } from '../cluster/both-protocols.ts';
import type { ConsoleCases } from './console.test.ts';

const PASSWORD = 'a long enough password';

async function startIssuer() {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const keys = JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'a' }] });
  const server = createServer((_, response) => response.end(keys)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const sign = (sub: string, lifetime = '1 hour'): Promise<string> =>
    new SignJWT({ iss: url, aud: 'flotilla', sub })
      .setProtectedHeader({ alg: 'ES256', kid: 'a' })
      .setExpirationTime(lifetime)
      .sign(privateKey);
  return { url, sign, stop: () => server.close().closeAllConnections() };
}

function settingsFor(issuer: string) {
  return {
    'super.users': 'User:ada;User:olga',
    'sasl.oauthbearer.jwks.endpoint.url': `${issuer}/keys`,
    'sasl.oauthbearer.expected.issuer': issuer,
    'sasl.oauthbearer.expected.audience': 'flotilla',
    'sasl.oauthbearer.clock.skew.seconds': 0,
    'sasl.oauthbearer.grants.required': false,
  };
}

async function withPassword(page: Page, user: string, password = PASSWORD): Promise<void> {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await page.getByRole('button', { name: 'Log in' }).click();
}

async function withToken(page: Page, token: string): Promise<void> {
  await page.getByRole('button', { name: 'Use a token' }).click();
  await page.getByLabel('Token').fill(token);
  await page.getByRole('button', { name: 'Log in' }).click();
}

const loggedIn = (page: Page, user: string) => page.getByRole('banner').getByText(user).waitFor();
const loginForm = (page: Page) => page.getByRole('heading', { name: 'Log in' }).waitFor();
const logOut = (page: Page) => page.getByRole('button', { name: 'Log out' }).click();

export const cases: ConsoleCases = (rig) => {
  let issuer: Awaited<ReturnType<typeof startIssuer>>;
  let cluster: ClusterProcesses;
  const urlOf = (nodeId: number): string => urlForUsers(cluster.place(nodeId));
  const run = async (...line: string[]): Promise<void> => {
    const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
    const { code, stderr } = await flotilla(line, { env, input: `${PASSWORD}\n` });
    expect(code, stderr).toBe(0);
  };

  beforeAll(async () => {
    issuer = await startIssuer();
    cluster = await ClusterProcesses.start({
      settings: { ...settingsFor(issuer.url), 'console.writes': true },
      settingsOf: (place) => ({
        ...bothProtocols(place),
        'sasl.enabled.mechanisms': `SCRAM-SHA-${place.nodeId === 2 ? 256 : 512},OAUTHBEARER`,
      }),
    });
    await Promise.all([cluster.createTopic('orders'), cluster.createTopic('payroll')]);
    await Promise.all([run('user', 'add', 'ada'), run('user', 'add', 'bob')]);
    await run('acl', 'add', 'User:bob', 'read', 'topic', 'orders');
  });
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    issuer?.stop();
  });

  it.each([
    ['SCRAM-SHA-512', 1],
    ['SCRAM-SHA-256', 2],
  ])('a password works if the broker offers only %s', async (_, nodeId) => {
    const page = await rig().open('/', { url: urlOf(nodeId) });
    await withPassword(page, 'bob', 'not the password');
    await page.getByText('The user name or the password is wrong.').waitFor();
    await withPassword(page, 'bob');
    // This user may not describe the cluster, so the front page lists their topics.
    await page.getByRole('link', { name: 'orders' }).waitFor();
    expect(await page.innerText('main')).not.toContain('payroll');
    await rig().check(page);
    await logOut(page);
    await loginForm(page);
  });

  it('a token login lasts until the logout, which ends it in every tab and on every broker of the host', async () => {
    const page = await rig().open('/topics/payroll', { url: urlOf(1) });
    await withToken(page, await issuer.sign('olga'));
    await loggedIn(page, 'olga');
    const second = await page.context().newPage();
    const other = urlOf(2).replace('ws:', 'http:');
    for (const url of [other, page.url()]) {
      await second.goto(url);
      await loggedIn(second, 'olga');
    }
    await logOut(page);
    await Promise.all([loginForm(page), loginForm(second)]);
    expect(page.url() + second.url()).not.toContain('payroll');
    expect(await page.context().cookies()).toEqual([]);
    await second.goto(other);
    await loginForm(second);
  });

  it('a logout that does not reach the broker says that the login goes on', async () => {
    const page = await rig().open('/', { url: urlOf(1) });
    await withToken(page, await issuer.sign('olga'));
    await loggedIn(page, 'olga');
    await page.route('**/v1/login', (route) => route.abort(), { times: 1 });
    await logOut(page);
    await page.getByText('You are still logged in').waitFor();
    await logOut(page);
    await loginForm(page);
  });

  it('a user whose token has expired logs in again on the same page', async () => {
    const page = await rig().open('/topics/payroll', { url: urlOf(3) });
    await loginForm(page);
    await withToken(page, await issuer.sign('olga', '10 seconds'));
    await page.getByText('Your login has ended, because its token').waitFor();
    await withToken(page, await issuer.sign('olga'));
    await page.getByRole('heading', { name: 'payroll' }).waitFor();
  });

  it('a user is warned before removing their own login', async () => {
    await run('user', 'add', 'olga');
    const page = await rig().open('/access/User:olga', { url: urlOf(1) });
    await withPassword(page, 'olga');
    await page.getByRole('button', { name: 'Remove the user' }).click();
    await page.getByText('You are logged in as this user, and will be locked out.').waitFor();
  });

  it('a user who may not list the quotas is not told that there are none', async () => {
    await run('acl', 'add', 'User:carl', 'describe', 'cluster');
    const page = await rig().open('/access/User:bob', { url: urlOf(1) });
    await withToken(page, await issuer.sign('carl'));
    await page.getByRole('grid', { name: 'Permissions' }).getByText('orders').waitFor();
    expect(await page.innerText('main')).not.toContain('no quotas');
  });

  it('the Access page warns of anonymous clients only if a listener lets them in', async () => {
    const open = await rig().open('/access', { url: urlOf(1) });
    await withToken(open, await issuer.sign('olga'));
    await open.getByText('Unauthenticated clients may do everything').waitFor();

    await using secured = await ClusterProcesses.format({
      brokers: 1,
      settings: { ...settingsFor(issuer.url), 'sasl.enabled.mechanisms': 'OAUTHBEARER' },
      settingsOf: (place) => ({
        ...bothProtocols(place),
        'listener.security.protocol.map': 'LOCAL:SASL_PLAINTEXT,WEB:SASL_PLAINTEXT',
      }),
    });
    secured.startAll();
    const { url } = secured.place(1);
    await eventually(async () =>
      expect((await fetch(`${url.replace('ws:', 'http:')}/readyz`)).ok).toBe(true),
    );
    const page = await rig().open('/access/User:olga', { url });
    await withToken(page, await issuer.sign('olga'));
    await page.getByText('listed in the super.users').waitFor();
    await page.getByRole('main').getByRole('link', { name: 'Access' }).click();
    await page.getByText('There are no users').waitFor();
    // A few more round trips give the notice time to appear.
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('combobox').fill('broker');
    await page
      .getByRole('option', { name: /broker/i })
      .first()
      .waitFor();
    expect(await page.innerText('main')).not.toContain('Unauthenticated');
  });

  it('a removed user is told so, and the next user of the tab sees nothing of theirs', async () => {
    const page = await rig().open('/', { url: urlOf(1) });
    await withPassword(page, 'ada');
    await page.getByRole('heading', { name: 'Brokers' }).waitFor();
    await page.evaluate('location.hash = "/topics/payroll"; globalThis.isOfAda = true');
    await page.getByRole('heading', { name: 'payroll' }).waitFor();
    await run('user', 'remove', 'ada');
    await page.getByText('Your login has ended, because the user was removed').waitFor();
    expect(await page.evaluate('globalThis.isOfAda')).toBeUndefined();
    await withPassword(page, 'bob');
    await page.getByRole('link', { name: 'orders' }).waitFor();
    expect(page.url() + (await page.innerText('body'))).not.toMatch(/payroll|Brokers|\bada\b/);
  });
};
