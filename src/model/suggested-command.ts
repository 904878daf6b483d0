/**
 * Adds the broker URLs to the CLI commands that a broker suggests to operators, such as `npx
 * flotilla raft history orders/0`.
 */

/**
 * Matches commands that connect to a cluster. Others, such as `systemctl start flotilla`, run on
 * the broker's machine and take no address.
 */
const ASKS_CLUSTER = /^npx flotilla (?!dev |broker start)/;

/** Appends the broker URLs to a command, so that it reaches the cluster that suggested it. */
export function withBroker(command: string, urls: readonly string[]): string {
  return ASKS_CLUSTER.test(command) ? `${command} --broker ${urls.join(',')}` : command;
}
