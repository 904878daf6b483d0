/** Configures podman inside the suite's own network, mount and PID namespaces. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, run } from './programs.ts';

export interface Sandbox {
  /** The directory for downloads and container images. It is kept between runs. */
  readonly cache: string;
  /** Deleted after the run. */
  readonly work: string;
  /**
   * The parent cgroup of the containers. The path is relative, so the containers stay under the
   * resource limits of the process that runs the suite.
   */
  readonly cgroup: string;
}

/**
 * The hosts file that the test suite and the pods share. It takes the place of the Kubernetes
 * cluster's DNS.
 */
export const HOSTS_FILE = '/run/hosts';
export const LOCALHOST_LINE = '127.0.0.1 localhost\n';

export async function prepareSandbox({ cache, work }: Sandbox): Promise<void> {
  await run('ip', 'link', 'set', 'lo', 'up');
  for (const path of ['/run', '/dev/shm', '/var/lib/containers'].filter(existsSync)) {
    await run('mount', '-t', 'tmpfs', 'none', path);
  }
  writeFileSync(HOSTS_FILE, LOCALHOST_LINE);
  await run('mount', '--bind', HOSTS_FILE, '/etc/hosts');
  const limits = readFileSync('/proc/self/limits', 'utf8');
  const ulimit = (name: string, label: string): string => {
    const hard = new RegExp(`^Max ${label} +\\S+ +(\\S+)`, 'm').exec(limits)![1]!;
    const value = hard === 'unlimited' ? -1 : hard;
    return `"${name}=${value}:${value}"`;
  };
  mkdirSync('/run/podman-networks');
  const files = {
    // Use runc, because podman's other runtime, crun, rejects hosts that mix cgroups v1 and v2. Use
    // cgroupfs to manage cgroups, because the sandbox has no systemd.
    CONTAINERS_CONF: `[containers]
cgroups = "no-conmon"
log_driver = "k8s-file"
default_ulimits = [${ulimit('nofile', 'open files')}, ${ulimit('nproc', 'processes')}]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
network_config_dir = "/run/podman-networks"
`,
    CONTAINERS_STORAGE_CONF: `[storage]
driver = "overlay"
graphroot = "${join(cache, 'storage')}"
runroot = "/run/containers/storage"
`,
  };
  for (const [variable, text] of Object.entries(files)) {
    process.env[variable] = join(work, variable);
    writeFileSync(join(work, variable), text);
  }
  // Remove any containers that an interrupted run left behind.
  await removeContainers();
}

/**
 * Removes all containers and volumes of this test suite. Other containers on the machine are not
 * affected, because the suite has its own podman storage directory.
 */
export async function removeContainers(): Promise<void> {
  // podman fails if a container exits by itself at that moment.
  await eventually(() => run('podman', 'rm', '--all', '--force', '--volumes', '--time', '0'));
  await run('podman', 'volume', 'rm', '--all', '--force');
}
