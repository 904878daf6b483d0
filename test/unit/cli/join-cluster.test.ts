// Goal: `broker join` accepts an already formatted data directory, unless that directory belongs to
// a different cluster. Method: the test runs single-broker clusters in this process, on loopback.
import { removeSync } from 'fs-extra/esm';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { joinCluster } from '../../../src/cli/broker/join-cluster.ts';
import { parseVoters } from '../../../src/cli/option-value-parsers.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { startBroker } from '../../../src/server/start-broker.ts';
import { freePorts } from '../../support/free-ports.ts';

const CLUSTER_ID = 'JlhB-wI36hBsy41J5lngLA';
const OTHER_ID = 'Nk018hRAQFytWskYqtQduw';

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-join-'));
});
afterAll(() => removeSync(directory));

async function startCluster(clusterId: string) {
  const [httpPort, peerPort] = await freePorts(2);
  const settings = {
    'data.dir': join(directory, clusterId),
    'http.port': httpPort,
    'peer.port': peerPort,
    'disk.reserve.bytes': 1_048_576,
    'log.level': 'error',
  };
  const config = resolveBrokerConfig([{ origin: 'test', settings }]);
  const voters = parseVoters(`1@127.0.0.1:${peerPort}`);
  await formatBroker(config.dataDir, { clusterId, nodeId: 1, voters });
  const broker = await startBroker(config, (reason) => expect.fail(reason));
  return { config, broker, options: { urls: [`ws://127.0.0.1:${httpPort}`], nodeId: undefined } };
}

it('joining a cluster rejects a data directory of another cluster, and accepts one that has already joined', async () => {
  const other = await startCluster(OTHER_ID);
  await other.broker.stop();
  const { config, broker, options } = await startCluster(CLUSTER_ID);
  try {
    await expect(joinCluster(other.config, options)).rejects.toThrow(
      `belongs to cluster ${OTHER_ID}, not to ${CLUSTER_ID}.`,
    );
    await expect(joinCluster(config, options)).resolves.toBeUndefined();
  } finally {
    await broker.stop();
  }
  await expect(joinCluster(config, options)).resolves.toBeUndefined();
});
