// Goal: SCRAM follows RFC 7677, and does not reveal whether a user exists.
//
// Method: replay published example logins for SHA-256 (from the RFC) and SHA-512. The other tests
// use a minimal SCRAM client.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import type {
  ScramCredential,
  ScramMechanism,
  Users,
} from '../../../src/model/scram-user-credentials.ts';
import type { Step } from '../../../src/security/sasl-exchange.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { ScramExchange } from '../../../src/security/scram-exchange.ts';

const SHA_256 = 'SCRAM-SHA-256';
const HASHES = { 'SCRAM-SHA-256': ['sha256', 32], 'SCRAM-SHA-512': ['sha512', 64] } as const;

function usersWith(known: Readonly<Record<string, ScramCredential>>): Users {
  return {
    find: ({ user }) => known[user],
    sample: () => Object.values(known)[0],
    secret: new Uint8Array(32).fill(3),
    caughtUp: () => Promise.resolve(),
    onRemoved: () => () => undefined,
  };
}

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = ({ reply }: Step): string => Buffer.from(reply).toString();

/**
 * Builds the SCRAM client-final message, with a valid proof for `password`. A test can pass
 * `repeated` to insert extra text in front of the nonce.
 */
function finalOf(
  mechanism: ScramMechanism,
  password: string,
  first: string,
  challenge: string,
  repeated = '',
) {
  const [hash, bytes] = HASHES[mechanism];
  const [, nonce, salt, iterations] = /^r=(.*),s=(.*),i=(\d+)$/.exec(challenge)!;
  const salted = pbkdf2Sync(password, Buffer.from(salt!, 'base64'), +iterations!, bytes, hash);
  const clientKey = createHmac(hash, salted).update('Client Key').digest();
  const [, header, bare] = /^([^,]*,[^,]*,)(.*)$/.exec(first)!;
  const withoutProof = `c=${Buffer.from(header!).toString('base64')},r=${repeated}${nonce}`;
  const signature = createHmac(hash, createHash(hash).update(clientKey).digest())
    .update(`${bare},${challenge},${withoutProof}`)
    .digest();
  const proof = Buffer.from(clientKey.map((byte, at) => byte ^ signature[at]!)).toString('base64');
  return `${withoutProof},p=${proof}`;
}

async function logIn(users: Users, name: string, password: string, header = 'n,,'): Promise<Step> {
  const exchange = new ScramExchange(SHA_256, users);
  const first = `${header}n=${name},r=abcdef`;
  const challenge = textOf(await exchange.answer(utf8(first)));
  return exchange.answer(utf8(finalOf(SHA_256, password, first, challenge)));
}

it.each([
  [
    SHA_256,
    '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0',
    'W22ZaJ0SNY7soEsUEjb6gQ==',
    'dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=',
    '6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
  ],
  [
    'SCRAM-SHA-512',
    '02431b08-2f89-4bad-a4e6-80c0564ec865',
    'Yin2FuHTt/M0kJWb0t9OI32n2VmOGi3m+JfjOvuDF88=',
    'Hc5yec3NmCD7t+kFRw4/3yD6/F3SQHc7AVYschRja+Bc3sbdjlA0eH1OjJc0DD4ghn1tnXN5/Wr6qm9xmaHt4A==',
    'BQuhnKHqYDwQWS5jAw4sZed+C9KFUALsbrq81bB0mh+bcUUbbMPNNmBIupnS2AmyyDnG5CTBQtkjJ9kyY4kzmw==',
  ],
] as const)(
  'each SCRAM mechanism reproduces a published example exchange (here %s)',
  async (mechanism, ownNonce, salt, proof, signature) => {
    const salting = { salt: Buffer.from(salt, 'base64'), iterations: 4096 };
    const user = await credentialOf(mechanism, 'pencil', salting);
    const exchange = new ScramExchange(mechanism, usersWith({ user }), ownNonce);
    const nonce = `rOprNGfwEbeRWgbNEkqO${ownNonce}`;
    const challenge = await exchange.answer(utf8('n,,n=user,r=rOprNGfwEbeRWgbNEkqO'));
    expect(textOf(challenge)).toBe(`r=${nonce},s=${salt},i=4096`);
    const last = await exchange.answer(utf8(`c=biws,r=${nonce},p=${proof}`));
    expect(textOf(last)).toBe(`v=${signature}`);
    expect(last.identity).toEqual({ name: 'user', shownBy: 'password' });
  },
);

