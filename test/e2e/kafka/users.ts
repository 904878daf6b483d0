/** Users, their passwords, logins and quotas, for versions.test.ts. */
import { expect } from 'vitest';
import type { Cases } from './membership.ts';

const CREDENTIAL = {
  name: 'ada',
  mechanism: 1,
  iterations: 8192,
  salt: new Uint8Array(16),
  saltedPassword: new Uint8Array(32),
};

const ADA = { entityType: 'user', entityName: 'ada' };
const DEFAULT_CLIENT = { entityType: 'client-id', entityName: null };
const RATE = { key: 'producer_byte_rate', value: 1e6, remove: false };

export const USER_CASES: Cases = {
  AlterClientQuotas: {
    draft: () => ({
      entries: [
        { entity: [DEFAULT_CLIENT, ADA], ops: [RATE] },
        { entity: [ADA], ops: [{ ...RATE, key: 'consumer_byte_rate' }] },
        { entity: [ADA], ops: [{ ...RATE, key: 'speed' }] },
        { entity: [ADA], ops: [{ ...RATE, value: 0 }] },
        { entity: [{ entityType: 'ip', entityName: '10.0.0.1' }], ops: [RATE] },
      ],
      validateOnly: false,
    }),
    check: ({ entries }) => {
      expect(entries.map(({ errorCode }) => errorCode)).toEqual([0, 0, 42, 42, 42]);
    },
  },
  DescribeClientQuotas: {
    draft: (version) => ({
      components: [{ entityType: 'user', matchType: 0, match: 'ada' }],
      strict: version === 1,
    }),
    check: ({ errorCode, entries }, version) => {
      const ofUser = { entity: [ADA], values: [{ key: 'consumer_byte_rate', value: 1e6 }] };
      const ofBoth = {
        entity: [ADA, DEFAULT_CLIENT],
        values: [{ key: 'producer_byte_rate', value: 1e6 }],
      };
      expect([errorCode, entries]).toEqual([0, version === 1 ? [ofUser] : [ofBoth, ofUser]]);
    },
  },
  // Logins are tested in test/unit/gateway/kafka/sasl-authentication.test.ts.
  SaslHandshake: {
    draft: () => ({ mechanism: 'PLAIN' }),
    check: ({ errorCode, mechanisms }) => expect([errorCode, mechanisms]).toEqual([34, []]),
  },
  SaslAuthenticate: {
    draft: () => ({ authBytes: new Uint8Array(1) }),
    check: ({ errorCode }) => expect(errorCode).toBe(34),
  },
  AlterUserScramCredentials: {
    draft: () => ({ deletions: [{ name: 'nobody', mechanism: 1 }], upsertions: [CREDENTIAL] }),
    check: ({ results }) => {
      expect(results.map(({ user, errorCode }) => [user, errorCode])).toEqual([
        ['nobody', 91],
        ['ada', 0],
      ]);
    },
  },
  DescribeUserScramCredentials: {
    draft: () => ({ users: [{ name: 'nobody' }, { name: 'eve' }, { name: 'eve' }] }),
    check: ({ errorCode, results }) => {
      expect([errorCode, results.map((one) => one.errorCode)]).toEqual([0, [91, 92]]);
    },
  },
};
