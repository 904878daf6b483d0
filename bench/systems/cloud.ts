/**
 * Emulates the network and disk latency of a cloud for every process that is started through the
 * `wrapper` command. The latency can be turned on and off while the brokers run. So the same
 * warmed-up brokers can be benchmarked both with and without it.
 */
import { execFile, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { CliError } from '../../src/cli/cli-error.ts';
import { CLOUD } from '../compare/rows.ts';
import { SlowDisk } from './slow-disk.ts';

const run = promisify(execFile);
const SOURCES = fileURLToPath(new URL('../peers/cloud/', import.meta.url));

/**
 * Sets up routing through the `delay0` device. Linux normally checks its rule for local addresses
 * first. This script moves that rule to priority 100, so that `DELAY_RULE` (priority 10) is checked
 * before it.
 */
const NETWORK_SETUP = `
  ip link set lo mtu 65535 up
  # With no IPv4 address but 127.0.0.1, glibc resolves none for librdkafka (AI_ADDRCONFIG).
  ip address add 127.0.0.2/8 dev lo
  ip link set delay0 mtu 65535 txqueuelen 10000 up
  for device in all delay0; do
    echo 1 > /proc/sys/net/ipv4/conf/$device/route_localnet
    echo 1 > /proc/sys/net/ipv4/conf/$device/accept_local
    echo 0 > /proc/sys/net/ipv4/conf/$device/rp_filter
  done
  ip rule add pref 100 lookup local
  ip rule del pref 0
  ip route add 127.0.0.1 dev delay0 src 127.0.0.1 table 10`;
const DELAY_RULE = 'pref 10 iif lo lookup 10';

/** Returns the reason why this machine cannot run the emulation, or undefined if it can. */
export function missingForCloud(): string | undefined {
  const tool = ['gcc', 'ip', 'nsenter', 'unshare'].find((name) => spawnSync(name, ['-V']).error);
  if (tool !== undefined) return `${tool} is not installed.`;
  if (!existsSync('/dev/net/tun')) return 'There is no /dev/net/tun.';
  const canUnshare = spawnSync('unshare', ['--net', 'true']).status === 0;
  return canUnshare ? undefined : 'Creating a network namespace requires root.';
}

export class Cloud implements Disposable {
  readonly wrapper: readonly string[];
  private readonly link: ChildProcess;
  private readonly disk: SlowDisk;

  private constructor(link: ChildProcess, disk: SlowDisk) {
    this.link = link;
    this.disk = disk;
    this.wrapper = ['nsenter', `--net=/proc/${link.pid}/ns/net`, ...disk.wrapper];
  }

  static async start(directory: string): Promise<Cloud> {
    const disk = new SlowDisk(directory, 'cloud');
    const program = join(directory, 'delay-link');
    await run('gcc', ['-O2', '-o', program, `${SOURCES}delay-link.c`]);
    const oneWayMicros = String((CLOUD.roundTripMs * 1000) / 2);
    const link = spawn(program, [oneWayMicros], { stdio: ['pipe', 'pipe', 'inherit'] });
    // Wait for the program to print "ready", which means that it has created its own network
    // namespace. If the network setup below ran earlier, it could reconfigure the host's network.
    const isReady = await Promise.race([
      once(link.stdout, 'data').then(() => true),
      once(link, 'exit').then(() => false),
    ]);
    if (!isReady) throw new CliError('The network namespace for the cloud rows was not created.');
    const cloud = new Cloud(link, disk);
    await cloud.shell(NETWORK_SETUP);
    return cloud;
  }

  async withDelays<T>(work: () => Promise<T>): Promise<T> {
    await this.shell(`ip rule add ${DELAY_RULE}`);
    this.disk.setSyncMs(CLOUD.syncMs);
    try {
      return await work();
    } finally {
      this.disk.setSyncMs(0);
      await this.shell(`ip rule del ${DELAY_RULE}`);
    }
  }

  /** The number of syncs that have been delayed so far. */
  delayedSyncs(): number {
    return this.disk.delayedSyncs();
  }

  [Symbol.dispose](): void {
    this.link.kill('SIGKILL');
  }

  private async shell(script: string): Promise<void> {
    const [program, ...args] = this.wrapper;
    await run(program!, [...args, 'sh', '-ec', script]);
  }
}