describe('a login', () => {
  let users: Users;
  beforeAll(async () => {
    const ada = await credentialOf(SHA_256, 'pencil');
    users = usersWith({ ada, 'a,b=c': ada });
  });

  it.each([
    ['without channel binding', 'ada', 'n,,'],
    ['from a client that supports channel binding', 'ada', 'y,,'],
    ['whose authorization id equals its user name', 'ada', 'n,a=ada,'],
    ['whose user name contains an escaped comma', 'a=2Cb=3Dc', 'n,,'],
  ])(
    'succeeds with each valid form of the SCRAM client-first message (a login %s)',
    async (_, name, header) => {
      expect((await logIn(users, name, 'pencil', header)).identity).toBeDefined();
    },
  );

  it('with a wrong password or an unknown user is rejected', async () => {
    const sentence = 'The user name or the password is wrong.';
    await expect(logIn(users, 'ada', 'eraser')).rejects.toThrow(sentence);
    await expect(logIn(users, 'nobody', 'pencil')).rejects.toThrow(sentence);
  });

  it('of an unknown user receives a fake salt that has a realistic length and is the same on every attempt', async () => {
    const challengeFor = async (name: string) => {
      const exchange = new ScramExchange(SHA_256, users, 'own');
      return textOf(await exchange.answer(utf8(`n,,n=${name},r=abcdef`)));
    };
    const [ofNobody, ofAda] = [await challengeFor('nobody'), await challengeFor('ada')];
    expect(await challengeFor('nobody')).toBe(ofNobody);
    expect(await challengeFor('nobody2')).not.toBe(ofNobody);
    expect(ofNobody).not.toBe(ofAda);
    expect(ofNobody).toHaveLength(ofAda.length);
  });

  it("of an unknown user gets a fake salt in the same alphanumeric format as the real users' salts", async () => {
    const written = { ...users.sample(SHA_256)!, salt: utf8('1xkn2jd8a0f9e3z7q5w4') };
    const exchange = new ScramExchange(SHA_256, usersWith({ ada: written }));
    const [, salt] = /,s=(.*),i/.exec(textOf(await exchange.answer(utf8('n,,n=nobody,r=abcdef'))))!;
    expect(Buffer.from(salt!, 'base64').toString()).toMatch(/^[0-9a-z]{20}$/);
  });

  it.each([
    [
      'requires channel binding',
      'p=tls-unique,,n=ada,r=abc',
      'This is not a valid first message for SCRAM-SHA-256.',
    ],
    ['has no nonce', 'n,,n=ada', 'This is not a valid first message'],
    [
      'has an unsupported mandatory extension',
      'n,,m=x,n=ada,r=abc',
      'This is not a valid first message',
    ],
    [
      'has the authorization id of another user',
      'n,a=root,n=ada,r=abc',
      'A user can only log in as itself',
    ],
    [
      'has an invalid escape sequence in the user name',
      'n,,n=a=2c,r=abc',
      'not escaped as SCRAM requires',
    ],
    ['has a delegation token', 'n,,n=ada,r=abc,tokenauth=true', 'Delegation tokens are not'],
    ['is not text', '\u0000', 'This is not a valid first message'],
  ])(
    'is rejected if its first message is invalid or unsupported (here the message %s)',
    async (_, first, sentence) => {
      await expect(new ScramExchange(SHA_256, users).answer(utf8(first))).rejects.toThrow(sentence);
    },
  );

  it('from librdkafka is accepted even though that client sends its nonce twice', async () => {
    const exchange = new ScramExchange(SHA_256, users);
    const first = 'n,,n=ada,r=abcdef';
    const challenge = textOf(await exchange.answer(utf8(first)));
    const last = await exchange.answer(
      utf8(finalOf(SHA_256, 'pencil', first, challenge, 'abcdef')),
    );
    expect(last.identity?.name).toBe('ada');
  });

  it('is rejected if the client replays the final SCRAM message from a different login', async () => {
    const first = 'n,,n=ada,r=abcdef';
    const one = new ScramExchange(SHA_256, users);
    const last = finalOf(SHA_256, 'pencil', first, textOf(await one.answer(utf8(first))));
    const other = new ScramExchange(SHA_256, users);
    await other.answer(utf8(first));
    await expect(other.answer(utf8(last))).rejects.toThrow('belongs to another login');
    expect((await one.answer(utf8(last))).identity).toBeDefined();
  });
});
