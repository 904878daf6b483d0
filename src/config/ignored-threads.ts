/** `threads` is still accepted, so that existing configurations start. The log and `doctor` say what replaces it. */
export function ignoredThreads(threads: number): { consequence: string; next: string } {
  return {
    consequence: `threads is ${threads}, but the setting has no effect and the broker runs one thread`,
    next: `remove the setting; to use ${threads} cores, run that many brokers on the machine: npx flotilla broker start --brokers ${threads}`,
  };
}
