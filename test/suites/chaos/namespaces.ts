/**
 * One network namespace per broker, connected to the host by a veth pair. The kernel drops the
 * blocked packets, so TCP retransmits, backs off and times out as on a real network. All of a
 * broker's traffic passes through the host's end of its pair, where the proxies listen. Requires
 * root. The "host" is the suite's own network namespace (see suites.ts).
 */
import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import type { Direction } from './link.ts';

/** `NET.n.1` is the host's end of pair n, and `NET.n.2` the broker's. */
const NET = '10.213';

export class Namespaces {
  private readonly runName: string;

  /**
   * Creates the namespaces. Their names start with the name of the test run, so that the cleanup
   * process (reaper.ts) can find and remove them afterward.
   */
  constructor(directory: string, nodeIds: readonly number[]) {
    this.runName = basename(directory);
    ip('link', 'set', 'lo', 'up');
    for (const nodeId of nodeIds) {
      const namespace = this.namespaceOf(nodeId);
      const interfaceName = `broker${nodeId}`;
      ip('netns', 'add', namespace);
      ip(
        'link',
        'add',
        interfaceName,
        'up',
        'type',
        'veth',
        'peer',
        'name',
        'eth0',
        'netns',
        namespace,
      );
      ip('address', 'add', `${this.gatewayOf(nodeId)}/30`, 'dev', interfaceName);
      ip('-n', namespace, 'link', 'set', 'lo', 'up');
      ip('-n', namespace, 'address', 'add', `${this.hostOf(nodeId)}/30`, 'dev', 'eth0');
      this.up(nodeId);
    }
  }

  /** Where the broker listens. */
  hostOf(nodeId: number): string {
    return `${NET}.${nodeId}.2`;
  }

  /**
   * The IP address of the host's end of this broker's veth pair. The broker's proxies listen on
   * this address.
   */
  gatewayOf(nodeId: number): string {
    return `${NET}.${nodeId}.1`;
  }

  wrapperOf(nodeId: number): [program: string, ...args: string[]] {
    return ['nsenter', `--net=/run/netns/${this.namespaceOf(nodeId)}`];
  }

  down(nodeId: number): void {
    ip('-n', this.namespaceOf(nodeId), 'link', 'set', 'eth0', 'down');
  }

  up(nodeId: number): void {
    const namespace = this.namespaceOf(nodeId);
    ip('-n', namespace, 'link', 'set', 'eth0', 'up');
    ip('-n', namespace, 'route', 'replace', 'default', 'via', this.gatewayOf(nodeId));
  }

  /**
   * Drops packets between the broker and a remote port. The direction 'there' means packets to that
   * port, and 'back' means packets from it.
   */
  drop(nodeId: number, port: number, directions: readonly Direction[]): void {
    const rules = directions.map((direction) =>
      direction === 'there'
        ? `chain out { type filter hook output priority 0; tcp dport ${port} drop; }`
        : `chain in { type filter hook input priority 0; tcp sport ${port} drop; }`,
    );
    const [program, ...args] = this.wrapperOf(nodeId);
    const input = `table ip chaos {\n${rules.join('\n')}\n}\n`;
    execFileSync(program, [...args, 'nft', '-f', '-'], {
      input,
      stdio: ['pipe', 'ignore', 'inherit'],
    });
  }

  pass(nodeId: number): void {
    const [program, ...args] = this.wrapperOf(nodeId);
    const command = ['nft', 'delete', 'table', 'ip', 'chaos'];
    execFileSync(program, [...args, ...command], { stdio: ['ignore', 'ignore', 'inherit'] });
  }

  private namespaceOf(nodeId: number): string {
    return `${this.runName}-${nodeId}`;
  }
}

function ip(...args: string[]): void {
  execFileSync('ip', args, { stdio: ['ignore', 'ignore', 'inherit'] });
}
