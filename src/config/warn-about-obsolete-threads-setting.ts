/**
 * The warning that the log and `doctor` show for the `threads` setting. The setting has no effect,
 * but is still accepted so that brokers with existing configurations start.
 */
export function ignoredThreads(threads: number): { consequence: string; next: string } {
  return {
    consequence: `threads is ${threads}, but the setting has no effect and the broker runs one thread`,
    next: `remove the setting; to use ${threads} cores, run that many brokers on the machine: npx flotilla broker start --brokers ${threads}`,
  };
}
