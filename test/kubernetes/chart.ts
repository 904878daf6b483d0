/**
 * Tests the Helm chart with TLS and authentication. It installs a release, and then restarts,
 * scales and repairs it under load. After each step, every acknowledged record must be readable,
 * and all volumes must belong to the same cluster.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { TestAuthority } from '../support/certificates.ts';
import { NAMESPACE, startControlPlane, type Api } from './control-plane.ts';
import { Load } from './load.ts';
import { PodRunner, type RunningPod } from './pod-runner.ts';
import { eventually, run, step } from './programs.ts';
import type { Sandbox } from './sandbox.ts';
import { checkTemplates } from './templates.ts';

const DOMAIN = `flotilla-brokers.${NAMESPACE}.svc.cluster.local`;
const USERS = { shop: 'shop-password', prometheus: 'prometheus-password' };
const VALUES = [
  'image.repository=localhost/flotilla,tls.secret=tls',
  'auth.usersSecret=users,auth.superUsers={shop},monitoring.podMonitor=true',
  'external.enabled=true,external.type=NodePort',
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

export async function testChart(sandbox: Sandbox): Promise<void> {
  using authority = new TestAuthority();
  const ca = authority.ca.certificate;
  const api = await startControlPlane(sandbox.work);
  const { certificate, key } = authority.issue('broker', { hosts: [`*.${DOMAIN}`] });
  const tls = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': ca };
  await api('POST', 'secrets', { metadata: { name: 'tls' }, stringData: tls });
  await api('POST', 'secrets', { metadata: { name: 'users' }, stringData: USERS });
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  await api('POST', definitions, POD_MONITOR_DEFINITION);
  const runner = new PodRunner(api, sandbox, ca);
  await runner.start();
  const release = new Release(api, runner, ca);
  try {
    await step('the chart validates its values', checkValues);
    await release.check('install', () => release.install());
    await release.check('rolling restart with new IP addresses', () => release.roll());
    await release.check('scale up to five brokers', () => release.grow());
    await release.check('lose one volume', () => release.heal(0));
    await release.check('lose two volumes of five', () => release.healTwo());
    await release.check('scale down to three brokers', () => release.shrink());
    await step('lose two volumes of three', () => release.loseMajority());
  } finally {
    runner.stop();
    await release.load?.stop();
  }
}

async function checkValues(): Promise<void> {
  checkTemplates();
  const install = (values: string) =>
    run('helm', 'install', 'trial', 'config/helm', '--dry-run=server', '--set', values);
  await install('replicas=1');
  await install(
    'external.enabled=true,external.domain=example.org,external.allowUnauthenticated=true',
  );
  await assert.rejects(install('replica=3'), /replica/);
  await assert.rejects(install('config.seeds=a:1'), /schema/);
  await assert.rejects(install('auth.usersSecret=users'), /requires tls.secret/);
  await assert.rejects(install('external.enabled=true'), /without authentication/);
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
    await run('helm', 'install', 'flotilla', 'config/helm', '--timeout', '10m', '--set', VALUES);
    await this.untilReady();
    await this.flotilla('topic', 'create', 'orders', '--partitions', '6');
    assert.match(await this.flotilla('cluster', 'describe'), /zone-a.*zone-b.*zone-c/s);
    assert.match(readFileSync(this.pod(2).logFile, 'utf8'), /kafka EXTERNAL:\/\/10.244.0.1:30094/);
    assert.match(await this.runner.probe(this.pod(0), '/metrics'), /^401/);
    const login = `prometheus:${USERS.prometheus}`;
    assert.match(await this.runner.probe(this.pod(0), '/metrics', login), /^200 .*flotilla_/s);
    this.load = new Load('orders', {
      brokers: [0, 1, 2].map((ordinal) => `flotilla-${ordinal}.${DOMAIN}:9092`),
      ssl: { ca: this.ca },
      sasl: { mechanism: 'scram-sha-512', username: 'shop', password: USERS.shop },
    });
  }

  async roll(): Promise<void> {
    const old = this.brokers().map(({ ip }) => ip);
    let readyMin = this.replicas;
    const watch = setInterval(() => {
      const ready = [...this.runner.pods.values()].filter(({ isReady }) => isReady);
      readyMin = Math.min(readyMin, ready.length);
    }, 100).unref();
    await this.upgrade('config.num\\.partitions=2');
    await eventually(() => assert(this.brokers().every(({ ip }) => !old.includes(ip))));
    await this.untilReady();
    clearInterval(watch);
    assert.equal(readyMin, 2, 'the brokers did not restart one at a time');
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
        assert.match(readFileSync(pod.logFile, 'utf8'), /delete this pod's claim/),
      );
    }
    await this.upgrade('replicas=3,shrinkTo=3');
    this.replicas = 3;
    await eventually(() => assert(!this.runner.pods.has('flotilla-3')));
    await assert.rejects(this.upgrade('replicas=5', '--dry-run=server'), /--set shrinkTo=0/);
    await this.upgrade('replicas=5,shrinkTo=0', '--dry-run=server');
  }

  async loseMajority(): Promise<string> {
    await this.loseVolumes([0, 1]);
    const [wiped, survivor] = [[this.pod(0), this.pod(1)], this.pod(2)];
    for (const pod of wiped) {
      await eventually(() => assert.match(readFileSync(pod.logFile, 'utf8'), /from a backup/));
    }
    const before = this.load!.acknowledged.length;
    await sleep(20_000);
    for (const pod of wiped) {
      assert.deepEqual([this.identityOf(pod), pod.isReady], [undefined, false]);
      assert.equal(await this.runner.probe(pod, '/livez'), '200 ok\n');
    }
    assert.equal(this.load!.acknowledged.length, before, 'a minority acknowledged a write');
    assert.equal(survivor.isReady, true);
    await run('helm', 'uninstall', 'flotilla');
    await this.api('GET', 'persistentvolumeclaims/data-flotilla-2');
    return 'the wiped brokers stay empty, nothing is acknowledged, and the third stays ready';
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
