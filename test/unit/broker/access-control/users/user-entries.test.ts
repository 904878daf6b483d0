// Goal: users and their SCRAM credentials can be added, listed and removed, and invalid changes are
// rejected. Method: run the admin operations against in-memory metadata.
import { beforeEach, describe, expect, it } from 'vitest';
import type { BrokerApi } from '../../../../../src/api/broker-api.ts';
import { changeUsers, listUsers } from '../../../../../src/broker/admin-operation-registry.ts';
import type { OperationContext } from '../../../../../src/broker/admin-operations/operation-context.ts';
import type { Operation } from '../../../../../src/broker/admin-operations/define-admin-operation.ts';
import { administer } from '../../../../../src/broker/admin-operations/dispatch.ts';
import { definitionOf } from '../../../../../src/broker/admin-operations/define-admin-operation.ts';
import { applyEntries } from '../../../../../src/metadata/entries.ts';
import type { MetadataImage } from '../../../../../src/metadata/metadata-image.ts';
import type {
  ScramMechanism,
  UserCredential,
} from '../../../../../src/model/scram-user-credentials.ts';

const entries = new Map<string, Map<string, Uint8Array>>();
let changes = 0;

beforeEach(() => {
  entries.clear();
  changes = 0;
});

const broker: Partial<OperationContext> = {
  image: () =>
    ({ entries: (kind: string) => entries.get(kind) ?? new Map() }) as unknown as MetadataImage,
  changeEntriesFrom: async (change) => {
    changes += 1;
    applyEntries(entries, change);
    return true;
  },
  caughtUp: async () => undefined,
  randomBytes: (length) => new Uint8Array(length).fill(7),
};

/** Runs the operation through its wire encoding, as a client does. */
function ask<Request, Answer>(operation: Operation<Request, Answer>, request: Request) {
  const api: Pick<BrokerApi, 'ask'> = {
    ask: (asked, given) => definitionOf(asked).execute(broker as OperationContext, given),
  };
  return operation.askOver((bytes) => administer(api, bytes), request);
}

function credentialOf(user: string, mechanism: ScramMechanism = 'SCRAM-SHA-256'): UserCredential {
  const keyBytes = mechanism === 'SCRAM-SHA-256' ? 32 : 64;
  const key = new Uint8Array(keyBytes).fill(1);
  const credential = { salt: new Uint8Array(16), iterations: 4096, storedKey: key, serverKey: key };
  return { user, mechanism, credential };
}

const add = (...set: UserCredential[]) => ask(changeUsers, { set, removed: [] });

describe('users', () => {
  it('have one password per SCRAM mechanism, and each password can be removed separately', async () => {
    await add(credentialOf('ada'), credentialOf('ada', 'SCRAM-SHA-512'), credentialOf('eve, b=c'));
    expect((await ask(listUsers, {})).map(({ user, mechanism }) => `${mechanism} ${user}`)).toEqual(
      ['SCRAM-SHA-256 ada', 'SCRAM-SHA-512 ada', 'SCRAM-SHA-256 eve, b=c'],
    );
    await ask(changeUsers, { set: [], removed: [{ user: 'ada', mechanism: 'SCRAM-SHA-256' }] });
    expect(await ask(listUsers, {})).toHaveLength(2);
  });

  it('share one secret for generating fake SCRAM salts, which does not change when a user is added', async () => {
    await add(credentialOf('ada'));
    const [secret] = entries.get('secret')!.values();
    await add(credentialOf('eve'));
    expect([...entries.get('secret')!.values()]).toEqual([secret]);
  });

  it('can be changed in bulk with one metadata write, and an invalid change does not block the valid ones', async () => {
    await add(credentialOf('old'));
    changes = 0;
    const many = Array.from({ length: 400 }, (_, at) => credentialOf(`user-${at}`));
    const id = (user: string) => ({ user, mechanism: 'SCRAM-SHA-256' as const });
    const refused = await ask(changeUsers, {
      each: true,
      set: [...many, credentialOf('ANONYMOUS'), credentialOf('twice'), credentialOf('twice')],
      removed: [id('old'), id('nobody')],
    });
    expect(refused.map(({ user, error }) => [user, error.errorName])).toEqual([
      ['nobody', 'RESOURCE_NOT_FOUND'],
      ['ANONYMOUS', 'UNACCEPTABLE_CREDENTIAL'],
      ['twice', 'DUPLICATE_RESOURCE'],
    ]);
    expect(refused[0]!.error.message).toContain('There is no user "nobody"');
    expect((await ask(listUsers, {})).map(({ user }) => user)).toEqual(
      many.map(({ user }) => user),
    );
    expect(changes).toBe(1);
  });

  it('are not brought back by a new password that was confirmed before their removal', async () => {
    const change = { set: [credentialOf('ada')], removed: [], exist: true };
    await expect(ask(changeUsers, change)).rejects.toThrow('was removed in the meantime');
    await add(credentialOf('ada', 'SCRAM-SHA-512'));
    await ask(changeUsers, change);
  });

  it('are changed atomically by default: either all changes of a request apply or none do', async () => {
    const removed = [{ user: 'nobody', mechanism: 'SCRAM-SHA-512' }] as const;
    await expect(ask(changeUsers, { set: [credentialOf('ada')], removed })).rejects.toThrow(
      'There is no user "nobody" with a password for SCRAM-SHA-512.',
    );
    await expect(add(credentialOf('ada'), credentialOf('ada'))).rejects.toThrow('twice');
    expect(await ask(listUsers, {})).toEqual([]);
  });
});

describe('a SCRAM credential', () => {
  const good = credentialOf('ada');
  const withCredential = (change: Partial<UserCredential['credential']>): UserCredential => {
    return { ...good, credential: { ...good.credential, ...change } };
  };
  it.each([
    ['with an empty user name', credentialOf('')],
    ['whose user name contains a terminal escape sequence', credentialOf('ada\u001b[2J')],
    ['for the user ANONYMOUS', credentialOf('ANONYMOUS')],
    ['for the user *', credentialOf('*')],
    ['with too few iterations', withCredential({ iterations: 1000 })],
    ['with too many iterations', withCredential({ iterations: 1e6 })],
    ['whose salt is too short', withCredential({ salt: new Uint8Array(2) })],
    [
      'whose key length belongs to another SCRAM mechanism',
      withCredential({ storedKey: new Uint8Array(64) }),
    ],
  ])(
    'is rejected if its user name or parameters are invalid (case: a credential %s)',
    async (_, credential) => {
      await expect(add(credential)).rejects.toMatchObject({ errorName: 'UNACCEPTABLE_CREDENTIAL' });
    },
  );
});
