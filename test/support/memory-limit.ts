/** A control group that limits the memory of one broker, as a container does. Needs root. */
import { existsSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = '/sys/fs/cgroup';
const IS_FIRST_VERSION = existsSync(join(ROOT, 'memory', 'cgroup.procs'));

export class MemoryLimit implements Disposable {
  private readonly group: string;

  constructor(name: string, bytes: number) {
    this.group = mkdtempSync(join(parentGroup(), `flotilla-memory-${name}-`));
    const [limit, swap] = IS_FIRST_VERSION
      ? ['memory.limit_in_bytes', 'memory.swappiness']
      : ['memory.max', 'memory.swap.max'];
    writeFileSync(join(this.group, limit), String(bytes));
    if (existsSync(join(this.group, swap))) writeFileSync(join(this.group, swap), '0');
  }

  /** Enters the group before Node starts, because V8 sizes its heap from the limit. */
  get wrapper(): readonly string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.group, 'cgroup.procs')];
  }

  /** The memory that the kernel cannot take back, so not the page cache. */
  get usedBytes(): number {
    return this.figure('memory.stat', IS_FIRST_VERSION ? 'rss' : 'anon');
  }

  get kills(): number {
    return this.figure(IS_FIRST_VERSION ? 'memory.oom_control' : 'memory.events', 'oom_kill');
  }

  [Symbol.dispose](): void {
    rmdirSync(this.group);
  }

  private figure(file: string, name: string): number {
    const text = readFileSync(join(this.group, file), 'utf8');
    return Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)![1]);
  }
}

/** Returns why this machine cannot limit a process's memory, or undefined if it can. */
export function whyNoMemoryLimit(): string | undefined {
  try {
    new MemoryLimit('probe', 2 ** 30)[Symbol.dispose]();
    return undefined;
  } catch (error) {
    return `limiting memory needs root and control groups: ${(error as Error).message}`;
  }
}

/**
 * In the first version of cgroups, the brokers stay below this process's group and its limit. In
 * the second, a group that has processes cannot have limited children.
 */
function parentGroup(): string {
  if (!IS_FIRST_VERSION) return ROOT;
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))![1]!;
  // A container sees its own group as the root.
  return [join(ROOT, 'memory', own), join(ROOT, 'memory')].find((path) => existsSync(path))!;
}
