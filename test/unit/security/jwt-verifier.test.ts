// Goal: a token is accepted only if its issuer signed it for this cluster and it is currently
// valid. Each rejection states its cause.
// Method: the tests sign their own tokens, and publish the public keys in a JWKS file that they can
// update.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT, UnsecuredJWT, type JWTPayload } from 'jose';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parseBrokerConfig } from '../../../src/config/broker-config.ts';
import type { CheckToken } from '../../../src/security/bearer-exchange.ts';
import { openTokens } from '../../../src/security/jwt-verifier.ts';
import { recordingLogger } from '../gateway/broker.ts';
import { ManualClock, settle } from '../gateway/recording-connection.ts';

type Pair = Awaited<ReturnType<typeof generateKeyPair>>;

const ISSUER = 'https://login.example.org';
const NOW_S = 1_700_000_000;
const GOOD: JWTPayload = { sub: 'alice', iss: ISSUER, aud: 'flotilla', exp: NOW_S + 60 };

let directory: string;
let keys: Record<'first' | 'second' | 'foreign', Pair>;
let clock: ManualClock;
let check: CheckToken;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'flotilla-keys-'));
  const [first, second, foreign] = await Promise.all([1, 2, 3].map(() => generateKeyPair('ES256')));
  keys = { first: first!, second: second!, foreign: foreign! };
});
afterAll(() => rm(directory, { recursive: true }));

async function publish(...names: readonly (keyof typeof keys)[]): Promise<string> {
  const set = names.map(async (kid) => ({ ...(await exportJWK(keys[kid].publicKey)), kid }));
  const file = join(directory, 'keys.json');
  await writeFile(file, JSON.stringify({ keys: await Promise.all(set) }));
  return pathToFileURL(file).href;
}

function configOf(url: string) {
  return {
    saslOauthbearerJwksEndpointUrl: url,
    saslOauthbearerJwksEndpointRefreshMs: 3_600_000,
    saslOauthbearerExpectedIssuer: ISSUER,
    saslOauthbearerExpectedAudience: ['flotilla'],
    saslOauthbearerSubClaimName: 'sub',
    saslOauthbearerClockSkewSeconds: 30,
    saslOauthbearerGrantsRequired: false,
  };
}

function open(url: string, logger = recordingLogger()): CheckToken {
  const checkToken = openTokens(configOf(url), { clock, logger });
  return async (token) => {
    const checked = checkToken(token);
    // Advance the clock while the verifier waits for the keys to reload.
    const passing = { isOver: false };
    void checked.catch(() => undefined).finally(() => (passing.isOver = true));
    for (; !passing.isOver; await settle()) if (clock.pendingTimers > 0) clock.pass(100);
    return checked;
  };
}

beforeEach(async () => {
  clock = new ManualClock();
  clock.pass(NOW_S * 1000 - clock.now());
  check = open(await publish('first'));
});

const sign = (payload: JWTPayload, kid: keyof typeof keys = 'first', name: string = kid) =>
  new SignJWT(payload).setProtectedHeader({ alg: 'ES256', kid: name }).sign(keys[kid].privateKey);

it('a valid token identifies a user until it expires', async () => {
  expect(await check(await sign(GOOD))).toEqual({
    name: 'alice',
    shownBy: 'token',
    expiresAtMs: (NOW_S + 90) * 1000,
  });
});

