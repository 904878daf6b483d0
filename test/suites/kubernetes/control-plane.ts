/**
 * Starts a real Kubernetes control plane: etcd, the API server and the controller manager. These
 * processes run in the test suite's PID namespace, so they are killed when the suite exits.
 */
import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventually } from './programs.ts';

export const NAMESPACE = 'streams';

const SERVER = 'https://127.0.0.1:6443';
const CONTROLLERS = 'statefulset,job,serviceaccount,garbagecollector,disruption,pvc-protection';

/**
 * Sends a request to the Kubernetes API server. A path without a leading slash is relative to the
 * suite's Kubernetes namespace (`NAMESPACE`).
 */
export type Api = <T>(method: string, path: string, body?: object) => Promise<T>;

export async function startControlPlane(work: string): Promise<Api> {
  const path = (name: string): string => join(work, name);
  const start = (program: string, flags: Readonly<Record<string, string>>): void => {
    const log = openSync(path(`${program}.log`), 'w');
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    spawn(program, args, { stdio: ['ignore', log, log] }).unref();
  };
  const token = randomUUID();
  const caFile = path('certs/apiserver.crt');
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  writeFileSync(path('sa.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(path('tokens.csv'), `${token},admin,1,system:masters\n`);
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster: { server: SERVER, 'certificate-authority': caFile } }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: NAMESPACE } }],
    'current-context': 'test',
  };
  writeFileSync(path('kubeconfig'), JSON.stringify(kubeconfig), { mode: 0o600 });
  process.env['KUBECONFIG'] = path('kubeconfig');

  start('etcd', { 'data-dir': '/run/etcd' });
  start('kube-apiserver', {
    'etcd-servers': 'http://127.0.0.1:2379',
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'cert-dir': path('certs'),
    'token-auth-file': path('tokens.csv'),
    'authorization-mode': 'RBAC',
    'service-account-key-file': path('sa.key'),
    'service-account-signing-key-file': path('sa.key'),
    'service-account-issuer': 'https://localhost',
    'service-cluster-ip-range': '10.96.0.0/24',
    // This is the default from version 1.35 on.
    'feature-gates': 'PodTopologyLabelsAdmission=true',
  });
  const api: Api = <T>(method: string, resource: string, body?: object) =>
    new Promise<T>((resolve, reject) => {
      const prefix = resource.startsWith('/') ? '' : `/api/v1/namespaces/${NAMESPACE}/`;
      const headers = {
        Authorization: `Bearer ${token}`,
        'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
        'Content-Length': Buffer.byteLength(JSON.stringify(body) ?? ''),
      };
      const options = { method, headers, ca: readFileSync(caFile) };
      request(SERVER + prefix + resource, options, (response) => {
        const parse = (answer: string): T => {
          if (response.statusCode! >= 300) throw new Error(`${method} ${resource}: ${answer}`);
          return JSON.parse(answer) as T;
        };
        text(response).then(parse).then(resolve, reject);
      })
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await eventually(() =>
    api('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE, labels } }),
  );
  start('kube-controller-manager', {
    kubeconfig: path('kubeconfig'),
    'leader-elect': 'false',
    'secure-port': '0',
    controllers: CONTROLLERS,
  });
  await eventually(() => api('GET', 'serviceaccounts/default'));
  return api;
}
