/**
 * One network namespace per broker, connected to the host by a veth pair. The kernel drops the
 * blocked packets, so TCP retransmits, backs off and times out as on a real network. All of a
 * broker's traffic passes through the host's end of its pair, where the proxies listen. Requires
 * root.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import type { Direction } from './link.ts';

/**
 * The prefix of the network interface names. Linux limits a name to 15 characters, so only one
 * character is left to tell the interfaces apart.
 */
const INTERFACE = 'flotilla-chaos';
const LAST_CHARACTERS = '0123456789abcdefghijklmnopqrstuvwxyz'.split('');
/** A rarely used subnet. `NET.n.1` is the host's end of pair n, and `NET.n.2` the broker's. */
const NET = '10.213';

interface Place {
  readonly namespace: string;
  readonly interfaceName: string;
  readonly number: number;
}

export class Namespaces {
  private readonly places = new Map<number, Place>();

  /**
   * Creates the namespaces. Their names start with the name of the test run, so that the cleanup
   * process (reaper.ts) can find and remove them afterward.
   */
  constructor(directory: string, nodeIds: readonly number[]) {
    for (const nodeId of nodeIds) {
      const number = freeNumber();
      const interfaceName = `${INTERFACE}${LAST_CHARACTERS[number]}`;
      const place = { namespace: `${basename(directory)}-${nodeId}`, interfaceName, number };
      this.places.set(nodeId, place);
      ip('netns', 'add', place.namespace);
      const peer = ['peer', 'name', 'eth0', 'netns', place.namespace];
      ip('link', 'add', interfaceName, 'type', 'veth', ...peer);
      ip('address', 'add', `${this.gatewayOf(nodeId)}/30`, 'dev', interfaceName);
      // Label the interface with the name of this test run, so that the cleanup process can find
      // it.
      ip('link', 'set', interfaceName, 'up', 'alias', basename(directory));
      ip('-n', place.namespace, 'link', 'set', 'lo', 'up');
      ip('-n', place.namespace, 'address', 'add', `${this.hostOf(nodeId)}/30`, 'dev', 'eth0');
      this.up(nodeId);
    }
  }

  /** Where the broker listens. */
  hostOf(nodeId: number): string {
    return `${NET}.${this.at(nodeId).number}.2`;
  }

  /**
   * The IP address of the host's end of this broker's veth pair. The broker's proxies listen on
   * this address.
   */
  gatewayOf(nodeId: number): string {
    return `${NET}.${this.at(nodeId).number}.1`;
  }

  wrapperOf(nodeId: number): [program: string, ...args: string[]] {
    return ['nsenter', `--net=/run/netns/${this.at(nodeId).namespace}`];
  }

  down(nodeId: number): void {
    ip('-n', this.at(nodeId).namespace, 'link', 'set', 'eth0', 'down');
  }

  up(nodeId: number): void {
    const { namespace } = this.at(nodeId);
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

  private at(nodeId: number): Place {
    return this.places.get(nodeId)!;
  }
}

/**
 * Finds a number for a veth pair whose interface name is not in use by another test run on this
 * machine.
 */
function freeNumber(): number {
  const taken = readdirSync('/sys/class/net');
  const free = LAST_CHARACTERS.filter((last) => !taken.includes(`${INTERFACE}${last}`));
  if (free.length === 0) throw new Error('All network interface names are in use by other runs.');
  return LAST_CHARACTERS.indexOf(free[0]!);
}

function ip(...args: string[]): void {
  execFileSync('ip', args, { stdio: ['ignore', 'ignore', 'inherit'] });
}
