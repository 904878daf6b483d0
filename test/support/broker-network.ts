/**
 * Gives each broker a network namespace of its own, on one bridge. Use it inside `inNamespaces`
 * (namespaces.ts), which removes everything at the end. Clients run beside the bridge, and always
 * reach every broker.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const NETWORK_PROGRAMS = ['nsenter', 'nft'];

/** One direction of the link between two brokers. */
export type Route = readonly [from: number, to: number];

const BRIDGE = 'brokers';
const SUBNET = '10.214.0';

export class BrokerNetwork {
  private readonly directory: string;
  private readonly nodeIds: readonly number[];

  constructor(directory: string, nodeIds: readonly number[]) {
    this.directory = directory;
    this.nodeIds = nodeIds;
    run(['ip', 'link', 'add', BRIDGE, 'up', 'type', 'bridge']);
    run(['ip', 'address', 'add', `${SUBNET}.254/24`, 'dev', BRIDGE]);
    for (const nodeId of nodeIds) {
      const path = this.pathOf(nodeId);
      writeFileSync(path, '');
      run(['unshare', `--net=${path}`, 'true']);
      const peer = ['peer', 'name', 'eth0', 'netns', path];
      run([
        'ip',
        'link',
        'add',
        `broker${nodeId}`,
        'up',
        'master',
        BRIDGE,
        'type',
        'veth',
        ...peer,
      ]);
      const setUp = `link set lo up\nlink set eth0 up\naddress add ${this.hostOf(nodeId)}/24 dev eth0\n`;
      run([...this.wrapperOf(nodeId), 'ip', '-batch', '-'], setUp);
    }
  }

  hostOf(nodeId: number): string {
    return `${SUBNET}.${nodeId}`;
  }

  /** The prefix that runs a command in the broker's namespace. */
  wrapperOf(nodeId: number): string[] {
    return ['nsenter', `--net=${this.pathOf(nodeId)}`];
  }

  /** The routes from the broker to each of the others. */
  routesFrom(nodeId: number): Route[] {
    return this.nodeIds.filter((other) => other !== nodeId).map((other) => [nodeId, other]);
  }

  /** Silently drops the packets on these routes, and lets all others pass. */
  drop(routes: readonly Route[]): void {
    for (const nodeId of this.nodeIds) {
      const rules = routes
        .filter(([, to]) => to === nodeId)
        .map(([from]) => `ip saddr ${this.hostOf(from)} drop;`);
      const chain = `chain in { type filter hook input priority 0; ${rules.join(' ')} }`;
      run(
        [...this.wrapperOf(nodeId), 'nft', '-f', '-'],
        `flush ruleset\ntable ip cut {\n${chain}\n}\n`,
      );
    }
  }

  private pathOf(nodeId: number): string {
    return join(this.directory, `network-${nodeId}`);
  }
}

export function reversed(routes: readonly Route[]): Route[] {
  return routes.map(([from, to]) => [to, from]);
}

export function bothWays(routes: readonly Route[]): Route[] {
  return [...routes, ...reversed(routes)];
}

function run([program, ...args]: readonly string[], input = ''): void {
  execFileSync(program!, args, { input, stdio: ['pipe', 'ignore', 'inherit'] });
}
