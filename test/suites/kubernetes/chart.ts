/**
 * Tests the Helm chart with TLS and authentication. It installs a release, and then restarts,
 * scales, repairs and restores it under load. After each step, every acknowledged record must be
 * readable, and all volumes must belong to the same cluster.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { TestAuthority } from '../../support/certificates.ts';
import { SECRET_KEY, startMinio } from '../../support/s3-servers.ts';
import { checkStranger } from '../../support/strangers.ts';
import { NAMESPACE, startControlPlane, type Api } from './control-plane.ts';
import { Load } from './load.ts';
import { NODE_IP, PodRunner, type RunningPod } from './pod-runner.ts';
import { eventually, run, step } from './programs.ts';
import type { Sandbox } from './sandbox.ts';
import { checkTemplates } from './templates.ts';

const DOMAIN = `flotilla-brokers.${NAMESPACE}.svc.cluster.local`;
const USERS = { shop: 'shop-password', prometheus: 'prometheus-password' };
const BACKUP_URL = 's3://flotilla/backup';
const S3_PORT = 9000;
const VALUES = [
  'image.repository=localhost/flotilla,tls.secret=tls',
  'auth.usersSecret=users,auth.superUsers={shop},monitoring.podMonitor=true',
  'external.enabled=true,external.type=NodePort',
  'serviceAccount.create=true,backup.secret=backup',
  `config.remote\\.storage\\.url=${BACKUP_URL}`,
  `config.remote\\.storage\\.endpoint=http://${NODE_IP}:${S3_PORT}`,
  'config.remote\\.upload\\.interval\\.ms=10000',
].join();

/**
 * A minimal CustomResourceDefinition, so that the API server accepts the chart's PodMonitor. No
 * real schema is needed, because this test does not run the Prometheus Operator.
 */
const POD_MONITOR_DEFINITION = {
  metadata: { name: 'podmonitors.monitoring.coreos.com' },
  spec: {
    group: 'monitoring.coreos.com',
    scope: 'Namespaced',
    names: { kind: 'PodMonitor', plural: 'podmonitors' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ],
  },
};

/** Each of these starts and ends with three healthy brokers, so any of them can run alone. */
const STEPS: Readonly<Record<string, (release: Release) => Promise<void>>> = {
  roll: (release) => release.check('rolling restart with new IP addresses', () => release.roll()),
  'bad-upgrade': (release) =>
    release.check('upgrade with an invalid setting', () => release.upgradeWithTypo()),
  scale: async (release) => {
    await release.check('scale up to five brokers', () => release.grow());
    await release.check('lose one volume', () => release.heal(0));
    await release.check('lose two volumes of five', () => release.healTwo());
    await release.check('scale down to three brokers', () => release.shrink());
  },
  recover: (release) => release.check('lose two volumes of three', () => release.loseMajority()),
  maintenance: (release) => release.check('export in maintenance mode', () => release.maintain()),
  restore: (release) => release.check('lose all volumes and restore', () => release.restore()),
};
export const STEP_NAMES = Object.keys(STEPS);

export async function testChart(sandbox: Sandbox, steps: readonly string[]): Promise<void> {
  using authority = new TestAuthority();
  const ca = authority.ca.certificate;
  const api = await startControlPlane(sandbox.work);
  const { certificate, key } = authority.issue('broker', { hosts: [`*.${DOMAIN}`] });
  const tls = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': ca };
  await api('POST', 'secrets', { metadata: { name: 'tls' }, stringData: tls });
  await api('POST', 'secrets', { metadata: { name: 'users' }, stringData: USERS });
  await using minio = (await startMinio(sandbox.work))!;
  exposeToPods(new URL(minio.endpoint));
  const keys = { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: SECRET_KEY };
  await api('POST', 'secrets', { metadata: { name: 'backup' }, stringData: keys });
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  await api('POST', definitions, POD_MONITOR_DEFINITION);
  const runner = new PodRunner(api, sandbox, ca);
  await runner.start();
  const release = new Release(api, runner, ca);
  try {
    await step('the chart validates its values', checkValues);
    await release.check('install', () => release.install());
    for (const name of steps) await STEPS[name]!(release);
  } finally {
    runner.stop();
    await release.load?.stop();
  }
}

