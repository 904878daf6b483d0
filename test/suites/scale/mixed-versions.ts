/**
 * Runs one broker of the last release alongside two of this one. Each of the three must handle
 * every admin request, both about itself and about the others.
 */
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import * as operations from '../../../src/broker/admin-operation-registry.ts';
import type { Operation } from '../../../src/broker/admin-operations/define-admin-operation.ts';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import type { Acl } from '../../../src/model/acl.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { commandOf, LAST_RELEASE } from './released.ts';

const OLD_BROKER = 2;

const TP = { topic: 'numbers', partition: 0 };
const RULE: Acl = {
  resource: 'topic',
  name: 'numbers',
  pattern: 'literal',
  permission: 'allow',
  principal: 'User:ada',
  host: '*',
  operation: 'read',
};
const KEY = new Uint8Array(32).fill(1);
const ADA = {
  user: 'ada',
  mechanism: 'SCRAM-SHA-256',
  credential: { salt: KEY, iterations: 4096, storedKey: KEY, serverKey: KEY },
};
const UNKNOWN_BROKER = {
  nodeId: nodeId(9),
  directoryId: uuid('AAAAAAAAAAAAAAAAAAAABA'),
  host: '127.0.0.1',
  httpPort: 1,
  peerPort: 2,
  level: METADATA_LEVEL,
};

/**
 * The admin requests that the last release supports, in the order in which they are sent.
 * `registerBroker` must come last, because it registers a broker that does not exist and so cannot
 * respond to later requests.
 */
const REQUESTS: Partial<Readonly<Record<keyof typeof operations, unknown>>> = {
  finalizeUpgrade: { isAutomatic: false },
  createAcls: [RULE],
  listAcls: {},
  explainAccess: RULE,
  changeUsers: { set: [ADA], removed: [], each: true },
  listUsers: {},
  changeQuotas: [{ user: 'ada', clientId: null, limits: { producer_byte_rate: 1e6 } }],
  listQuotas: {},
  movePartitions: {
    reason: 'shown',
    validateOnly: true,
    moves: [{ ...TP, replicas: [1, 2, 3] }],
  },
  listMoves: {},
  setBrokerState: { nodeId: 1, state: 'active' },
  listBrokers: {},
  describePartitionHistory: { ...TP, atMs: undefined },
  describeGroupHistory: { groupId: 'readers', atMs: undefined },
  describeRaftGroup: TP,
  listLags: {},
  logSizes: { topic: TP.topic },
  listLoads: {},
  describeSelf: { metrics: ['flotilla_'] },
  deleteAcls: [RULE],
  registerBroker: { broker: UNKNOWN_BROKER },
};

const ALL = new Map<string, Operation>(Object.entries(operations));

export async function showMixedVersions(tell: (line: string) => void): Promise<string> {
  const release = LAST_RELEASE;
  const [released, current] = [commandOf(release, tell), await builtCommand()];
  const commands = new Map([1, OLD_BROKER, 3].map((id) => [id, released]));
  await using cluster = await ClusterProcesses.start({ commandOf: (id) => commands.get(id)! });
  await cluster.until('all brokers have registered', () =>
    cluster.ask(async (client) => (await client.ask(operations.listBrokers, {})).level > 0),
  );
  for (const id of [1, 3]) {
    commands.set(id, current);
    await cluster.restart(id);
    await cluster.waitHealthy();
  }
  await cluster.createTopic(TP.topic, 3);
  for (const [name, request] of Object.entries(REQUESTS)) {
    const operation = ALL.get(name)!;
    for (const id of cluster.nodeIds) {
      const answer = await cluster.ask((client) => answerOf(client, operation, request), id);
      tell(`broker ${id}, ${operation.name}: ${answer.slice(0, 150)}`);
      if (answer.includes('"problem"')) throw new Error(`${operation.name}: ${answer}`);
    }
  }
  const count = Object.keys(REQUESTS).length;
  return `one broker at ${release.commit} and two at this release: each responds to all ${count} operations`;
}

/**
 * Runs an admin operation and returns the response as text. `finalizeUpgrade` is allowed to fail
 * with UNSUPPORTED_VERSION, because one broker still runs the old release.
 */
async function answerOf(
  client: Pick<BrokerApi, 'ask'>,
  operation: Operation,
  request: unknown,
): Promise<string> {
  try {
    return JSON.stringify(await client.ask(operation, request)) ?? 'done';
  } catch (error) {
    const isRight = error instanceof BrokerError && error.errorName === 'UNSUPPORTED_VERSION';
    if (isRight && operation === operations.finalizeUpgrade) return error.message;
    throw error;
  }
}
