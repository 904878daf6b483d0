/**
 * Replaces the Kubernetes scheduler and the kubelet in the tests of the Helm chart. It runs each
 * pod in a podman container with a new IP address, probes the pod, and reports its status. The
 * tests avoid a real kubelet, because it would change kernel settings for the whole machine.
 */
import { spawn } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { NAMESPACE, type Api } from './control-plane.ts';
import { run } from './programs.ts';
import { HOSTS_FILE, LOCALHOST_LINE, type Sandbox } from './sandbox.ts';

type Texts = Readonly<Record<string, string>>;

interface Metadata {
  readonly name: string;
  readonly uid: string;
  readonly labels: Texts;
  readonly annotations?: Texts;
  readonly deletionTimestamp?: string;
}

interface FileSource {
  readonly configMap?: {
    readonly name: string;
    readonly items?: readonly { key: string; path: string }[];
  };
  readonly downwardAPI?: {
    readonly items: readonly { path: string; fieldRef: { fieldPath: string } }[];
  };
}

interface Volume extends FileSource {
  readonly name: string;
  readonly projected?: { readonly sources: readonly FileSource[] };
  readonly secret?: { readonly secretName: string; readonly defaultMode: number };
  readonly persistentVolumeClaim?: { readonly claimName: string };
}

interface Container {
  readonly image: string;
  readonly command: readonly string[];
  readonly env: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string } };
  }[];
  readonly resources: { readonly requests: { readonly memory: string } };
  readonly envFrom?: readonly { readonly secretRef: { readonly name: string } }[];
  readonly volumeMounts: readonly { name: string; mountPath: string; readOnly?: boolean }[];
  readonly readinessProbe?: { readonly httpGet: { readonly path: string } };
}

interface Pod {
  readonly metadata: Metadata;
  readonly spec: {
    readonly nodeName?: string;
    readonly subdomain?: string;
    readonly restartPolicy: string;
    readonly terminationGracePeriodSeconds: number;
    readonly securityContext: { runAsUser: number; runAsGroup: number; fsGroup: number };
    readonly containers: readonly [Container];
    readonly volumes: readonly Volume[];
  };
}

export interface RunningPod {
  readonly name: string;
  /** The pod's UID, which is also used as the name of its container. */
  readonly uid: string;
  readonly ip: string;
  readonly host: string | undefined;
  /** The directory that stands for the pod's persistent volume. */
  readonly volume: string | undefined;
  readonly logFile: string;
  readonly args: readonly string[];
  exit: { readonly code: number | null; readonly atMs: number } | undefined;
  isReady: boolean | undefined;
}

const SUBNET = '10.244.0';
export const NODE_IP = `${SUBNET}.1`;
const ZONES = ['a', 'b', 'c'];
const RESTART_DELAY_MS = 20_000;

export class PodRunner {
  readonly pods = new Map<string, RunningPod>();
  private readonly api: Api;
  private readonly sandbox: Sandbox;
  private readonly ca: string;
  private readonly busy = new Set<string>();
  private lastAddress = 1;
  private isStopped = false;

  constructor(api: Api, sandbox: Sandbox, ca: string) {
    this.api = api;
    this.sandbox = sandbox;
    this.ca = ca;
  }

  async start(): Promise<void> {
    await run('podman', 'network', 'create', '--disable-dns', '--subnet', `${SUBNET}.0/24`, 'pods');
    for (const zone of ZONES) {
      const labels = { 'topology.kubernetes.io/zone': `zone-${zone}` };
      await this.api('POST', '/api/v1/nodes', { metadata: { name: `node-${zone}`, labels } });
    }
    void this.loop();
  }

  stop(): void {
    this.isStopped = true;
  }

