/**
 * `npm run suite -- kubernetes` builds the image, and runs the compose file and the Helm chart with
 * real brokers in containers. It restarts itself inside new network, mount and PID namespaces, so
 * everything that it starts ends with it.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { STEP_NAMES, testChart } from './chart.ts';
import { testCompose } from './compose.ts';
import { buildImage, download } from './image.ts';
import { isInstalled, step } from './programs.ts';
import { prepareSandbox, removeContainers, type Sandbox } from './sandbox.ts';

const USAGE = `npm run suite -- kubernetes [--only compose|chart] [--steps LIST] [--cache DIRECTORY] [--no-build]

Run it as root, with these programs on the PATH:
  apt-get install buildah podman runc netavark aardvark-dns iptables iproute2 debootstrap
  micromamba create -p DIRECTORY -c conda-forge kubernetes-helm kubernetes-server=1.34 etcd docker-compose minio-server

The cache keeps the base image and the layers of the build. --no-build reuses the last image.
--steps selects what follows the chart's installation: ${STEP_NAMES.join()}.`;

const NEEDED = 'unshare ip iptables podman buildah runc netavark debootstrap micromamba'.split(' ');
const PARTS = {
  compose: { needs: ['docker-compose', 'aardvark-dns'], test: testCompose },
  chart: {
    needs: ['helm', 'etcd', 'kube-apiserver', 'kube-controller-manager', 'minio'],
    test: (sandbox: Sandbox) => testChart(sandbox, steps),
  },
};
const LOG_LINES_SHOWN = 15;

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    steps: { type: 'string' },
    cache: { type: 'string', default: join(homedir(), '.cache/flotilla-kubernetes') },
    'no-build': { type: 'boolean' },
    help: { type: 'boolean' },
    // Internal option. The script passes its work directory here when it restarts itself inside the
    // namespaces.
    inside: { type: 'string' },
  },
});
const cache = resolve(options.cache);
const steps = options.steps?.split(',').filter(Boolean) ?? STEP_NAMES;
const parts = Object.entries(PARTS)
  .filter(([name]) => (options.only ?? name) === name)
  .map(([name, { needs, test }]) => {
    const missing = [...NEEDED, ...needs].filter((program) => !isInstalled(program));
    return { name, test, missing: process.getuid?.() === 0 ? missing : ['root', ...missing] };
  });
const runnable = parts.filter(({ missing }) => missing.length === 0);

async function outside(): Promise<number> {
  if (
    options.help === true ||
    parts.length === 0 ||
    steps.some((name) => !STEP_NAMES.includes(name))
  ) {
    console.log(USAGE);
    return options.help === true ? 0 : 2;
  }
  for (const { name, missing } of parts) {
    if (missing.length > 0) console.log(`skipped ${name}: it needs ${missing.join(', ')}`);
  }
  if (runnable.length === 0) return 0;
  mkdirSync(cache, { recursive: true });
  await step('download the base image and the packages', () => download(cache));
  const work = mkdtempSync(join(tmpdir(), 'flotilla-kubernetes-'));
  // Ignore these signals in this process, so that it can still clean up after they stop the child
  // process.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--inside', work];
  // Run a shell as PID 1 of the new namespace. PID 1 has to reap the orphaned processes that podman
  // leaves behind, and Node does not do that.
  const init = ['sh', '-c', '"$@"; exit $?', 'sh'];
  const { status } = spawnSync('unshare', [...namespaces, ...init, ...self], { stdio: 'inherit' });
  rmSync(work, { recursive: true, force: true });
  const cgroups = ['/sys/fs/cgroup', '-depth', '-type', 'd', '-path', `*/${basename(work)}*`];
  spawnSync('find', [...cgroups, '-delete'], { stdio: 'inherit' });
  return status ?? 1;
}

async function inside(work: string): Promise<number> {
  const sandbox: Sandbox = { cache, work, cgroup: basename(work) };
  // Helm and Compose keep their caches in the home directory.
  process.env['HOME'] = work;
  await prepareSandbox(sandbox);
  if (options['no-build'] !== true) await step('build the image', () => buildImage(cache));
  let exitCode = 0;
  for (const { test } of runnable) {
    try {
      await test(sandbox);
    } catch (error) {
      showLogs(work);
      console.log(error);
      exitCode = 1;
    }
    await removeContainers();
  }
  return exitCode;
}

function showLogs(work: string): void {
  for (const name of readdirSync(work).filter((file) => file.endsWith('.log'))) {
    const lines = readFileSync(join(work, name), 'utf8').trimEnd().split('\n');
    console.log(`--- ${name}\n${lines.slice(-LOG_LINES_SHOWN).join('\n')}`);
  }
  const names = spawnSync('podman', ['ps', '--all', '--format', '{{.Names}}'], {
    encoding: 'utf8',
  });
  for (const name of names.stdout.split('\n').filter(Boolean)) {
    console.log(`--- ${name}`);
    spawnSync('podman', ['logs', '--tail', String(LOG_LINES_SHOWN), name], { stdio: 'inherit' });
  }
}

process.exit(await (options.inside === undefined ? outside() : inside(options.inside)));
