// Goal: the client finds the same grants in a token as the broker, and no token makes it throw.
// Method: generated claims.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { claimsOf } from '../../../src/client/login/token-claims.ts';
import { keyBytes, keyText } from '../../../src/client/topic-reader/key-text.ts';
import { visibleKeys } from '../../../src/client/topic-reader/visible-keys.ts';
import { grantsOf } from '../../../src/security/token-grants.ts';

const tokenOf = (claims: unknown) =>
  `e30.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.`;
const orAsText = (values: fc.Arbitrary<unknown>) =>
  fc.oneof(
    values,
    values.map((one) => JSON.stringify(one)),
  );
const operations = fc.constant(['read']);

it("the client reads every form of the grants' claim as the broker does", async () => {
  const keyPrefix = fc.string({ unit: 'grapheme', minLength: 1 });
  const grant = fc.record({ operations, topic: fc.constant('orders'), keyPrefix });
  const name = fc.constantFrom('flotilla_grants', 'https://example.org/flotilla_grants', 'other');
  await fc.assert(
    fc.property(name, orAsText(fc.array(orAsText(grant))), (claim, grants) => {
      const claims = { sub: 'ann', [claim]: grants };
      expect(claimsOf(tokenOf(claims))).toEqual({ subject: 'ann', grants: grantsOf(claims) });
    }),
  );
});

it('a malformed token does not throw', async () => {
  const any = fc.oneof(fc.jsonValue(), fc.constant('orders'), operations);
  const grant = fc.record(
    { operations: any, topic: any, key: any, keyPrefix: any },
    { requiredKeys: [] },
  );
  const claims = fc.record({ flotilla_grants: fc.oneof(any, fc.array(grant, { maxLength: 2 })) });
  const tokens = fc.oneof(fc.string(), any.map(tokenOf), claims.map(tokenOf));
  await fc.assert(
    fc.property(tokens, (token) => {
      expect(() => visibleKeys(token, 'orders')).not.toThrow();
    }),
    { numRuns: 2000 },
  );
});

it("a table's key gives back the bytes that a grant is matched with", () =>
  fc.assert(
    fc.property(fc.uint8Array(), (key) => {
      expect(keyBytes(keyText(key))).toEqual(key);
    }),
  ));
