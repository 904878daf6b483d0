// Goal: a password set in the console can be used to log in. Method: compares the console's
// credentials with the CLI's.
import { expect, it } from 'vitest';
import {
  credentialsOf,
  suggestedPassword,
} from '../../../../src/console/access/derive-scram-credentials.ts';
import { credentialOf } from '../../../../src/security/scram-password-hashing.ts';

it('the console and `flotilla user add` derive the same SCRAM credentials from a password', async () => {
  const password = `${suggestedPassword()}é`;
  const made = await credentialsOf('ada', password);
  expect(made.map(({ id }) => id.mechanism)).toEqual(['SCRAM-SHA-256', 'SCRAM-SHA-512']);
  for (const { id, credential } of made) {
    expect(credential).toEqual(await credentialOf(id.mechanism, password, credential));
  }
});
