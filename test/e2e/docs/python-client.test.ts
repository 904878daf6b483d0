// The Python example speaks the WebSocket protocol with nothing but the shipped .proto files.
import { removeSync } from 'fs-extra/esm';
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import type { ConsumerHeartbeatRequest } from '../../../src/api/group/requests.ts';
import type { Uuid } from '../../../src/model/ids.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { persistently } from '../../support/group-member.ts';

/** Another Python may come first in the path, but only this one has Debian's packages. */
const PYTHON = '/usr/bin/python3';
const run = promisify(execFile);
const isInstalled =
  spawnSync(PYTHON, ['-c', 'import websocket, kafka, google.protobuf']).status === 0 &&
  spawnSync('protoc', ['--version']).status === 0;

it.runIf(isInstalled)(
  'the example Python client joins a group, commits offsets, resumes from them and shares a topic with another member (needs python3-websocket, python3-protobuf, python3-kafka and protobuf-compiler)',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-python-'));
    onTestFinished(() => removeSync(directory));
    const protos = join(dirname(await builtCommand()), '../proto');
    await run('protoc', [
      `-I${protos}`,
      `--python_out=${directory}`,
      'flotilla.proto',
      'group.proto',
    ]);
    await using cluster = await startCluster({ brokers: 1, topics: { demo: 1, pair: 2 } });
    const client = async (topic: string, value: string): Promise<string> => {
      const args = [join(ROOT, 'docs/examples/client.py'), cluster.url, topic, 'readers', value];
      return (await run(PYTHON, args, { env: { PYTHONPATH: directory } })).stdout;
    };
    expect(await client('demo', 'one')).toBe(
      'produced at 0\nassigned [0]\nread demo/0 at 0: one\ncommitted 1\nleft\n',
    );
    expect(await client('demo', 'two')).toBe(
      'produced at 1\nassigned [0]\nread demo/0 at 1: two\ncommitted 2\nleft\n',
    );
    const other = cluster.kafka().consumer({ groupId: 'readers', groupProtocol: 'consumer' });
    await other.connect();
    await other.subscribe({ topics: ['pair'] });
    await other.run({ eachMessage: async () => undefined });
    expect(await client('pair', 'three')).toMatch(/^assigned \[[01]\]$/m);
    await other.disconnect();
    await expect(client('missing', 'three')).rejects.toThrow('UNKNOWN_TOPIC_OR_PARTITION');
  },
);

it('a wrong consumer heartbeat gets an error that names what is wrong', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const client = await cluster.client();
  const member = { groupId: 'g', memberId: 'a', memberEpoch: 0, clientId: '', clientHost: '' };
  const send = (fields: Partial<ConsumerHeartbeatRequest>) =>
    persistently(() => client.group({ kind: 'consumer-heartbeat', ...member, ...fields }), sleep);
  const [rebalanceTimeoutMs, topics] = [1000, ['demo']];
  await expect(send({ topics, owned: [] })).rejects.toThrow('needs a rebalance timeout.');
  await expect(send({ rebalanceTimeoutMs, owned: [] })).rejects.toThrow('needs topics');
  await expect(send({ rebalanceTimeoutMs, topics })).rejects.toThrow('present and empty');
  const owned = [{ topicId: 'demo' as Uuid, partitions: [0] }];
  await expect(send({ owned })).rejects.toThrow(/topic_id .* not "demo"/);
});