/** MinIO listens on loopback, which the pods do not share with the suite. */
function exposeToPods({ hostname, port }: URL): void {
  createServer((pod) => pipeline(pod, connect(Number(port), hostname), pod, () => undefined))
    .listen(S3_PORT)
    .unref();
}

async function checkValues(): Promise<void> {
  checkTemplates();
  const install = (values: string) =>
    run(
      'helm',
      'install',
      'trial',
      'config/helm',
      '--dry-run=server',
      '--set',
      `auth.none=true,${values}`,
    );
  await install('replicas=1');
  await install(
    'external.enabled=true,external.domain=example.org,external.allowUnauthenticated=true',
  );
  await assert.rejects(install('auth.none=false'), /auth.usersSecret, or auth.none/);
  await assert.rejects(install('replica=3'), /replica/);
  await assert.rejects(install('config.seeds=a:1'), /schema/);
  await assert.rejects(install('auth.usersSecret=users'), /requires tls.secret/);
  await assert.rejects(install('external.enabled=true'), /without authentication/);
}

/** Returns the page's `kubectl exec` line for this command, without a terminal or redirection. */
function commandInManual(name: string): string {
  const page = readFileSync('docs/operate/kubernetes.md', 'utf8').replaceAll('exec -it', 'exec');
  const [line] = new RegExp(`^kubectl exec \\S+ -- flotilla ${name}[^>\n]*`, 'm').exec(page) ?? [];
  assert(line !== undefined, `the manual does not show how to run ${name}`);
  return line.trim();
}

class Release {
  load: Load | undefined;
  private readonly api: Api;
  private readonly runner: PodRunner;
  private readonly ca: string;
  private readonly clusterIds = new Set<string>();
  private replicas = 3;

  constructor(api: Api, runner: PodRunner, ca: string) {
    this.api = api;
    this.runner = runner;
    this.ca = ca;
  }

  check(name: string, work: () => Promise<void>): Promise<void> {
    return step(name, async () => {
      await work();
      await this.untilReady();
      const { acknowledged } = this.load!;
      const before = acknowledged.length;
      await eventually(() => assert(acknowledged.length > before, 'no write is acknowledged'));
      const expected = [...acknowledged];
      const read = new Set((await this.flotilla('consume', 'orders', '-e')).split('\n'));
      const lost = expected.filter((value) => !read.has(value));
      assert.deepEqual(lost, [], 'acknowledged records were lost');
      await eventually(() => this.flotilla('cluster', 'health'));
      const ids = this.brokers().map((pod) => this.identityOf(pod));
      assert.equal(this.clusterIds.size, 1, 'there is a second cluster');
      return `brokers ${ids.join(' ')} hold all ${expected.length} acknowledged records`;
    });
  }

  async install(): Promise<void> {
    await this.installChart();
    await this.flotilla('topic', 'create', 'orders', '--partitions', '6');
    assert.match(await this.flotilla('cluster', 'describe'), /zone-a.*zone-b.*zone-c/s);
    assert.match(readFileSync(this.pod(2).logFile, 'utf8'), /kafka EXTERNAL:\/\/10.244.0.1:30094/);
    assert.match(await this.runner.probe(this.pod(0), '/metrics'), /^401/);
    const login = `prometheus:${USERS.prometheus}`;
    assert.match(await this.runner.probe(this.pod(0), '/metrics', login), /^200 .*flotilla_/s);
    for (const { host } of this.brokers()) {
      await checkStranger({
        command: 'dist/command/main.js',
        host: host!,
        ca: this.ca,
        urls: [8080, 8081].map((port) => `https://${host}:${port}`),
        kafkaPorts: [9092, 9094],
        certificatePorts: [8082, 9090],
      });
    }
    this.startLoad();
  }

