// Goal: `ssl.principal.mapping.rules` maps distinguished names to users in the same way as Kafka.
// Method: apply the example rules from Kafka's documentation.
import { expect, it } from 'vitest';
import { parseNameMapping } from '../../../src/config/principal-mapping.ts';

const RULES = [
  'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/',
  'RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L',
  'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U',
  'DEFAULT',
].join(', ');

it.each([
  ['CN=serviceuser,OU=ServiceUsers,O=Unknown,L=Unknown,ST=Unknown,C=Unknown', 'serviceuser'],
  ['CN=adminUser,OU=Admin,O=Unknown,L=Unknown,ST=Unknown,C=Unknown', 'adminuser@admin'],
  ['O=Example,cn=kim.lee', 'KIM.LEE'],
  ['O=Example', 'O=Example'],
])('the mapping rules map the distinguished name %s to the user %s', (name, user) => {
  expect(parseNameMapping(RULES)!(name)).toBe(user);
});

it('a distinguished name that matches no rule is not mapped to any user', () => {
  expect(parseNameMapping('RULE:^CN=([^,]+)$/$1/')!('O=Example')).toBeUndefined();
});

it.each(['RULE:^CN=(.*)$', 'RULE:a/b/X', 'RULE:(/b/', 'default rules', 'DEFAULT RULE:a/b/'])(
  'rejects the invalid mapping rule %s',
  (rules) => {
    expect(parseNameMapping(rules)).toBeUndefined();
  },
);
