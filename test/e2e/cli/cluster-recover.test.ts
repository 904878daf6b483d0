// Goal: `cluster recover` gives up no broker that runs, or that the user has not named.
// Method: real brokers. In the first test, broker 1 restarts with a login on its only listener, and with TLS towards its peers, which
// cuts it off from them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';

it('refuses while a lost broker asks for a password, and goes ahead once it has stopped', async () => {
  await using cluster = await ClusterProcesses.start();
  await flotilla(['cert', 'dev'], { cwd: cluster.directory });
  await Promise.all([cluster.kill9(1), cluster.kill9(2)]);
  const { configPath, host, httpPort } = cluster.place(1);
  const certificates = join(cluster.directory, 'certificates');
  const others = readFileSync(configPath, 'utf8').replaceAll(/^http\..*\n/gm, '');
  writeFileSync(
    configPath,
    `${others}http.listeners: SASL_PLAINTEXT://${host}:${httpPort}
peer.ssl: required
ssl.certificate.location: ${join(certificates, 'broker.pem')}
ssl.key.location: ${join(certificates, 'broker.key')}
ssl.ca.location: ${join(certificates, 'ca.pem')}
`,
  );
  cluster.startBroker(1);
  const plan = async (): Promise<string> => {
    const env = { FLOTILLA_BROKERS: cluster.place(3).url };
    const { stdout, stderr } = await flotilla(['cluster', 'recover', '--dry-run'], { env });
    return stdout.toString() + stderr;
  };
  await eventually(async () => expect(await plan()).toContain('Broker 1 is not lost'));
  await cluster.kill9(1);
  expect(await plan()).toContain('Unreachable: brokers 1, 2');
});

it('is what health points to, and fails at once if --lost leaves out a broker', async () => {
  await using cluster = await ClusterProcesses.start();
  await Promise.all([cluster.kill9(1), cluster.kill9(2)]);
  const run = async (words: string): Promise<string> => {
    const env = { FLOTILLA_BROKERS: cluster.place(3).url };
    const { stdout, stderr } = await flotilla(words.split(' '), { env });
    return stdout.toString() + stderr;
  };
  await eventually(async () => expect(await run('cluster health')).toContain('cluster recover'));
  // All three share this machine, so the survivor's own command line would not start the others.
  expect(await run('cluster health')).not.toContain(cluster.place(3).configPath);
  expect(await run('cluster recover --yes --lost 1')).toMatch(/Broker 2 cannot.*\n.*to --lost/);
});
