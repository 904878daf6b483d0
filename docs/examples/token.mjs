// Stands in for your login service: prints a token for a user, signed with a key that it keeps beside its public half.
// node token.mjs shop '[{"operations":["read"],"topic":"orders","keyPrefix":"customer-17/"}]'
// node token.mjs shop '[{"operations":["read"],"topic":"streams","key":"chat/42"}]'
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { calculateJwkThumbprint, exportJWK, generateKeyPair, importJWK, SignJWT } from 'jose';

const [user, grants] = process.argv.slice(2);
if (grants === undefined) throw new Error('Give a user and a list of grants.');

if (!existsSync('issuer.key')) {
  const { publicKey, privateKey } = await generateKeyPair('ES256', { extractable: true });
  const kid = await calculateJwkThumbprint(publicKey);
  writeFileSync('issuer.key', JSON.stringify({ ...(await exportJWK(privateKey)), kid }), {
    mode: 0o600,
  });
  writeFileSync(
    'issuer.json',
    JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid }] }),
  );
}
const key = JSON.parse(readFileSync('issuer.key', 'utf8'));
const token = new SignJWT({ flotilla_grants: JSON.parse(grants) })
  .setProtectedHeader({ alg: 'ES256', kid: key.kid })
  .setIssuer('https://login.example.org')
  .setAudience('flotilla')
  .setSubject(user)
  .setExpirationTime('10 minutes');
console.log(await token.sign(await importJWK(key, 'ES256')));
