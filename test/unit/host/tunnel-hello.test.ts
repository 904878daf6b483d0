// A broker can relay (tunnel) a client's connection to another broker. If the client has to log in,
// the tunnel's handshake uses a separate message kind. That way, a broker that does not support
// logins rejects the tunnel instead of serving the client without a login.
import { expect, it } from 'vitest';
import {
  decodeHello,
  encodeHello,
  type PassedClient,
} from '../../../src/host/peers/handshake-frame-codec.ts';
import { nodeId, uuid } from '../../../src/model/ids.ts';

const id = uuid('AAAAAAAAAAAAAAAAAAAAAA');
const broker = { nodeId: nodeId(1), clusterId: id, directoryId: id, formatId: id };
const KIND_AT = 6;

it.each([
  [4, { host: '10.0.0.1', port: 7 }],
  [5, { host: '10.0.0.1', port: 7, login: { listener: 'WEB', isEncrypted: true } }],
  [5, { host: '', port: 0, login: { listener: '', isEncrypted: false } }],
] as [number, PassedClient][])(
  'the handshake for a proxied client uses message kind %i, depending on whether the client must log in (client: %o)',
  (kind, client) => {
    const frame = encodeHello({ kind: 'hello', hello: { ...broker, client, sinceMs: 5 } });
    expect(frame[KIND_AT]).toBe(kind);
    expect(decodeHello(frame)).toEqual({ kind: 'hello', hello: { ...broker, client, sinceMs: 5 } });
  },
);