  private async installChart(): Promise<void> {
    const extraEnv = JSON.stringify([{ name: 'AWS_EC2_METADATA_DISABLED', value: 'true' }]);
    const flags = ['--timeout', '10m', '--set', VALUES, '--set-json', `extraEnv=${extraEnv}`];
    await run('helm', 'install', 'flotilla', 'config/helm', ...flags);
    await this.untilReady();
  }

  private startLoad(): void {
    this.load = new Load(
      'orders',
      {
        brokers: [0, 1, 2].map((ordinal) => `flotilla-${ordinal}.${DOMAIN}:9092`),
        ssl: { ca: this.ca },
        sasl: { mechanism: 'scram-sha-512', username: 'shop', password: USERS.shop },
      },
      this.load?.acknowledged,
    );
  }

  async roll(): Promise<void> {
    const old = this.brokers().map(({ ip }) => ip);
    let readyMin = this.replicas;
    const watch = setInterval(() => {
      const ready = [...this.runner.pods.values()].filter(
        ({ host, isReady }) => host !== undefined && isReady,
      );
      readyMin = Math.min(readyMin, ready.length);
    }, 100).unref();
    await this.upgrade('config.num\\.partitions=2');
    await eventually(() => assert(this.brokers().every(({ ip }) => !old.includes(ip))));
    await this.untilReady();
    clearInterval(watch);
    assert.equal(readyMin, 2, 'the brokers did not restart one at a time');
  }

  async upgradeWithTypo(): Promise<void> {
    const typo = 'config.num\\.partitons=2';
    const old = this.brokers();
    const history = JSON.parse(await run('helm', 'history', 'flotilla', '-o', 'json')) as {
      revision: number;
    }[];
    await this.expectRejected(typo, /num\.partitons/);
    assert(old.every((pod, ordinal) => pod === this.pod(ordinal) && pod.isReady));

    // Without the hook, the rollout stops at the last pod. The others must still be able to start.
    await this.upgrade(typo, '--no-hooks');
    await eventually(() =>
      assert.match(readFileSync(this.pod(2).logFile, 'utf8'), /num\.partitons/),
    );
    await run('podman', 'kill', this.pod(0).uid);
    await eventually(() => assert(!this.pod(0).isReady));
    await eventually(() => assert(this.pod(0).isReady, 'an old pod did not start again'));
    await run('helm', 'rollback', 'flotilla', `${history.at(-1)!.revision}`);
    // Kubernetes may be replacing the pod already.
    await eventually(() => this.api('DELETE', 'pods/flotilla-2'));
    await this.untilReady();

    const { uid } = this.pod(1);
    await run('podman', 'kill', '--signal', 'STOP', uid);
    await eventually(() => assert.rejects(this.flotilla('cluster', 'health')));
    await this.expectRejected('config.num\\.partitions=4', /settings are valid.*skipHealthCheck/s);
    await this.upgrade('skipHealthCheck=true');
    await this.upgrade('skipHealthCheck=false', '--no-hooks');
    await run('podman', 'kill', '--signal', 'CONT', uid);
  }

  private async expectRejected(values: string, reason: RegExp): Promise<void> {
    await assert.rejects(this.upgrade(values), /pre-upgrade hooks failed/);
    const check = [...this.runner.pods.values()].findLast(({ name }) =>
      name.startsWith('flotilla-check-'),
    );
    assert.match(readFileSync(check!.logFile, 'utf8'), reason);
  }

