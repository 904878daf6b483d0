import { InvalidArgumentError, type Command } from 'commander';
import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { parseInteger } from '../option-value-parsers.ts';
import {
  ADMIN,
  HERE,
  makeDevCertificates,
  type DevCertificatesOptions,
} from '../cert/dev-certificates.ts';
import { shellOf } from '../output/platform-shell-commands.ts';
import { addFormatOption, printResult, type FormatOption } from '../output-options.ts';

export function registerCert(program: Command): void {
  const cert = program.command('cert').description('create certificates to try TLS');
  const command = cert
    .command('dev')
    .description('create a certificate authority (CA), and certificates for brokers and users')
    .option('--directory <directory>', 'output directory', 'certificates')
    .option(
      '--hosts <names>',
      `host names and IP addresses of the brokers, comma-separated (default: ${HERE.join(',')})`,
      parseHosts,
    )
    .option(
      '--users <names>',
      `users to create certificates for, besides ${ADMIN}, comma-separated`,
      parseUsers,
    )
    .option('--days <n>', 'how long the certificates are valid', parseInteger(1, 3650), 365);
  addFormatOption(command).action(async (options: DevCertificatesOptions & FormatOption) => {
    const directory = resolve(options.directory);
    const created = makeDevCertificates(options);
    const text = describeCertificates(directory, created);
    await printResult(options, { directory, created }, text);
  });
}

export function describeCertificates(directory: string, made: readonly string[]): string {
  if (made.length === 0) {
    return `${directory} already has all certificates. To renew one, delete it with its key, and run this command again, with the same --hosts for broker.pem. For another user: --users NAME\n`;
  }
  const created = `Created in ${directory}, each with its key: ${made.join(', ')}`;
  if (!made.includes('broker.pem')) return `${created}\n`;
  if (!made.includes('ca.pem'))
    return `${created}\nCopy broker.pem and broker.key over the old files on each host. Running brokers use them within seconds, without a restart.\n`;
  return `${created}
They are for testing only: anyone who can read ca.key can impersonate any broker or user.

Add this to the configuration of each broker, such as broker.yaml:

ssl.certificate.location: ${join(directory, 'broker.pem')}
ssl.key.location: ${join(directory, 'broker.key')}
ssl.ca.location: ${join(directory, 'ca.pem')}
ssl.client.auth: required
peer.ssl: required
super.users: User:CN=${ADMIN}

Unless the configuration names listeners of its own, also turn on TLS for the default ones:

listener.security.protocol.map: HTTP:SSL,PLAINTEXT:SSL

Next: npx flotilla broker start --config broker.yaml
If the broker has run before, keep its other options, above all --data.

To run commands as ${ADMIN}, with wss://HOST:PORT in --broker:

${shellOf().setPaths({ FLOTILLA_CA: join(directory, 'ca.pem') })}
${shellOf().setPaths({ FLOTILLA_CERT: join(directory, `${ADMIN}.pem`), FLOTILLA_KEY: join(directory, `${ADMIN}.key`) })}
`;
}

function parseHosts(text: string): string[] {
  const hosts = text.split(',').map((host) => host.trim());
  if (hosts.every((host) => isIP(host) !== 0 || /^(?:\*\.)?[\w-]+(?:\.[\w-]+)*$/.test(host))) {
    return hosts;
  }
  throw new InvalidArgumentError('It must look like broker-1.example.org,10.0.0.1.');
}

/** User names become file names, so the allowed characters are restricted. */
function parseUsers(text: string): string[] {
  const users = text.split(',').map((user) => user.trim());
  const isTaken = users.some((user) => user === 'ca' || user === 'broker');
  if (!isTaken && users.every((user) => /^\w[\w.@-]{0,63}$/.test(user))) return users;
  throw new InvalidArgumentError('It must look like alice,bob; ca and broker are reserved.');
}
