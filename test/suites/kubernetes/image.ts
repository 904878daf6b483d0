/**
 * Builds config/docker/Dockerfile without an image registry. The base image is a substitute for the
 * official one, made from Debian and the running Node.js. All of it is cached between runs.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../tidy/sources.ts';
import { run } from './programs.ts';

export const IMAGE = 'localhost/flotilla:latest';

const NODE = 26;
const BASE = `docker.io/library/node:${NODE}-bookworm-slim`;
const DEBIAN = 'http://deb.debian.org/debian';

/** The only part of the suite that uses the network. */
export async function download(cache: string): Promise<void> {
  const [root, node] = [join(cache, 'debian'), join(process.execPath, '../..')];
  await once(cache, 'debian', async () => {
    rmSync(root, { recursive: true, force: true });
    await run('debootstrap', '--variant=minbase', '--include=libatomic1', 'bookworm', root, DEBIAN);
  });
  await once(cache, `base-${process.version}`, async () => {
    const script = `cd "$1"; mkdir -p "$2/usr/local/bin" "$2/usr/local/lib"
rm -rf "$2/usr/local/lib/node_modules"
cp -a bin/node bin/npm bin/npx "$2/usr/local/bin"; cp -a lib/node_modules "$2/usr/local/lib"
chroot "$2" sh -ec 'id node || useradd -m -u 1000 node'`;
    await run('sh', '-ec', script, 'sh', node, root);
  });
  const lock = createHash('sha256').update(readFileSync(join(ROOT, 'package-lock.json')));
  await once(cache, `npm-${lock.digest('hex').slice(0, 16)}`, async () => {
    const project = join(cache, 'npm-project');
    mkdirSync(project, { recursive: true });
    for (const name of ['package.json', 'package-lock.json']) {
      cpSync(join(ROOT, name), join(project, name));
    }
    const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'];
    await run('npm', 'ci', '--prefix', project, '--cache', join(cache, 'npm'), ...flags);
    rmSync(project, { recursive: true });
  });
}

async function once(cache: string, name: string, work: () => Promise<void>): Promise<void> {
  const marker = join(cache, `${name}.done`);
  if (existsSync(marker)) return;
  await work();
  writeFileSync(marker, '');
}

export async function buildImage(cache: string): Promise<void> {
  await run('podman', 'image', 'exists', BASE).catch(() => {
    // This Node looks for openssl.cnf in the cache, and exits if the image's user may not enter /root.
    const script = `tar -C "$1" -c . | podman import -c 'ENV PATH=/usr/local/bin:/usr/bin:/bin' \
      -c 'ENV OPENSSL_CONF=/dev/null' \
      -c 'ENV npm_config_offline=true' -c 'ENV npm_config_cache=/npm-cache' - "$2"`;
    return run('sh', '-ec', script, 'sh', join(cache, 'debian'), BASE);
  });
  const dockerfile = 'config/docker/Dockerfile';
  await run(
    'buildah',
    ...['build', '--isolation', 'chroot', '--pull-never', '--format', 'docker', '--layers'],
    ...['--volume', `${join(cache, 'npm')}:/npm-cache`, '--tag', IMAGE],
    ...['--ignorefile', `${dockerfile}.dockerignore`, '--file', dockerfile, '.'],
  );
}