  async grow(): Promise<void> {
    const old = this.brokers();
    await this.upgrade('replicas=5');
    this.replicas = 5;
    await this.untilReady();
    await eventually(async () => {
      const response = await this.runner.probe(this.pod(0), '/v1/partitions', `shop:${USERS.shop}`);
      const { partitions } = JSON.parse(response.slice(4)) as { partitions: { replicas: [] }[] };
      assert.equal(new Set(partitions.flatMap(({ replicas }) => replicas)).size, 5);
    });
    assert(
      old.every((pod, ordinal) => pod === this.pod(ordinal)),
      'scaling up restarted a broker',
    );
  }

  async heal(...ordinals: readonly number[]): Promise<void> {
    const old = ordinals.map((ordinal) => this.identityOf(this.pod(ordinal)));
    await this.loseVolumes(ordinals);
    await this.untilReady();
    for (const id of this.brokers().map((pod) => this.identityOf(pod))) assert(!old.includes(id));
  }

  /**
   * Destroys the volumes of two brokers at once. The replication factor is raised to 5 first,
   * because a partition with three replicas could lose its majority.
   */
  async healTwo(): Promise<void> {
    await this.flotilla('topic', 'set-replication-factor', 'orders', '5', '--watch');
    await this.heal(1, 3);
    await this.flotilla('topic', 'set-replication-factor', 'orders', '3', '--watch');
  }

  async shrink(): Promise<void> {
    await assert.rejects(this.upgrade('replicas=3'), /First run "flotilla broker remove ID"/);
    for (const pod of [this.pod(4), this.pod(3)]) {
      await this.flotilla('broker', 'remove', this.identityOf(pod)!);
      await eventually(() =>
        assert.match(readFileSync(pod.logFile, 'utf8'), /broker discard \d+ --data/),
      );
    }
    await eventually(() => this.flotilla('cluster', 'health'));
    await this.upgrade('replicas=3,shrinkTo=3');
    this.replicas = 3;
    await eventually(() => assert(!this.runner.pods.has('flotilla-3')));
    await assert.rejects(this.upgrade('replicas=5', '--dry-run=server'), /--set shrinkTo=0/);
    await this.upgrade('replicas=5,shrinkTo=0', '--dry-run=server');
  }

  async loseMajority(): Promise<void> {
    // The survivor must have every acknowledged record, or the recovery may rightly lose some.
    await this.load!.stop();
    await this.untilArchived();
    await this.loseVolumes([0, 1]);
    this.startLoad();
    const [wiped, survivor] = [[this.pod(0), this.pod(1)], this.pod(2)];
    for (const pod of wiped) {
      await eventually(() => assert.match(readFileSync(pod.logFile, 'utf8'), /cluster recover/));
    }
    const before = this.load!.acknowledged.length;
    await sleep(20_000);
    for (const pod of wiped) {
      assert.deepEqual([this.identityOf(pod), pod.isReady], [undefined, false]);
      assert.equal(await this.runner.probe(pod, '/livez'), '200 ok\n');
    }
    assert.equal(this.load!.acknowledged.length, before, 'a minority acknowledged a write');
    assert.equal(survivor.isReady, true);
    await this.exec(`${commandInManual('cluster recover')} --yes`);
  }

  async maintain(): Promise<void> {
    const expected = [...this.load!.acknowledged];
    await this.setMaintenance(true);
    const lines = (await this.exec(commandInManual('log export'))).trimEnd().split('\n');
    const exported = new Set(lines.map((line) => (JSON.parse(line) as { value: string }).value));
    assert.deepEqual(
      expected.filter((value) => !exported.has(value)),
      [],
    );
    await this.setMaintenance(false, '--no-hooks');
  }

  private async setMaintenance(isOn: boolean, ...options: readonly string[]): Promise<void> {
    await this.upgrade(`maintenance=${isOn}`, ...options);
    const old = this.brokers();
    await this.api('DELETE', 'pods?labelSelector=app.kubernetes.io/component%3Dbroker');
    await eventually(() => assert(this.brokers().every((pod) => !old.includes(pod))));
    await eventually(() => this.flotilla('--version'));
  }

