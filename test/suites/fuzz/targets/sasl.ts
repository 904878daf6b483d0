/** Fuzzes what a Kafka client sends before it is authenticated. */
import { FrameTooLong } from '../../../../src/base/frame-assembler.ts';
import type { LocalBroker } from '../../../../src/cluster/local-broker.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import type { Users } from '../../../../src/model/scram-user-credentials.ts';
import { encodeRequest } from '../../../../src/protocol/kafka/frames.ts';
import { BearerExchange } from '../../../../src/security/bearer-exchange.ts';
import {
  refused,
  wrongPassword,
  type MechanismExchange,
} from '../../../../src/security/sasl-exchange.ts';
import { credentialOf } from '../../../../src/security/scram-password-hashing.ts';
import { PlainExchange } from '../../../../src/security/plain-exchange.ts';
import { ScramExchange } from '../../../../src/security/scram-exchange.ts';
import { SessionWorld } from '../../../unit/gateway/kafka/session-world.ts';
import { settle } from '../../../unit/gateway/recording-connection.ts';
import { Finding } from '../finding.ts';
import { joined, seedOf } from '../seed.ts';
import { accepted, type Target } from '../target.ts';
import { conversations, framesIn } from './sessions.ts';

const encoder = new TextEncoder();

/**
 * These constants come from the SCRAM example in RFC 7677, in which the user name is `user` and the
 * password is `pencil`.
 */
const SALTING = { salt: Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64'), iterations: 4096 };
const OWN_NONCE = '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
const NONCE = `rOprNGfwEbeRWgbNEkqO${OWN_NONCE}`;
const pencil = credentialOf('SCRAM-SHA-256', 'pencil', SALTING);

async function exchangeFor(letter: string): Promise<MechanismExchange> {
  if (letter === 'p') {
    return new PlainExchange(
      { check: async (_, password) => (password === 'pencil' ? 'right' : 'wrong') },
      '::1',
    );
  }
  if (letter === 't') {
    return new BearerExchange(async (token) => {
      if (token !== 'a.b.c') throw refused('Not this one.');
      return { name: 'user', shownBy: 'token' };
    });
  }
  const credential = await pencil;
  const users: Users = {
    find: ({ user }) => (user === 'user' ? credential : undefined),
    sample: () => credential,
    secret: new Uint8Array(32),
    caughtUp: () => Promise.resolve(),
    onRemoved: () => () => undefined,
  };
  return new ScramExchange('SCRAM-SHA-256', users, OWN_NONCE);
}

/** The input is a letter that selects the mechanism, followed by one message per line. */
export const saslMessages: Target = {
  name: 'sasl-messages',
  what: 'SCRAM, PLAIN and OAUTHBEARER messages: only the correct secret authenticates a client',
  refusals: [BrokerError],
  weight: 6,
  seeds: () =>
    [
      `sn,,n=user,r=rOprNGfwEbeRWgbNEkqO\nc=biws,r=${NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`,
      'sy,a=other,n=other,r=abc,x=y',
      'p\0user\0pencil',
      'tn,,\u0001auth=Bearer a.b.c\u0001\u0001',
      'tn,a=user,\u0001host=x\u0001port=1\u0001auth=bearer a.b.c \u0001\u0001',
    ].map((text) => seedOf(encoder.encode(text))),
  run: async (input) => {
    const exchange = await exchangeFor(String.fromCharCode(input[0] ?? 0));
    let rest = input.subarray(1);
    for (let round = 1; ; round += 1) {
      const end = rest.indexOf(10);
      const message = end < 0 ? rest : rest.subarray(0, end);
      const { identity } = await exchange.answer(message);
      if (identity !== undefined && !/user|pencil|a\.b\.c/.test(Buffer.from(input).toString())) {
        throw new Finding('differential', `${identity.name} authenticated without a secret`);
      }
      if (end < 0 || identity !== undefined) return accepted(`${round} ${identity !== undefined}`);
      rest = rest.subarray(end + 1);
    }
  },
};

/**
 * A fake broker that throws when it is called, because unauthenticated requests must never reach
 * the broker. Only the feature checks are allowed. ApiVersions needs them, and clients send that
 * request before they log in.
 */
const UNTOUCHED = new Proxy({} as LocalBroker, {
  get: (_, part) => {
    if (part === 'own') return UNTOUCHED;
    return () => {
      throw new Finding('differential', `an unauthenticated client reached ${String(part)}`);
    };
  },
});

function requests(): Uint8Array[] {
  const header = (version: number) => ({ version, correlationId: 7, clientId: 'c' });
  const bodyOf = ([first, ...others]: readonly Uint8Array[]) =>
    joined([first!.subarray(4), ...others]);
  return [
    encodeRequest(
      { name: 'ApiVersions', ...header(3) },
      {
        clientSoftwareName: 'c',
        clientSoftwareVersion: '1',
      },
    ),
    encodeRequest({ name: 'SaslHandshake', ...header(1) }, { mechanism: 'NAME' }),
    encodeRequest({ name: 'SaslAuthenticate', ...header(2) }, { authBytes: encoder.encode('eve') }),
    encodeRequest({ name: 'SaslHandshake', ...header(0) }, { mechanism: 'NAME' }),
    encodeRequest({ name: 'Metadata', ...header(12) }, { topics: null }),
  ].map(bodyOf);
}

export const unauthenticatedKafka: Target = {
  name: 'kafka-stranger',
  what: 'an unauthenticated connection to the Kafka listener: none of its requests reaches the broker',
  refusals: [FrameTooLong],
  weight: 3,
  seeds: () => conversations(requests().map((bytes) => seedOf(bytes))),
  run: async (input) => {
    const world = new SessionWorld(
      UNTOUCHED,
      {},
      {
        mechanisms: () => ['NAME'],
        begin: (mechanism) =>
          mechanism === 'NAME' ? { answer: () => Promise.reject(wrongPassword()) } : undefined,
      },
    );
    for (const frame of framesIn(input)) world.connection.deliver(frame);
    await settle();
    await settle();
    const [fault] = world.logger.errors;
    if (fault !== undefined) throw new Finding('exception', fault.event, fault.fields?.['error']);
    const answers = world.connection.sent.length;
    world.session.stop();
    if (world.clock.pendingTimers > 0)
      throw new Finding('allocation', 'a timer outlives its session');
    return accepted(`${Math.min(answers, 5)} ${world.closeReason?.replaceAll(/\d+/g, '')}`);
  },
};