  /**
   * Sends an HTTPS GET request to the pod. Returns the status code and the body as one string, or
   * the error text if the request fails.
   */
  probe({ ip, host }: RunningPod, path: string, auth?: string): Promise<string> {
    const options = { host: ip, port: 8080, path, auth, ca: this.ca, servername: host };
    return new Promise<string>((resolve, reject) => {
      get({ ...options, agent: false, signal: AbortSignal.timeout(5000) }, (response) => {
        text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject);
      }).on('error', reject);
    }).catch(String);
  }

  private async loop(): Promise<void> {
    const report = (error: unknown): void => {
      // Ignore HTTP 404 and 409 errors, because a Kubernetes controller can delete a pod at any
      // time.
      if (this.isStopped || /"code":40[49]/.test(String(error))) return;
      console.log(`       ${String(error).slice(0, 300)}`);
    };
    while (!this.isStopped) {
      const list = await this.api<{ items: Pod[] }>('GET', 'pods').catch(report);
      for (const pod of list?.items ?? []) {
        const { name } = pod.metadata;
        if (this.busy.has(name)) continue;
        this.busy.add(name);
        void this.sync(pod)
          .catch(report)
          .finally(() => this.busy.delete(name));
      }
      await sleep(1500);
    }
  }

  private async sync(pod: Pod): Promise<void> {
    const { name, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined) return this.terminate(pod);
    if (pod.spec.nodeName === undefined) return this.schedule(pod);
    const running = this.pods.get(name) ?? (await this.create(pod));
    const { exit } = running;
    if (exit !== undefined && pod.spec.restartPolicy === 'Never') {
      return this.setStatus(pod, { phase: exit.code === 0 ? 'Succeeded' : 'Failed' });
    }
    if (exit !== undefined && performance.now() - exit.atMs > RESTART_DELAY_MS) {
      // A restarted container sees the current contents of its ConfigMaps and Secrets.
      for (const volume of pod.spec.volumes) await this.materialize(pod, volume);
      launch(running);
    }
    const path = pod.spec.containers[0].readinessProbe?.httpGet.path;
    const isReady = path === undefined || (await this.probe(running, path)).startsWith('200');
    if (isReady === running.isReady) return;
    const lastTransitionTime = new Date().toISOString();
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime }];
    await this.setStatus(pod, { phase: 'Running', conditions });
    running.isReady = isReady;
  }

  private async setStatus({ metadata: { name, uid } }: Pod, status: object): Promise<void> {
    await this.api('PATCH', `pods/${name}/status`, { metadata: { uid }, status });
  }

  private async schedule(pod: Pod): Promise<void> {
    const { name, uid } = pod.metadata;
    const claim = pod.spec.volumes.find((one) => one.persistentVolumeClaim)?.persistentVolumeClaim;
    const found = claim && (await this.claim(claim.claimName).catch(() => undefined));
    if (claim !== undefined && (found === undefined || found.deletionTimestamp !== undefined)) {
      // The pod's volume claim is missing or is being deleted. Mark the pod as unschedulable, as
      // the real scheduler does. This status update prompts the StatefulSet controller to create
      // the claim.
      const message = `no claim at ${Date.now()}`;
      return this.setStatus(pod, {
        conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
      });
    }
    const zone = ZONES[Number(/-(\d+)$/.exec(name)?.[1] ?? 0) % ZONES.length];
    const target = { kind: 'Node', name: `node-${zone}` };
    await this.api('POST', `pods/${name}/binding`, { metadata: { name, uid }, target });
  }

  private async claim(name: string): Promise<Metadata> {
    return (await this.api<Pod>('GET', `persistentvolumeclaims/${name}`)).metadata;
  }

  private async create(pod: Pod): Promise<RunningPod> {
    const { name, uid } = pod.metadata;
    const { subdomain, securityContext, containers, volumes } = pod.spec;
    const [{ image, command, envFrom = [], volumeMounts }] = containers;
    const ip = `${SUBNET}.${(this.lastAddress += 1)}`;
    const args = ['run', '--rm', '--name', uid, '--network', 'pods', '--ip', ip, '--pull', 'never'];
    args.push('--cgroup-parent', this.sandbox.cgroup, '--no-healthcheck', '--image-volume=ignore');
    args.push('--no-hosts', '--volume', `${HOSTS_FILE}:/etc/hosts:ro`, '--dns', '127.0.0.1');
    // These options apply the "restricted" Pod Security Standard. The API server has already
    // checked that the pod's spec meets that standard.
    args.push('--user', `${securityContext.runAsUser}:${securityContext.runAsGroup}`);
    args.push('--read-only', '--read-only-tmpfs=false', '--cap-drop', 'all');
    args.push('--security-opt', 'no-new-privileges');
    let volume: string | undefined;
    for (const { name: mounted, mountPath, readOnly } of volumeMounts) {
      const source = volumes.find((one) => one.name === mounted)!;
      const directory = await this.materialize(pod, source);
      if (source.persistentVolumeClaim) volume = directory;
      args.push('--volume', `${directory}:${mountPath}${readOnly ? ':ro' : ''}`);
    }
    for (const { secretRef } of envFrom) {
      for (const variable of await this.secret(secretRef.name))
        args.push('--env', variable.join('='));
    }
    for (const variable of environmentOf(pod)) args.push('--env', variable.join('='));
    args.push('--entrypoint', JSON.stringify(command), image);
    const host = subdomain && `${name}.${subdomain}.${NAMESPACE}.svc.cluster.local`;
    const logFile = join(this.sandbox.work, `${name}.log`);
    const running = { name, uid, ip, host, volume, logFile, args };
    this.pods.set(name, { ...running, exit: undefined, isReady: undefined });
    launch(this.pods.get(name)!);
    this.publishNames();
    return this.pods.get(name)!;
  }

  private async materialize({ metadata, spec }: Pod, volume: Volume): Promise<string> {
    const { projected, secret, persistentVolumeClaim: claim } = volume;
    const { fsGroup } = spec.securityContext;
    const id = claim ? (await this.claim(claim.claimName)).uid : `${metadata.uid}-${volume.name}`;
    const directory = join(this.sandbox.work, 'volumes', id);
    mkdirSync(directory, { recursive: true });
    chownSync(directory, 0, fsGroup);
    chmodSync(directory, 0o2775);
    if (claim) return directory;
    const files = secret ? await this.secret(secret.secretName) : [];
    for (const source of projected?.sources ?? [volume])
      files.push(...(await this.filesOf(metadata, source)));
    for (const [path, content] of files) {
      writeFileSync(join(directory, path), content, { mode: secret?.defaultMode ?? 0o644 });
    }
    return directory;
  }

  private async secret(name: string): Promise<[string, string][]> {
    const { data } = await this.api<{ data: Texts }>('GET', `secrets/${name}`);
    return Object.entries(data).map(([key, value]) => [key, atob(value)]);
  }

  private async filesOf(
    metadata: Metadata,
    { configMap, downwardAPI }: FileSource,
  ): Promise<[string, string][]> {
    if (configMap === undefined) {
      return (downwardAPI?.items ?? []).map(({ path, fieldRef }) => [
        path,
        fieldOf(metadata, fieldRef.fieldPath),
      ]);
    }
    const { data } = await this.api<{ data: Texts }>('GET', `configmaps/${configMap.name}`);
    return configMap.items?.map(({ key, path }) => [path, data[key]!]) ?? Object.entries(data);
  }

  private async terminate({ metadata: { name, uid }, spec }: Pod): Promise<void> {
    if (this.pods.get(name)?.uid === uid) {
      this.pods.get(name)!.isReady = false;
      const grace = `${spec.terminationGracePeriodSeconds}`;
      await run('podman', 'rm', '--force', '--ignore', '--time', grace, uid);
      this.pods.delete(name);
      this.publishNames();
    }
    await this.api('DELETE', `pods/${name}`, { gracePeriodSeconds: 0, preconditions: { uid } });
  }

  private publishNames(): void {
    // The headless Service resolves to each of its pods.
    const lines = [...this.pods.values()].map(({ name, ip, host }) =>
      host ? `${ip} ${host} ${host.slice(name.length + 1)}\n` : '',
    );
    writeFileSync(HOSTS_FILE, LOCALHOST_LINE + lines.join(''));
  }
}

