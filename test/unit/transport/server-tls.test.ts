// Tests that a TLS listener identifies clients correctly with and without certificates, and that
// connections that send nothing cannot block other clients. The listener runs in the test process.
import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import { afterAll, expect, it } from 'vitest';
import { AclAuthorizer } from '../../../src/broker/access-control/acl/acl-authorizer.ts';
import { AclRules } from '../../../src/broker/access-control/acl/acl-rules.ts';
import { initialPrincipal } from '../../../src/model/principal.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { ServerTls, type ServerTlsOptions } from '../../../src/transport/server-tls.ts';
import { TcpNetwork } from '../../../src/transport/tcp-network.ts';
import { PemFileWatcher } from '../../../src/transport/pem-file-watcher.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { recordingLogger } from '../../support/recording-logger.ts';
import { entriesOf } from '../broker/access-control/acl/acls.ts';

const CONNECTIONS_MAX = 4;
const authority = new TestAuthority();
const ends: (() => unknown)[] = [() => authority[Symbol.dispose]()];
afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

async function listen(
  policy: Partial<ServerTlsOptions> = {},
  accept: (connection: Connection) => void = () => undefined,
) {
  const { certificateFile: certificate, keyFile: key } = authority.issue('broker');
  const files = await PemFileWatcher.open(
    { certificate, key, ca: authority.caFile },
    recordingLogger(),
  );
  const refused = (): void => undefined;
  const tls = new ServerTls(files, { caller: 'client', clientAuth: 'none', refused, ...policy });
  const network = new TcpNetwork({ tls, connectionsMax: CONNECTIONS_MAX });
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.handle({ frame: () => undefined, closed: () => undefined });
    accept(connection);
  });
  ends.push(
    () => files.close(),
    () => listener.close(),
  );
  return listener.address;
}

function keep<S extends Socket>(socket: S): S {
  socket.on('error', () => undefined);
  ends.push(() => socket.destroy());
  return socket;
}

it('a client can complete its TLS handshake while the listener is flooded with connections that send nothing', async () => {
  const address = await listen();
  for (let i = 0; i < 2 * CONNECTIONS_MAX; i += 1) {
    await once(keep(createConnection(address)), 'connect');
  }
  const client = keep(connect({ ...address, ca: authority.ca.certificate }));
  const outcome = await Promise.race(
    ['secureConnect', 'close'].map((event) => once(client, event).then(() => event)),
  );
  expect(outcome).toBe('secureConnect');
});

it('a silent connection is closed after the handshake timeout', async () => {
  const address = await listen({ handshakeMsMax: 50 });
  const silent = keep(createConnection(address));
  await once(silent.resume(), 'close');
});

it('a client that sends no certificate when the listener requests one does not get the permissions of a trusted anonymous user', async () => {
  const rules = new AclRules(() => entriesOf([]));
  const authorizer = new AclAuthorizer({ superUsers: [], trustsAnonymous: true }, rules);
  const place = { host: '127.0.0.1', door: 'kafka', listener: 'SSL' } as const;
  const mayAlter = async (
    clientAuth: 'none' | 'requested',
    options: ConnectionOptions = {},
  ): Promise<boolean> => {
    const { certifiedName } = await new Promise<Connection>((resolve, reject) => {
      listen({ clientAuth, userOf: (name) => name }, resolve).then((address) => {
        keep(connect({ ...address, ca: authority.ca.certificate, ...options }));
      }, reject);
    });
    return authorizer.allows(initialPrincipal(place, certifiedName), 'alter', { kind: 'cluster' });
  };
  const { certificate: cert, key } = authority.issue('carol', { owner: 'user' });
  expect(await mayAlter('requested', { cert, key })).toBe(false);
  expect(await mayAlter('requested')).toBe(false);
  expect(await mayAlter('none')).toBe(true);
});
