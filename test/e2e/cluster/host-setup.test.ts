// Goal: a broker notices what is wrong with its host, and no client keeps it from stopping.
// Method: one real broker per case.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, it } from 'vitest';
import { DirectoryStore } from '../../../src/nodejs/object-stores/directory-store.ts';
import { TestAuthority, validFor } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';

const YEAR_MS = 365 * 86_400_000;

async function startWithTls(authority: TestAuthority): Promise<ClusterProcesses> {
  const { certificateFile, keyFile } = authority.issue('broker', validFor(0, YEAR_MS));
  const settings = {
    'ssl.certificate.location': certificateFile,
    'ssl.key.location': keyFile,
    'ssl.ca.location': authority.caFile,
    'peer.ssl': 'required',
    'listener.security.protocol.map': 'HTTP:SSL,PLAINTEXT:SSL',
  };
  const cluster = await ClusterProcesses.format({ brokers: 1, settings });
  cluster.startAll();
  await eventually(() => expect(cluster.logOf(1)).toContain('broker-ready'));
  return cluster;
}

it('clients that finish their TLS handshakes during a stop do not keep the broker running', async () => {
  using authority = new TestAuthority();
  await using cluster = await startWithTls(authority);
  const { host, httpPort, kafkaPort, peerPort } = cluster.place(1);
  const ca = authority.ca.certificate;
  const sockets = [httpPort, kafkaPort, peerPort].map((port) =>
    connect(port, host).on('error', () => undefined),
  );
  // The broker accepts in order, so it has the first connection once this one is secure.
  const later = connectTls({ host, port: httpPort, ca }).on('error', () => undefined);
  await once(later, 'secureConnect');
  const stopped = cluster.stopBroker(1);
  await new Promise((resolve) => later.resume().once('close', resolve));
  const clients = sockets
    .filter(({ destroyed }) => !destroyed)
    .map((socket) => connectTls({ socket, ca }).on('error', () => undefined));
  const scrapes = setInterval(
    () => clients[0]?.resume().write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n'),
    200,
  );
  await stopped.finally(() => clearInterval(scrapes));
  expect(cluster.logOf(1)).toContain('broker-stopped');
});

it('the log and doctor name a CA that expires before the certificate, and ignore other CAs', async () => {
  using authority = new TestAuthority('Ending', validFor(86_400_000 - YEAR_MS, YEAR_MS));
  using unrelated = new TestAuthority('Unrelated', validFor(-YEAR_MS));
  appendFileSync(authority.caFile, `\n${unrelated.ca.certificate}`);
  await using cluster = await startWithTls(authority);
  const { configPath, url } = cluster.place(1);
  expect(cluster.logOf(1)).toMatch(/The CA certificate CN=Ending in \S+ca\.pem ends/);
  for (const target of [
    ['--config', configPath],
    ['--broker', url.replace('ws:', 'wss:')],
  ]) {
    const { stdout } = await flotilla(['doctor', ...target], {
      env: { FLOTILLA_CA: authority.caFile },
    });
    expect(stdout.toString()).toMatch(/CA certificate CN=Ending in .* is valid only until/);
  }
});

it.runIf(process.getuid?.() === 0)(
  "root does not start on another user's directory until it takes it over",
  async () => {
    await using cluster = await ClusterProcesses.start({ brokers: 1 });
    const { dataPath, configPath } = cluster.place(1);
    await cluster.stopBroker(1);
    execFileSync('chown', ['-R', '65534', dataPath]);
    const { stderr } = await flotilla([
      'broker',
      'start',
      '--config',
      configPath,
      '--stop-with-stdin',
    ]);
    expect(stderr).toContain('belongs to user 65534');
    const names = readdirSync(dataPath, { recursive: true, encoding: 'utf8' });
    expect(names.filter((name) => statSync(`${dataPath}/${name}`).uid === 0)).toEqual([]);
    execFileSync('sh', ['-c', /chown [^"]*/.exec(stderr)![0]]);
    await cluster.restart(1);
  },
);

it("neither dev nor a file archive deletes a user's files", async () => {
  await using cluster = await ClusterProcesses.format({ brokers: 1 });
  const cwd = cluster.directory;
  mkdirSync(`${cwd}/.tmp`);
  for (const name of ['dev.json', '.tmp/notes', `.tmp/${crypto.randomUUID()}`]) {
    writeFileSync(`${cwd}/${name}`, '{}');
    utimesSync(`${cwd}/${name}`, 0, 0);
  }
  await new DirectoryStore(cwd).put('key', [Uint8Array.of(1)]);
  expect(readdirSync(`${cwd}/.tmp`)).toEqual(['notes']);
  expect((await flotilla(['dev', '--data', ''], { cwd })).stderr).toContain('--data is empty');
  expect((await flotilla(['dev', '--data', '.'], { cwd })).stderr).toContain(
    'dev.json was not written by',
  );
  expect(readFileSync(`${cwd}/dev.json`, 'utf8')).toBe('{}');
});