function launch(pod: RunningPod): void {
  const log = openSync(pod.logFile, 'a');
  pod.exit = undefined;
  spawn('podman', pod.args, { stdio: ['ignore', log, log] }).once('exit', (code) => {
    pod.exit = { code, atMs: performance.now() };
  });
}

function fieldOf({ name, labels, annotations }: Metadata, path: string): string {
  if (path === 'metadata.name') return name;
  if (path === 'status.hostIP') return NODE_IP;
  const [, kind, key] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path)!;
  return (kind === 'labels' ? labels : annotations)?.[key!] ?? '';
}

/** The only resource that the tested pods read is their memory request, in MiB. */
function mibOf(quantity: string): number {
  return parseInt(quantity, 10) * (quantity.endsWith('Gi') ? 1024 : 1);
}

function environmentOf({ metadata, spec }: Pod): Map<string, string> {
  const variables = new Map<string, string>();
  const { env, resources } = spec.containers[0];
  for (const { name, value = '', valueFrom } of env) {
    const expanded = value.replaceAll(
      /\$\((\w+)\)/g,
      (all, key: string) => variables.get(key) ?? all,
    );
    if (valueFrom === undefined) variables.set(name, expanded);
    else if (valueFrom.fieldRef)
      variables.set(name, fieldOf(metadata, valueFrom.fieldRef.fieldPath));
    else variables.set(name, String(mibOf(resources.requests.memory)));
  }
  return variables;
}
