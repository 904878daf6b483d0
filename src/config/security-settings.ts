/** The authentication and authorization settings; part of `SETTINGS`. */
import { z } from 'zod';
import { SASL_MECHANISMS } from '../model/sasl-mechanism.ts';
import type { Setting } from './setting.ts';
import { superUsersOf } from './super-users.ts';

const text = z.string().min(1);

export const SECURITY_SETTINGS = {
  'ssl.certificate.location': {
    schema: text,
    default: undefined,
    doc: 'PEM file with the certificate of this broker, followed by those of the authorities between it and the root. All TLS files are read again when they change: new connections get the new certificate, open ones go on.',
  },
  'ssl.key.location': {
    schema: text,
    default: undefined,
    doc: 'PEM file with the private key of the certificate, without a passphrase.',
  },
  'ssl.ca.location': {
    schema: text,
    default: undefined,
    doc: 'PEM file with the authorities (CAs) whose certificates this broker trusts: those of clients, if `ssl.client.auth` asks for them, and of other brokers, with `peer.ssl`.',
  },
  'ssl.client.auth': {
    schema: z.enum(['none', 'requested', 'required']),
    default: 'none',
    doc: 'Whether clients of listeners with SSL show a certificate, which makes them a user. `requested`: a client without one is `User:ANONYMOUS`, and may do only what the permissions of that user allow. With SASL_SSL, clients authenticate in their SASL exchange instead.',
  },
  'ssl.principal.format': {
    schema: z.enum(['openssl', 'kafka']),
    default: 'openssl',
    doc: 'How the name in a certificate is written before the rules below apply. For CN, OU, O, L, ST, C, DC and UID both are the same, such as `CN=alice,O=Example`. Others differ: `emailAddress=...` is `1.2.840.113549.1.9.1=#...` in Kafka, `CN=bob + UID=u2` is `CN=bob+UID=u2`, and `=` and `#` in a value have a backslash. Set `kafka` to take over its permissions and rules. On a running cluster, first add permissions for the new names.',
  },
  'ssl.principal.mapping.rules': {
    schema: text,
    default: 'DEFAULT',
    doc: "How the name in a client's certificate becomes a user, in Kafka's form: with `RULE:^CN=([^,]+).*$/$1/,DEFAULT`, `CN=alice,O=Example` is `User:alice`. The first rule that matches applies. DEFAULT takes the whole name.",
  },
  'sasl.enabled.mechanisms': {
    schema: z
      .array(z.enum(SASL_MECHANISMS))
      .min(1)
      .describe(`a list of ${SASL_MECHANISMS.join(', ')}`),
    default: ['SCRAM-SHA-512', 'SCRAM-SHA-256'],
    doc: 'How clients of listeners with SASL_PLAINTEXT or SASL_SSL can log in. `npx flotilla user add alice` gives a user a password for SCRAM and PLAIN. PLAIN is offered only over TLS. OAUTHBEARER takes tokens, and needs the settings below.',
  },
  'connections.max.reauth.ms': {
    schema: z.int().min(0),
    default: 0,
    doc: 'How long a login lasts. Clients that can log in again on an open connection do so before its end (KIP-368); others are disconnected and connect again. 0: as long as the connection, or the token.',
  },
  'sasl.oauthbearer.jwks.endpoint.url': {
    schema: text,
    default: undefined,
    doc: 'The public keys of whoever issues tokens, as a JSON Web Key Set: `https://login.example.org/keys`, or a file: `file:///etc/flotilla/keys.json`.',
  },
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': {
    schema: z.int().min(1000),
    default: 3_600_000,
    doc: 'How often the keys are read again. A token with a new key has them read at once, but at most once a second.',
  },
  'sasl.oauthbearer.expected.issuer': {
    schema: text,
    default: undefined,
    doc: 'The issuer (`iss`) that a token must have.',
  },
  'sasl.oauthbearer.expected.audience': {
    schema: z.array(z.string().min(1)),
    default: [],
    doc: 'A token must be for one of these audiences (`aud`).',
  },
  'sasl.oauthbearer.sub.claim.name': {
    schema: text,
    default: 'sub',
    doc: 'The claim of a token that names the user.',
  },
  'sasl.oauthbearer.clock.skew.seconds': {
    schema: z.int().min(0).max(3600),
    default: 30,
    doc: 'How much the clocks of this broker and of the issuer may differ.',
  },

  'super.users': {
    schema: z
      .union([z.string(), z.array(z.string())])
      .refine((value) => superUsersOf(value).every((user) => /^User:./.test(user)))
      .describe('a list such as User:alice;User:bob'),
    default: [],
    doc: 'The users who may do everything, whatever the permissions say: `User:alice;User:bob`, or a list in YAML. They give the others their first permissions.',
  },
  'anonymous.access': {
    schema: z.enum(['all', 'acl']),
    default: 'all',
    doc: 'What a client may do on a listener that does not ask who it is: everything, or only what the permissions of `User:ANONYMOUS` allow.',
  },
} as const satisfies Record<string, Setting>;
