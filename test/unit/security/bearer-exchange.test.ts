// Goal: the OAUTHBEARER server accepts a well-formed client message (RFC 7628) with a valid token,
// and rejects all other messages.
// Method: the tests send raw SASL messages, and use a stub validator that accepts one fixed token.
import { describe, expect, it } from 'vitest';
import { BearerExchange } from '../../../src/security/bearer-exchange.ts';
import { refused } from '../../../src/security/sasl-exchange.ts';

const say = (message: string) =>
  new BearerExchange(async (token) => {
    if (token !== 'a.b-_.c') throw refused(`Not ${token}.`);
    return { name: 'ada', shownBy: 'token' };
  }).answer(new TextEncoder().encode(message.replaceAll('|', '\u0001')));

describe('OAUTHBEARER', () => {
  it.each([
    'n,,|auth=Bearer a.b-_.c||',
    'n,a=ada,|host=x|port=1|auth=Bearer a.b-_.c||',
    'y,,|auth=bearer a.b-_.c|trace=1||',
  ])('accepts a well-formed client message with a valid token (%j)', async (message) => {
    expect((await say(message)).identity?.name).toBe('ada');
  });

  it.each([
    ['n,,|auth=Bearer other||', 'Not other.'],
    ['n,a=eve,|auth=Bearer a.b-_.c||', 'The user of the token does not match'],
    ['n,,|auth=Basic a.b-_.c||', 'OAUTHBEARER requires a token'],
    ['n,,|auth=Bearer a.b-_.c|', 'OAUTHBEARER requires a token'],
    ['auth=Bearer a.b-_.c||', 'OAUTHBEARER requires a token'],
    ['', 'OAUTHBEARER requires a token'],
  ])(
    'rejects a client message that is malformed or has the wrong token or user (%j)',
    async (message, sentence) => {
      await expect(say(message)).rejects.toThrow(sentence);
    },
  );
});
