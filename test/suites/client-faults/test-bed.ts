/** Three brokers with SCRAM listeners. Each has its own network namespace and its own small disk. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { SlowDisk } from '../../../bench/systems/slow-disk.ts';
import { changeUsers, createAcls } from '../../../src/broker/admin-operation-registry.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { BrokerNetwork } from '../../support/broker-network.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { acl } from '../../unit/broker/access-control/acl/acls.ts';

export const NODE_IDS = [1, 2, 3];
export const PASSWORD = 'secret';
/** The topics, groups and transactional ids of the clients begin with this. */
export const PREFIX = 'app.';
export const DISK_BYTES = 256 << 20;
/** Nothing else listens in a broker's namespace, and its other ports are higher. */
const LOGIN_PORT = 880;

const PERMISSIONS = {
  produce: ['write topic'],
  consume: ['read topic', 'read group'],
  transact: ['write topic', 'write transactional-id', 'read topic', 'read group'],
  create: ['write topic', 'create topic'],
};
export type User = keyof typeof PERMISSIONS;

export interface TestBed extends AsyncDisposable {
  readonly cluster: ClusterProcesses;
  readonly network: BrokerNetwork;
  /** Delays the syncs of all brokers, as shared storage does. */
  readonly storage: SlowDisk;
  /** The WebSocket listeners that require a login. */
  readonly loginUrls: readonly string[];
  readonly mountOf: (nodeId: number) => string;
}

/** `command` is the main.js of another build. */
export async function startTestBed(
  directory: string,
  command: string | undefined,
): Promise<TestBed> {
  const network = new BrokerNetwork(directory, NODE_IDS);
  const storage = new SlowDisk(directory, 'storage');
  const mountOf = (id: number): string => join(directory, `disk-${id}`);
  for (const path of NODE_IDS.map(mountOf)) {
    mkdirSync(path, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES}`, 'tmpfs', path]);
  }
  const cluster = await ClusterProcesses.start({
    ...(command !== undefined && { commandOf: () => command }),
    settings: {
      'allow.unauthenticated': true,
      'auto.create.topics.enable': true,
      'num.partitions': 3,
    },
    settingsOf: ({ host, httpPort, kafkaPort }) => ({
      'kafka.host': null,
      'kafka.port': null,
      'http.host': null,
      'http.port': null,
      'anonymous.access': 'all',
      listeners: `SASL_PLAINTEXT://${host}:${kafkaPort}`,
      'http.listeners': `ADMIN://${host}:${httpPort},SASL_PLAINTEXT://${host}:${LOGIN_PORT}`,
    }),
    environmentOf: (id) => ({
      host: network.hostOf(id),
      dataRoot: mountOf(id),
      wrapper: [...network.wrapperOf(id), ...storage.wrapper],
    }),
  });
  await cluster.until('the users are added', () => addUsers(cluster));
  const loginUrls = NODE_IDS.map((id) => `ws://${network.hostOf(id)}:${LOGIN_PORT}`);
  const stop = () => cluster.stop();
  return { cluster, network, storage, loginUrls, mountOf, [Symbol.asyncDispose]: stop };
}

async function addUsers(cluster: ClusterProcesses): Promise<true> {
  const mechanism = 'SCRAM-SHA-256';
  const credential = await credentialOf(mechanism, PASSWORD);
  const set = Object.keys(PERMISSIONS).map((user) => ({ user, mechanism, credential }) as const);
  await cluster.ask((client) => client.ask(changeUsers, { set, removed: [] }));
  const acls = Object.entries(PERMISSIONS).flatMap(([user, permissions]) =>
    permissions.map((permission) => acl(`allow User:${user} ${permission} ${PREFIX}*`)),
  );
  await cluster.ask((client) => client.ask(createAcls, acls));
  return true;
}
