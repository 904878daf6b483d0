/**
 * Runs the containers of config/docker/compose.yaml in plain Linux namespaces, without Docker. Each
 * container gets the command, environment variables, user, volume and published ports that the
 * Compose file and the Dockerfile specify.
 *
 * This requires root. Everything is removed when this process exits.
 */
import { removeSync } from 'fs-extra/esm';
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { builtCommand, ROOT } from './built-command.ts';

interface Image {
  readonly env: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly healthCheck: readonly string[];
}

interface Service {
  readonly hostname: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly ports: readonly string[];
}

/** The subnet of the bridge and its containers. It is not visible outside the namespaces. */
const NET = '172.31.0';
/** The user `node` of the image. */
const UID = 1000;
/**
 * Where the repository is mounted in each container. This path is readable even if the repository's
 * parent directories on the host are not.
 */
const SOURCES = '/mnt';
const POLL_MS = 50;

const DOCKERFILE = readFileSync(join(ROOT, 'config/docker/Dockerfile'), 'utf8');
const COMPOSE = readFileSync(join(ROOT, 'config/docker/compose.yaml'), 'utf8');

export function canHaveContainers(): boolean {
  const needed = ['ip', 'nft', 'nsenter', 'unshare', 'setpriv'];
  const isThere = (program: string) => spawnSync(program, ['--version']).error === undefined;
  return process.getuid?.() === 0 && needed.every(isThere);
}

