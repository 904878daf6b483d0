/**
 * Adds the broker URLs to the CLI commands that a broker suggests to operators, such as `npx
 * flotilla raft history orders/0`.
 */

/**
 * Matches commands that connect to a cluster. Others, such as `systemctl start flotilla`, run on
 * the broker's machine and take no address.
 */
const ASKS_CLUSTER = /^npx flotilla (?!dev |broker start)/;

/** The words up to a `--` or a redirection, after which an option would not be one. */
const OPTIONS = /^(?:'[^']*'|\\.|(?! (?:--|[>|]) ).)*/s;

/** Adds the broker URLs to a command, so that it reaches the cluster that suggested it. */
export function withBroker(command: string, urls: readonly string[]): string {
  if (!ASKS_CLUSTER.test(command) || command.includes(' --broker ')) return command;
  return command.replace(OPTIONS, (words) => `${words} --broker ${urls.join(',')}`);
}
