// Goal: a broker configured only through the environment formats its empty directory on the first
// start and reuses it afterwards. Inconsistent settings are rejected with a clear error. Method:
// the built CLI, whose broker stops immediately because its standard input is closed.
import { removeSync } from 'fs-extra/esm';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';

const CLUSTER_ID = 'JlhB-wI36hBsy41J5lngLA';
const OTHER_ID = 'Nk018hRAQFytWskYqtQduw';
const THREE = '1@localhost:9091,2@localhost:9092,3@localhost:9093';

let directory: string;
let ports: Record<string, string>;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-format-once-'));
  const [http, peer] = await freePorts(2);
  ports = { FLOTILLA_CONFIG_HTTP_PORT: `${http}`, FLOTILLA_CONFIG_PEER_PORT: `${peer}` };
});
afterAll(() => removeSync(directory));

async function start(data: string, env: Readonly<Record<string, string>>) {
  const { code, stderr } = await flotilla(['broker', 'start', '--stop-with-stdin'], {
    env: { ...ports, FLOTILLA_CONFIG_DATA_DIR: join(directory, data), ...env },
  });
  return { code, said: stderr.replaceAll(directory, '').trim() };
}

describe('broker start with FLOTILLA_VOTERS', () => {
  const alone = { FLOTILLA_VOTERS: '1@localhost:9090' };
  const meta = (data: string) => readFileSync(join(directory, data, 'meta.properties'), 'utf8');

  it('formats the data directory only on the first start', async () => {
    const first = await start('once', { ...alone, FLOTILLA_CLUSTER_ID: CLUSTER_ID });
    expect(first).toEqual({
      code: 0,
      said: `Formatted /once for broker 1 of cluster ${CLUSTER_ID}.`,
    });
    const before = meta('once');
    expect(await start('once', alone)).toEqual({ code: 0, said: '' });
    expect(await start('once', { FLOTILLA_VOTERS: THREE })).toEqual({ code: 0, said: '' });
    expect(await start('once', {})).toEqual({ code: 0, said: '' });
    expect(meta('once')).toBe(before);
  });

  it('generates a cluster id for a single-broker cluster', async () => {
    const { code, said } = await start('alone', { ...alone, FLOTILLA_CLUSTER_ID: '' });
    expect([code, said]).toEqual([0, expect.stringMatching(/^Formatted .* of cluster \S{22}\.$/)]);
  });

  it.skipIf(process.getuid?.() !== 0)(
    'reports a data directory that this user cannot write',
    async () => {
      chmodSync(directory, 0o755);
      const data = join(directory, 'of-root');
      mkdirSync(data);
      const { code, stderr } = await flotilla(['broker', 'start'], {
        env: { ...ports, ...alone, FLOTILLA_CONFIG_DATA_DIR: data },
        uid: 1000,
      });
      expect([code, stderr]).toEqual([
        1,
        `Error: ${data} is not writable by this user (id 1000).\nNext: check the owner and the permissions of the directory.\n`,
      ]);
    },
  );

  it.each([
    [
      'once',
      { FLOTILLA_CLUSTER_ID: OTHER_ID },
      `Error: /once belongs to cluster ${CLUSTER_ID}, not to ${OTHER_ID}.\nNext: correct the cluster id (--cluster-id or FLOTILLA_CLUSTER_ID), or give this broker its own directory.`,
    ],
    [
      'new',
      { FLOTILLA_VOTERS: THREE, FLOTILLA_CLUSTER_ID: CLUSTER_ID },
      'Error: /new is not formatted, and node.id is not set, so this broker cannot tell which voter it is.\nNext: set node.id (FLOTILLA_CONFIG_NODE_ID).',
    ],
    [
      'new',
      { FLOTILLA_VOTERS: THREE, FLOTILLA_CONFIG_NODE_ID: '2' },
      'Error: /new is not formatted, and no cluster id is given.\nNext: create one with "npx flotilla broker new-id", and give the same id to every broker (--cluster-id or FLOTILLA_CLUSTER_ID).',
    ],
    [
      'new',
      {
        FLOTILLA_VOTERS: THREE,
        FLOTILLA_CONFIG_NODE_ID: '4',
        FLOTILLA_CLUSTER_ID: CLUSTER_ID,
      },
      'Error: Node 4 is not among the voters.\nNext: name it in --voters.',
    ],
    [
      'new',
      { FLOTILLA_VOTERS: 'localhost:9090' },
      'Error: FLOTILLA_VOTERS is "localhost:9090". "localhost:9090" does not look like NODE@HOST:PORT or NODE@HOST:PORT:DIRECTORY-ID.',
    ],
    [
      'new',
      {},
      'Error: There is no data directory /new.\nNext: if this broker has run before, mount its volume, or correct --data or data.dir. Otherwise see how to create one with "npx flotilla broker format --help" or, if this broker has lost its disk, how to join as a new broker: npx flotilla broker join --help',
    ],
  ])('rejects inconsistent settings: %s %j', async (data, env, sentence) => {
    expect(await start(data, env)).toEqual({ code: 1, said: sentence });
  });
});