describe('a token is rejected', () => {
  it.each([
    ['that has expired', { exp: NOW_S - 100 }, 'The token expired 100 s ago; if that is wrong'],
    ['that is not valid yet', { nbf: NOW_S + 100 }, 'The token is not valid for another 100 s; if'],
    ['for another cluster', { aud: 'other' }, 'The audience (aud) of the token does not match'],
    [
      'from another issuer',
      { iss: 'https://x.org' },
      'The issuer (iss) of the token does not match',
    ],
    ['without an expiration time', { exp: undefined }, 'The token has no claim "exp".'],
    ['without a subject', { sub: undefined }, 'The token has no claim "sub".'],
  ])(
    'if one of its claims is invalid or missing (case: a token %s)',
    async (_, change, sentence) => {
      await expect(check(await sign({ ...GOOD, ...change } as JWTPayload))).rejects.toThrow(
        sentence,
      );
    },
  );

  it('if it is unsigned or signed by someone else', async () => {
    const unsigned = new UnsecuredJWT(GOOD).encode();
    await expect(check(unsigned)).rejects.toThrow('is not signed with a private key');
    const secret = await new SignJWT(GOOD)
      .setProtectedHeader({ alg: 'HS256', kid: 'first' })
      .sign(new Uint8Array(32));
    await expect(check(secret)).rejects.toThrow('is not signed with a private key');
    await expect(check(await sign(GOOD, 'foreign'))).rejects.toThrow('that is not in the key set');
    const forged = await sign(GOOD, 'foreign', 'first');
    await expect(check(forged)).rejects.toThrow('The signature of the token is wrong.');
    await expect(check('no.token')).rejects.toThrow('This is not a signed JSON Web Token.');
  });
});

it('a wrong issuer or audience is reported with the actual and the expected value', async () => {
  await expect(check(await sign({ ...GOOD, iss: 'v1' }))).rejects.toThrow(
    `"v1" instead of "${ISSUER}"`,
  );
  await expect(check(await sign({ ...GOOD, aud: 'api://a' }))).rejects.toThrow(
    '"api://a" instead of ["flotilla"]',
  );
});

describe('the grants of a token', () => {
  const grants = [{ operations: ['read'], topic: 'orders' }];

  it('are required by default, and may not have an empty keyPrefix', async () => {
    expect(parseBrokerConfig('', 'broker.yaml').saslOauthbearerGrantsRequired).toBe(true);
    const token = await sign({ ...GOOD, flotilla_grants: [{ ...grants[0], keyPrefix: '' }] });
    await expect(check(token)).rejects.toThrow('empty keyPrefix');
  });

  it.each([
    ['https://example.org/flotilla_grants', grants],
    ['custom:flotilla_grants', JSON.stringify(grants)],
    ['flotilla_grants', grants.map((grant) => JSON.stringify(grant))],
  ])('apply if the claim %s is %j', async (name, value) => {
    expect((await check(await sign({ ...GOOD, [name]: value }))).grants).toEqual(grants);
  });

  it('may be repeated under another name', async () => {
    const claims = { flotilla_grants: grants, 'a/flotilla_grants': JSON.stringify(grants) };
    expect((await check(await sign({ ...GOOD, ...claims }))).grants).toEqual(grants);
  });

  it('must not differ between two claims', async () => {
    const token = await sign({ ...GOOD, flotilla_grants: grants, 'a/flotilla_grants': [] });
    await expect(check(token)).rejects.toThrow('more than one');
  });

  it('can be required', async () => {
    const config = { ...configOf(await publish('first')), saslOauthbearerGrantsRequired: true };
    const strict = openTokens(config, { clock, logger: recordingLogger() });
    await expect(strict(await sign(GOOD))).rejects.toThrow('sasl.oauthbearer.grants.required');
    expect((await strict(await sign({ ...GOOD, flotilla_grants: grants }))).grants).toEqual(grants);
  });
});

it('a clock skew of half a minute is tolerated', async () => {
  await check(await sign({ ...GOOD, exp: NOW_S - 29, nbf: NOW_S + 29 }));
});

describe('the token signing keys', () => {
  it('are reloaded when a token uses a newly published key, even right after a token with an unknown key was rejected', async () => {
    await expect(check(await sign(GOOD, 'foreign'))).rejects.toThrow('not in the key set');
    await publish('second');
    await check(await sign(GOOD, 'second'));
    await expect(check(await sign(GOOD))).rejects.toThrow('not in the key set');
  });

  it('are refreshed before use if the issuer responds, so that a removed key is not accepted', async () => {
    const logger = recordingLogger();
    const direct = openTokens(configOf(await publish('first')), { clock, logger });
    const token = await sign({ ...GOOD, exp: NOW_S + 10_000 });
    await direct(token);
    const replaced = { ...(await exportJWK(keys.second.publicKey)), kid: 'first' };
    await writeFile(join(directory, 'keys.json'), JSON.stringify({ keys: [replaced] }));
    clock.pass(3_600_000);
    await expect(direct(token)).rejects.toThrow('signature');
  });

  it('stay usable if a reload fails, and a token signed with a new key then gets a retriable error', async () => {
    await check(await sign(GOOD));
    await writeFile(join(directory, 'keys.json'), '{');
    await expect(check(await sign(GOOD, 'second'))).rejects.toMatchObject({ retriable: true });
    await check(await sign(GOOD));
  });

  it('cause token verification to fail with a retriable error if they cannot be loaded', async () => {
    const logger = recordingLogger();
    const closed = open(pathToFileURL(join(directory, 'nothing.json')).href, logger);
    await expect(closed(await sign(GOOD))).rejects.toMatchObject({ retriable: true });
    expect(JSON.stringify(logger)).toContain('nothing.json');
  });
});

