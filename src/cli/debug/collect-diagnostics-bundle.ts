import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { schemeOf } from '../../client/connection/broker-url.ts';
import { resolveBrokerUrls, withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { writeBundle, type WrittenFile } from './bundle-writer.ts';
import { contentsOf } from './debug-bundle-contents.ts';
import { Redactor } from './redactor.ts';

const SECRET_VARIABLES = [
  'FLOTILLA_PASSWORD',
  'FLOTILLA_TOKEN',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
] as const;

export async function makeBundle(
  options: BrokerOption & { readonly output?: string; readonly log?: readonly string[] },
): Promise<{ readonly path: string; readonly files: readonly WrittenFile[] }> {
  const time = new Date().toISOString().slice(0, 19).replaceAll(':', '');
  const path = resolve(options.output ?? `flotilla-debug-${time}.tar.gz`);
  const redactor = new Redactor(await secretsOf(options));
  const files = await withCluster(options, async (client, connector) => {
    const scheme = schemeOf(resolveBrokerUrls(options).urls[0]!);
    // Collect whatever is available, even if no broker is reachable.
    const cluster = await client.use((broker) => broker.describeCluster()).catch(() => undefined);
    const sources = { client, connector, scheme, cluster, logs: options.log ?? [] };
    return await writeBundle(path, contentsOf(sources), redactor).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      throw new CliError(`${path} already exists.`, 'choose another file with --output.');
    });
  });
  return { path, files };
}

/**
 * Returns the secrets in this command's password file, token file and environment, so that they can
 * be redacted from the bundle.
 */
async function secretsOf({ passwordFile, tokenFile }: BrokerOption): Promise<string[]> {
  const paths = [passwordFile, tokenFile].filter((path) => path !== undefined);
  const texts = await Promise.all(paths.map((path) => readFile(path, 'utf8').catch(() => '')));
  const variables = SECRET_VARIABLES.map((name) => process.env[name] ?? '');
  return [...texts, ...variables].map((text) => text.trim());
}
