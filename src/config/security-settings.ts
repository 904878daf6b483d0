/** The authentication and authorization settings; part of `SETTINGS`. */
import { z } from 'zod';
import { SASL_MECHANISMS } from '../model/sasl-mechanism.ts';
import type { Setting } from './setting-definition.ts';
import { isOneUser, superUsersOf } from './super-users.ts';

const text = z.string().min(1);

export const SECURITY_SETTINGS = {
  'ssl.certificate.location': {
    schema: text,
    default: undefined,
    doc: "A PEM file with the broker's certificate, followed by any intermediate certificates. All TLS files are reloaded when they change. New connections use the new certificate, and existing connections stay open.",
  },
  'ssl.key.location': {
    schema: text,
    default: undefined,
    doc: "A PEM file with the certificate's private key, which must not have a passphrase.",
  },
  'ssl.ca.location': {
    schema: text,
    default: undefined,
    doc: 'A PEM file with the CA certificates that the broker trusts for client authentication (`ssl.client.auth`) and for other brokers (`peer.ssl`).',
  },
  'ssl.client.auth': {
    schema: z.enum(['none', 'requested', 'required']),
    default: 'none',
    doc: "Whether clients on SSL listeners authenticate with a certificate. With `requested`, a client without one is `User:ANONYMOUS` and has only that user's permissions. On SASL_SSL listeners, clients authenticate with SASL instead.",
  },
  'ssl.principal.format': {
    schema: z.enum(['openssl', 'kafka']),
    default: 'openssl',
    doc: "How a certificate's subject is formatted before `ssl.principal.mapping.rules` applies. The two formats agree for CN, OU, O, L, ST, C, DC and UID, as in `CN=alice,O=Example`. In the `kafka` format, `emailAddress=...` becomes `1.2.840.113549.1.9.1=#...`, `CN=bob + UID=u2` becomes `CN=bob+UID=u2`, and `=` and `#` in a value are escaped with a backslash. Use `kafka` to reuse ACLs and rules from a Kafka cluster. In a running cluster, add ACLs for the new names first.",
  },
  'ssl.principal.mapping.rules': {
    schema: text,
    default: 'DEFAULT',
    doc: "Rules that map a client certificate's subject to a user name, in Kafka's syntax. With `RULE:^CN=([^,]+).*$/$1/,DEFAULT`, the subject `CN=alice,O=Example` becomes `User:alice`. The first matching rule applies, and DEFAULT uses the whole subject.",
  },
  'sasl.enabled.mechanisms': {
    schema: z
      .array(z.enum(SASL_MECHANISMS))
      .min(1)
      .describe(`a list of ${SASL_MECHANISMS.join(', ')}`),
    default: ['SCRAM-SHA-512', 'SCRAM-SHA-256'],
    doc: 'The SASL mechanisms offered on SASL_PLAINTEXT and SASL_SSL listeners. `npx flotilla user add alice` sets a password for SCRAM and PLAIN. PLAIN is offered only over TLS. OAUTHBEARER requires the `sasl.oauthbearer` settings.',
  },
  'connections.max.reauth.ms': {
    schema: z.int().min(0),
    default: 0,
    doc: 'The maximum lifetime of an authenticated session. Clients that support reauthentication (KIP-368) renew it on the open connection, and others are disconnected and reconnect. With 0, a session lasts until the connection closes or its token expires.',
  },
  'sasl.oauthbearer.jwks.endpoint.url': {
    schema: text,
    default: undefined,
    doc: "The location of the token issuer's JSON Web Key Set, such as `https://login.example.org/keys` or `file:///etc/flotilla/keys.json`.",
  },
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': {
    schema: z.int().min(1000),
    default: 3_600_000,
    doc: 'How often the key set is reloaded. A token signed with an unknown key triggers an immediate reload, at most once per second.',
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
    doc: 'The allowed clock difference between this broker and the token issuer.',
  },
  'sasl.oauthbearer.grants.required': {
    schema: z.boolean(),
    default: true,
    doc: 'Rejects tokens without a `flotilla_grants` claim. With `false`, such a token has all permissions of its user.',
  },

  'super.users': {
    schema: z
      .union([z.string(), z.array(z.string())])
      .refine((value) => superUsersOf(value).every(isOneUser))
      .describe('a list such as User:alice;User:bob'),
    default: [],
    doc: 'Users who bypass all ACLs, written as `User:alice;User:bob` or as a YAML list. You need one to create the first ACLs.',
  },
  'anonymous.access': {
    schema: z.enum(['all', 'acl']),
    default: 'all',
    defaultDoc: '`acl` if any listener authenticates clients, and otherwise `all`',
    doc: 'The access that clients have on a listener without authentication. `all` allows everything, and `acl` applies the ACLs of `User:ANONYMOUS`.',
  },
} as const satisfies Record<string, Setting>;