  async restore(): Promise<void> {
    await this.load!.stop();
    await this.untilArchived();
    const names = this.brokers().map(({ name }) => name);
    await run('helm', 'uninstall', 'flotilla');
    await eventually(() => assert(!names.some((name) => this.runner.pods.has(name))));
    // This fails if Helm has deleted a claim.
    for (const name of names) await this.api('DELETE', `persistentvolumeclaims/data-${name}`);
    const [lostId] = this.clusterIds;
    this.clusterIds.clear();
    await this.installChart();
    assert.doesNotMatch(await this.flotilla('topic', 'list'), /orders/);
    const command = commandInManual('restore').replace('s3://bucket/prefix', BACKUP_URL);
    await this.exec(`${command} --endpoint http://${NODE_IP}:${S3_PORT}`);
    this.identityOf(this.pod(0));
    assert(!this.clusterIds.has(lostId!));
    this.startLoad();
  }

  private untilArchived(): Promise<void> {
    return eventually(async () => {
      for (const pod of this.brokers()) {
        const metrics = await this.runner.probe(pod, '/metrics', `prometheus:${USERS.prometheus}`);
        assert.match(metrics, /^flotilla_archive_lag_seconds 0$/m);
      }
      const source = ['--from', BACKUP_URL, '--endpoint', `http://${NODE_IP}:${S3_PORT}`];
      source.push(`--cluster-id=${[...this.clusterIds][0]}`);
      assert.match(await this.flotilla('archive', 'check', ...source), /orders/);
    });
  }

  /** Runs `kubectl exec POD -- COMMAND`. */
  private exec(line: string): Promise<string> {
    const [, , name, , ...command] = line.split(' ');
    return run('podman', 'exec', this.runner.pods.get(name!)!.uid, ...command);
  }

  /**
   * Simulates disk failures: kills the given brokers, deletes their volumes, and waits until their
   * pods have new volumes.
   */
  private async loseVolumes(ordinals: readonly number[]): Promise<void> {
    const old = ordinals.map((ordinal) => this.pod(ordinal));
    await run('podman', 'kill', ...old.map(({ uid }) => uid));
    for (const { name } of old) {
      await this.api('DELETE', `persistentvolumeclaims/data-${name}`);
      await this.api('DELETE', `pods/${name}`);
    }
    await eventually(() => {
      for (const [at, ordinal] of ordinals.entries()) {
        assert.notEqual(this.pod(ordinal).volume, old[at]!.volume);
      }
    });
  }

  private upgrade(values: string, ...options: readonly string[]): Promise<string> {
    const flags = ['--reuse-values', '--timeout', '10m', '--set', values, ...options];
    return run('helm', 'upgrade', 'flotilla', 'config/helm', ...flags);
  }

  private untilReady(): Promise<void> {
    return eventually(() => {
      for (const { name, isReady } of this.brokers()) assert(isReady, `${name} is not ready`);
    });
  }

  /** The equivalent of `kubectl exec flotilla-0 -- flotilla ...`. */
  private flotilla(...args: readonly string[]): Promise<string> {
    return run('podman', 'exec', this.pod(0).uid, 'flotilla', ...args);
  }

  private pod(ordinal: number): RunningPod {
    const pod = this.runner.pods.get(`flotilla-${ordinal}`);
    assert(pod !== undefined, `flotilla-${ordinal} is not running`);
    return pod;
  }

  private brokers(): RunningPod[] {
    return Array.from({ length: this.replicas }, (_, ordinal) => this.pod(ordinal));
  }

  /** Returns the node id on the pod's volume, and records its cluster id. */
  private identityOf({ volume }: RunningPod): string | undefined {
    const path = join(volume!, 'data/meta.properties');
    if (!existsSync(path)) return undefined;
    const meta = readFileSync(path, 'utf8');
    this.clusterIds.add(/^cluster\.id=(.*)$/m.exec(meta)![1]!);
    return /^node\.id=(.*)$/m.exec(meta)![1];
  }
}
