// Goal: a certificate's user has the same name as in Kafka. Method: subjects created with OpenSSL,
// compared with the output of Java's X500Principal.getName.
import { expect, it } from 'vitest';
import { principalNameOf } from '../../../src/transport/principal-name.ts';

const SEQUENCE = 0x30;
const EMPTY = Buffer.of(SEQUENCE, 0);

function sequence(...items: readonly Buffer[]): Buffer {
  const content = Buffer.concat(items);
  const [high, low] = [content.length >> 8, content.length & 0xff];
  return Buffer.concat([Buffer.of(SEQUENCE, 0x82, high, low), content]);
}

it.each([
  [
    String.raw`UID=u1,2.5.4.5=#13023137,1.2.840.113549.1.9.1=#1611616c696365406578616d706c652e6f7267,OU=a,O=Example,C=DE`,
    'MG4xCzAJBgNVBAYTAkRFMRAwDgYDVQQKDAdFeGFtcGxlMQowCAYDVQQLDAFhMSAwHgYJKoZIhvcNAQkBFhFhbGljZUBleGFtcGxlLm9yZzELMAkGA1UEBRMCMTcxEjAQBgoJkiaJk/IsZAEBDAJ1MQ==',
  ],
  [String.raw`CN=bob+UID=u2`, 'MCAxHjAKBgNVBAMMA2JvYjAQBgoJkiaJk/IsZAEBDAJ1Mg=='],
  [
    String.raw`CN=\ lead and trail\ ,O=Sue\, Grabbit/Runn \= \"x\"\; \<y\> \#z\\ q`,
    'MEgxKzApBgNVBAoMIlN1ZSwgR3JhYmJpdC9SdW5uID0gIngiOyA8eT4gI3pcIHExGTAXBgNVBAMMECBsZWFkIGFuZCB0cmFpbCA=',
  ],
  [
    String.raw`CN=Zoë \#1,2.5.4.12=#0c024472,STREET=Weg 1,L=Ä,ST=Zürich,DC=example,DC=org`,
    'MHwxEzARBgoJkiaJk/IsZAEZFgNvcmcxFzAVBgoJkiaJk/IsZAEZFgdleGFtcGxlMRAwDgYDVQQIDAdaw7xyaWNoMQswCQYDVQQHDALDhDEOMAwGA1UECQwFV2VnIDExCzAJBgNVBAwMAkRyMRAwDgYDVQQDDAdab8OrICMx',
  ],
])(
  'a certificate subject is converted to the same principal name as in Kafka: %s',
  (name, subject) => {
    const before = [Buffer.of(2, 1, 7), EMPTY, EMPTY, EMPTY];
    const contents = sequence(...before, Buffer.from(subject, 'base64'), EMPTY);
    expect(principalNameOf({ raw: Buffer.from(sequence(contents)) })).toBe(name);
  },
);