/** Reads the Dockerfile's last stage, which describes the running container. */
export function readImage(): Image {
  const lines = DOCKERFILE.slice(DOCKERFILE.lastIndexOf('\nFROM '))
    .replaceAll(/^#.*\n/gm, '')
    .replaceAll(/\\\n/g, ' ')
    .split('\n');
  const valueOf = (word: string): string =>
    lines.find((line) => line.startsWith(`${word} `))!.slice(word.length + 1);
  const env = Object.fromEntries(
    [...valueOf('ENV').matchAll(/(\w+)=(\S+)/g)].map(([, name, value]) => [name!, value!]),
  );
  const listOf = (text: string): string[] => JSON.parse(text.slice(text.indexOf('['))) as string[];
  return {
    env,
    command: [...listOf(valueOf('ENTRYPOINT')), ...listOf(valueOf('CMD'))],
    healthCheck: listOf(valueOf('HEALTHCHECK')),
  };
}

export function readServices(): Readonly<Record<string, Service>> {
  return (parse(COMPOSE, { merge: true }) as { services: Record<string, Service> }).services;
}

/**
 * A Linux network namespace and mount namespace. An idle child process (`holder`) keeps them alive.
 */
class Namespace {
  readonly pid: number;
  private readonly holder: ChildProcess;

  constructor() {
    // `cat` exits when its standard input closes, so it cannot outlive the test process.
    const stdio: ['pipe', 'ignore', 'inherit'] = ['pipe', 'ignore', 'inherit'];
    this.holder = spawn('unshare', ['--net', '--mount', 'cat'], { stdio });
    this.pid = this.holder.pid!;
  }

  /** Resolves once the process has entered its new namespaces. */
  async ready(): Promise<void> {
    while (readlinkSync(`/proc/${this.pid}/ns/mnt`) === readlinkSync('/proc/self/ns/mnt')) {
      await sleep(POLL_MS);
    }
  }

  wrap(...command: readonly string[]): [string, ...string[]] {
    return ['nsenter', `--target=${this.pid}`, '--net', '--mount', ...command];
  }

  run(script: string): void {
    const [program, ...args] = this.wrap('sh', '-e');
    execFileSync(program, args, { input: script, stdio: ['pipe', 'ignore', 'inherit'] });
  }

  end(): void {
    this.holder.kill('SIGKILL');
  }
}

export interface Ran {
  readonly code: number | null;
  readonly output: string;
}

export class Containers implements AsyncDisposable {
  readonly names: readonly string[];
  readonly directory = mkdtempSync(join(tmpdir(), 'flotilla-containers-'));
  private readonly image = readImage();
  private readonly services = readServices();
  /** Stands for the Docker host. */
  private readonly machine = new Namespace();
  private readonly spaces = new Map<string, Namespace>();
  private readonly running = new Map<string, ChildProcess>();
  private readonly main: string;

  private constructor(main: string) {
    this.main = main;
    this.names = Object.keys(this.services);
    // Clients run in an additional container.
    for (const name of [...this.names, 'client']) this.spaces.set(name, new Namespace());
  }

  /** Creates the networks, without starting any container. */
  static async create(): Promise<Containers> {
    const main = join(SOURCES, relative(ROOT, await builtCommand()));
    const containers = new Containers(main);
    await Promise.all(
      [containers.machine, ...containers.spaces.values()].map((one) => one.ready()),
    );
    containers.connect();
    return containers;
  }

  volumeOf(name: string): string {
    return join(this.directory, name);
  }

  logOf(name: string): string {
    return readFileSync(join(this.directory, `${name}.log`), 'utf8');
  }

  /**
   * Starts a container, like `docker start`. The container's command runs as PID 1, under an
   * unprivileged user.
   */
  start(name: string): void {
    const { environment } = this.services[name]!;
    const [program, ...args] = this.spaces
      .get(name)!
      .wrap(
        ...['unshare', '--pid', '--fork', '--kill-child', '--mount-proc'],
        ...AS_USER,
        ...this.commandLine(this.image.command),
      );
    const log = `${this.directory}/${name}.log`;
    const env = { PATH: process.env['PATH'], ...this.image.env, ...environment };
    const shell = ['setpriv', '--pdeathsig=KILL', 'sh', '-c', `exec "$@" >> ${log} 2>&1`, 'sh'];
    const child = spawn(shell[0]!, [...shell.slice(1), program, ...args], { env, stdio: 'ignore' });
    this.running.set(name, child);
  }

  /** Like `docker stop`: sends SIGTERM to PID 1. Returns the exit code. */
  async stop(name: string): Promise<number | null> {
    const child = this.running.get(name)!;
    this.running.delete(name);
    if (!isAlive(child)) return child.exitCode;
    const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
    const children = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8');
    process.kill(Number(children.trim()), 'SIGTERM');
    return ended;
  }

  /**
   * Runs the image's health check in the named container. Throws if the container's broker has
   * exited.
   */
  async isHealthy(name: string): Promise<boolean> {
    if (!isAlive(this.running.get(name)!)) throw new Error(`${name} ended: ${this.logOf(name)}`);
    return (await this.runIn(name, this.image.healthCheck)).code === 0;
  }

  /**
   * Runs a command in the container called `name`. Two names are special: 'client' is an extra
   * container that runs no broker, and 'machine' is the simulated Docker host.
   */
  runIn(name: string, command: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ran> {
    const space = name === 'machine' ? this.machine : this.spaces.get(name)!;
    const inSources = ['env', `--chdir=${SOURCES}`, ...this.commandLine(command)];
    const [program, ...args] = space.wrap(...inSources);
    const child = spawn(program, args, {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes: Buffer) => (output += String(bytes)));
    }
    return new Promise((resolve) => child.once('close', (code) => resolve({ code, output })));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.running.keys()].map((name) => this.stop(name)));
    for (const space of [this.machine, ...this.spaces.values()]) space.end();
    removeSync(this.directory);
  }

  private commandLine(command: readonly string[]): string[] {
    return command.map((word) => (word === '/app/dist/command/main.js' ? this.main : word));
  }

  private connect(): void {
    const { machine } = this;
    machine.run(`ip link set lo up
ip link add docker0 type bridge
ip address add ${NET}.1/24 dev docker0
ip link set docker0 up
echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
echo 1 > /proc/sys/net/ipv4/conf/docker0/route_localnet
mount --bind '${ROOT}' ${SOURCES}
`);
    const names = [...this.spaces.keys()];
    const hosts = names.map((name, at) => `${NET}.${at + 2} ${name}\n`).join('');
    const hostsFile = join(this.directory, 'hosts');
    writeFileSync(hostsFile, `127.0.0.1 localhost\n${hosts}`);
    for (const [at, name] of names.entries()) {
      const space = this.spaces.get(name)!;
      machine.run(`ip link add port${at} type veth peer name eth0 netns ${space.pid}
ip link set port${at} master docker0 up
`);
      const volume = this.volumeOf(name);
      mkdirSync(volume);
      chownSync(volume, UID, UID);
      space.run(`ip link set lo up
ip address add ${NET}.${at + 2}/24 dev eth0
ip link set eth0 up
mount --bind ${hostsFile} /etc/hosts
mount --bind '${ROOT}' ${SOURCES}
mount -t tmpfs none /var/lib
mkdir /var/lib/flotilla
mount --bind ${volume} /var/lib/flotilla
`);
    }
    machine.run(`nft -f - <<'END'\n${this.publishedPorts(names)}END\n`);
  }

  private publishedPorts(names: readonly string[]): string {
    const rules = Object.entries(this.services).flatMap(([name, { ports }]) =>
      ports.map((port) => {
        const [address, outside, inside] = port.split(':');
        const to = `${NET}.${names.indexOf(name) + 2}:${inside}`;
        return `    ip daddr ${address} tcp dport ${outside} dnat to ${to}\n`;
      }),
    );
    return `table ip docker {
  chain out {
    type nat hook output priority -100
${rules.join('')}  }
  chain back {
    type nat hook postrouting priority 100
    ip saddr 127.0.0.0/8 oifname docker0 masquerade
  }
}
`;
  }
}

function isAlive({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode === null && signalCode === null;
}

const AS_USER = ['setpriv', `--reuid=${UID}`, `--regid=${UID}`, '--clear-groups', '--no-new-privs'];
