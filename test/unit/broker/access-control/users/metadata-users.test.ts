// Goal: the cost of a login does not depend on the number of users, because unauthenticated
// connections can trigger logins. Listeners are notified when a user is removed.
// Method: a user store that counts its full scans.
import { expect, it } from 'vitest';
import { MetadataUsers } from '../../../../../src/broker/access-control/users/metadata-users.ts';
import { encodeCredential } from '../../../../../src/broker/access-control/users/scram-credential-codec.ts';
import { newVersion } from '../../../../support/new-version.ts';

const KEY = new Uint8Array(32);
const CREDENTIAL = { salt: KEY, iterations: 4096, storedKey: KEY, serverKey: KEY };

class CountedMap extends Map<string, Uint8Array> {
  walks = 0;

  override [Symbol.iterator]() {
    this.walks += 1;
    return super[Symbol.iterator]();
  }
}

it('the user store caches the SCRAM credential that it uses as a template for unknown users, until a user changes', () => {
  const entries = new CountedMap();
  let image = { entriesVersion: newVersion(), entries: () => entries };
  const users = new MetadataUsers({
    image: () => image,
    caughtUp: () => Promise.resolve(),
    randomBytes: (length) => new Uint8Array(length),
  });
  const sample = () => users.sample('SCRAM-SHA-256');
  expect([sample(), sample(), entries.walks]).toEqual([undefined, undefined, 1]);
  entries.set('SCRAM-SHA-256 ada', encodeCredential(CREDENTIAL));
  image = { ...image, entriesVersion: newVersion() };
  expect([sample(), sample()].map((one) => one?.iterations)).toEqual([4096, 4096]);
  expect(entries.walks).toBe(2);
});

it("notifies listeners when a user's last password is removed, but not while the user has another one", () => {
  const entries = new Map<string, Uint8Array>();
  let image = { entriesVersion: newVersion(), entries: () => entries };
  const users = new MetadataUsers({
    image: () => image,
    caughtUp: () => Promise.resolve(),
    randomBytes: (length) => new Uint8Array(length),
  });
  const told: string[] = [];
  const after = (change: () => unknown): string[] => {
    change();
    image = { ...image, entriesVersion: newVersion() };
    users.metadataChanged();
    return told.splice(0);
  };
  const set =
    (key: string, iterations = 4096) =>
    () =>
      entries.set(key, encodeCredential({ ...CREDENTIAL, iterations }));
  after(set('SCRAM-SHA-256 ada'));
  after(set('SCRAM-SHA-512 ada'));
  users.onRemoved('ada', () => told.push('first'));
  const end = users.onRemoved('ada', () => told.push('second'));
  users.onRemoved('ada', () => told.push('third'));
  expect(after(set('SCRAM-SHA-256 ada', 8192))).toEqual([]);
  expect(after(() => entries.delete('SCRAM-SHA-256 ada'))).toEqual([]);
  end();
  expect(after(() => entries.delete('SCRAM-SHA-512 ada'))).toEqual(['first', 'third']);
});
