/** Checks what the chart renders for its optional values. It needs Helm, but no cluster. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { parseAllDocuments } from 'yaml';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: object };
  readonly spec: {
    readonly template: {
      readonly metadata: { readonly labels: object; readonly annotations: Record<string, string> };
      readonly spec: Pod;
    };
  };
}

interface Pod {
  readonly containers: readonly [Container];
  readonly serviceAccountName?: string;
  readonly volumes: readonly object[];
}

interface Container {
  readonly command: readonly string[];
  readonly env: readonly { readonly name: string }[];
  readonly envFrom?: readonly object[];
  readonly volumeMounts: readonly object[];
}

function render(values: object) {
  const text = execFileSync('helm', ['template', 'flotilla', 'config/helm', '--values', '-'], {
    input: JSON.stringify({ auth: { none: true }, ...values }),
    encoding: 'utf8',
    stdio: 'pipe',
  });
  const manifests = parseAllDocuments(text).map((one) => one.toJS() as Manifest);
  const { spec: pod, metadata } = manifests.find(({ kind }) => kind === 'StatefulSet')!.spec
    .template;
  const account = manifests.find(({ kind }) => kind === 'ServiceAccount')?.metadata;
  const kinds = manifests.map(({ kind }) => kind);
  return { account, kinds, pod, ...metadata, broker: pod.containers[0] };
}

export function checkTemplates(): void {
  const variable = { name: 'NODE_EXTRA_CA_CERTS', value: '/etc/s3/ca.crt' };
  const volume = { name: 's3', secret: { secretName: 's3-ca' } };
  const mount = { name: 's3', mountPath: '/etc/s3' };
  const values = {
    tls: { secret: 'tls' },
    auth: { usersSecret: 'users' },
    backup: { secret: 'keys' },
    extraEnv: [variable],
    extraVolumes: [volume],
    extraVolumeMounts: [mount],
  };
  const [running, idle] = [render(values), render({ ...values, maintenance: true })];
  for (const { pod, broker } of [running, idle]) {
    assert.deepEqual(broker.envFrom, [{ secretRef: { name: 'keys' } }]);
    assert.deepEqual(broker.env.at(-1), variable);
    assert.deepEqual(broker.volumeMounts.at(-1), mount);
    assert.deepEqual(pod.volumes.at(-1), volume);
  }
  const probesOf = (broker: Container) =>
    Object.keys(broker).filter((key) => key.endsWith('Probe'));
  assert.equal(probesOf(running.broker).length, 3);
  assert.deepEqual(probesOf(idle.broker), []);
  assert.doesNotMatch(idle.broker.command.join(' '), /start\.sh/);
  assert.deepEqual([running.kinds.includes('Job'), idle.kinds.includes('Job')], [true, false]);
  // A release of an older chart that is upgraded with --reuse-values lacks the value.
  assert.equal(render({ backup: null }).broker.envFrom, undefined);
  assert.throws(() => render({ extraVolumes: [{ name: 'data' }] }), /extraVolumes/);
  // A parent chart sets `enabled`. A user's label cannot replace one that a selector needs.
  const podLabels = { team: 'shop', 'app.kubernetes.io/component': 'other' };
  const { labels } = render({ podLabels: null });
  assert.deepEqual(render({ enabled: true, podLabels }).labels, { ...labels, team: 'shop' });
  checkServiceAccount();
  checkMemory();
}

/** Runs the start script up to the broker's command, with the variables that Kubernetes would set. */
function checkMemory(): void {
  const memoryOf = (values: object, mib: number, extraEnv = {}): string => {
    const { broker, annotations } = render(values);
    const env: NodeJS.ProcessEnv = { PATH: process.env.PATH, ...extraEnv };
    for (const { name } of broker.env) if (name.endsWith('_MIB')) env[name] = String(mib);
    const script = annotations['flotilla/start.sh']!.replace(
      'cat /etc/flotilla/seeds',
      'true',
    ).replace(/^exec .*/m, 'printf %s "${FLOTILLA_CONFIG_MEMORY_BYTES:-}"');
    return execFileSync('sh', ['-c', script], { env, encoding: 'utf8' });
  };
  assert.equal(memoryOf({}, 1024), String(2 ** 30));
  assert.equal(memoryOf({}, 128), String(2 ** 29));
  assert.equal(memoryOf({}, 1024, { FLOTILLA_CONFIG_MEMORY_BYTES: '5' }), '5');
  assert.equal(memoryOf({ config: { 'memory.bytes': 2 ** 31 } }, 1024), '');
  assert.equal(memoryOf({ resources: { limits: { memory: '2Gi' } } }, 2048), '');
  assert.equal(memoryOf({ resources: null }, 0), '');
}

function checkServiceAccount(): void {
  const annotations = { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::123456789012:role/flotilla' };
  const accountOf = (serviceAccount: object | null) => {
    const { pod, account } = render({ serviceAccount });
    return [pod.serviceAccountName, account?.name, account?.annotations];
  };
  assert.deepEqual(accountOf({ create: true, annotations }), ['flotilla', 'flotilla', annotations]);
  assert.deepEqual(accountOf({ name: 'existing' }), ['existing', undefined, undefined]);
  assert.deepEqual(accountOf(null), [undefined, undefined, undefined]);
  assert.throws(() => accountOf({ annotations }), /requires serviceAccount.create/);
}