describe('a JWKS endpoint', () => {
  let server: Server;
  let requests = 0;
  const HANGS = 0;
  let answer: { readonly status: number; readonly headers?: object; readonly body: string };
  const url = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`;

  beforeAll(async () => {
    server = createServer((_, response) => {
      requests += 1;
      if (answer.status === HANGS) return;
      response.writeHead(answer.status, { ...answer.headers }).end(answer.body);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => void server.close());

  it("provides the public key that is used to verify a token's signature", async () => {
    const first = { ...(await exportJWK(keys.first.publicKey)), kid: 'first' };
    answer = { status: 200, body: JSON.stringify({ keys: [first] }) };
    expect((await open(url())(await sign(GOOD))).name).toBe('alice');
  });

  it('that hangs does not stall tokens whose key is cached', async () => {
    const first = { ...(await exportJWK(keys.first.publicKey)), kid: 'first' };
    answer = { status: 200, body: JSON.stringify({ keys: [first] }) };
    const logger = recordingLogger();
    const asked = open(url(), logger);
    const token = await sign({ ...GOOD, exp: NOW_S + 10_000 });
    await asked(token);
    [answer, requests] = [{ status: HANGS, body: '' }, 0];
    clock.pass(3_600_000);
    await asked(token);
    const laterMs = clock.now();
    await asked(token);
    expect(clock.now()).toBe(laterMs);
    expect(JSON.stringify(logger)).not.toContain('token-keys-not-read');
    await expect.poll(() => requests).toBe(1);
    server.closeAllConnections();
  });

  it('is queried at most once per second, however many unknown keys arrive', async () => {
    const first = { ...(await exportJWK(keys.first.publicKey)), kid: 'first' };
    answer = { status: 200, body: JSON.stringify({ keys: [first] }) };
    const asked = open(url());
    await asked(await sign(GOOD));
    requests = 0;
    const startMs = clock.now();
    const foreign = await sign(GOOD, 'foreign');
    const come = () => asked(foreign).catch((error: Error) => error.message);
    for (let round = 0; round < 5; round += 1) {
      const answers = await Promise.all(Array.from({ length: 20 }, come));
      expect(new Set(answers).size).toBe(1);
    }
    expect(requests).toBeLessThanOrEqual((clock.now() - startMs) / 1000 + 1);
  });

  it('may have a password in its URL, which is never logged', async () => {
    answer = { status: 404, body: '' };
    const logger = recordingLogger();
    for (const address of [`${url()}?api_key=secret`, url().replace('//', '//user:secret@')]) {
      await expect(open(address, logger)(await sign(GOOD))).rejects.toThrow('cannot read the keys');
    }
    const logged = JSON.stringify(logger);
    expect(logged.split(url())).toHaveLength(4);
    expect(logged).not.toContain('secret');
  });

  it.each([
    ['returns 404', { status: 404, body: '' }],
    ['returns a redirect', { status: 302, headers: { location: '/other' }, body: '' }],
    ['returns an oversized response', { status: 200, body: `{"keys":[${' '.repeat(2 ** 21)}]}` }],
    ['returns HTML', { status: 200, body: '<html>' }],
  ])(
    'causes a retriable error if it does not return a valid key set (here it %s)',
    async (_, given) => {
      answer = given;
      await expect(open(url())(await sign(GOOD))).rejects.toMatchObject({ retriable: true });
    },
  );
});
