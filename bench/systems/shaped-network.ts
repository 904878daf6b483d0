/**
 * Gives each broker a network namespace, and joins them and this process by links with a delay, a
 * rate and loss. Use it inside `inNamespaces`, which removes everything at the end.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';

const SOURCE = join(import.meta.dirname, '../peers/links/shaped-links.c');
const SUBNET = '10.215.0';
/** A router queues one round trip's worth of packets, and at least this much. */
const QUEUE_MS_MIN = 50;

export interface Link {
  readonly roundTripMs: number;
  /** In each direction. Between brokers, it limits what one broker sends to all others. */
  readonly bitsPerSecond?: number;
  /** The share of the packets that is lost in each direction. */
  readonly loss?: number;
}

export interface Links {
  readonly brokers?: Link;
  readonly client?: Link;
}

/** What the namespace of a broker's process has received, including the headers of TCP and IP. */
export function receivedBytesOf(pid: number): number {
  return Number(/link0:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/net/dev`, 'utf8'))![1]);
}

export class ShapedNetwork implements Disposable {
  private readonly paths: readonly string[];
  private readonly router: ChildProcess;

  private constructor(paths: readonly string[], router: ChildProcess) {
    this.paths = paths;
    this.router = router;
  }

  /** The brokers have the node IDs from 1 to `brokers`. */
  static async start(directory: string, brokers: number): Promise<ShapedNetwork> {
    const program = join(directory, 'shaped-links');
    execFileSync('cc', ['-O2', '-o', program, SOURCE, '-lm']);
    const paths = Array.from({ length: brokers }, (_, at) => join(directory, `network-${at + 1}`));
    for (const path of paths) {
      writeFileSync(path, '');
      execFileSync('unshare', [`--net=${path}`, 'true']);
    }
    paths.push(`/proc/${process.pid}/ns/net`);
    const router = spawn(program, paths, { stdio: ['pipe', 'pipe', 'inherit'] });
    const isReady = await Promise.race([
      once(router.stdout, 'data').then(() => true),
      once(router, 'exit').then(() => false),
    ]);
    if (!isReady) throw new CliError('The links were not created. They need /dev/net/tun.');
    const network = new ShapedNetwork(paths, router);
    for (const at of paths.keys()) network.configure(at + 1);
    return network;
  }

  hostOf(nodeId: number): string {
    return `${SUBNET}.${nodeId}`;
  }

  /** The prefix that runs a command in the broker's namespace. */
  wrapperOf(nodeId: number): string[] {
    return ['nsenter', `--net=${this.paths[nodeId - 1]}`];
  }

  /** A link that is left out becomes perfect. */
  shape(links: Links): void {
    for (const name of ['brokers', 'client'] as const) {
      const { roundTripMs = 0, bitsPerSecond = 0, loss = 0 } = links[name] ?? {};
      const queueMs = Math.max(roundTripMs, QUEUE_MS_MIN);
      this.router.stdin!.write(`${name} ${roundTripMs / 2} ${bitsPerSecond} ${loss} ${queueMs}\n`);
    }
  }

  [Symbol.dispose](): void {
    this.router.kill('SIGKILL');
  }

  private configure(nodeId: number): void {
    // CUBIC is Linux's default, which a machine may have changed. Saved metrics would carry what TCP
    // learned on one link over to the next.
    const script = `
      ip link set lo up
      ip link set link0 txqueuelen 10000 up
      ip address add ${this.hostOf(nodeId)}/32 dev link0
      ip route add ${SUBNET}.0/24 dev link0 congctl cubic
      echo 1 > /proc/sys/net/ipv4/tcp_no_metrics_save`;
    const [program, ...args] = this.wrapperOf(nodeId);
    execFileSync(program!, [...args, 'sh', '-ec', script]);
  }
}
