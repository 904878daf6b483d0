// The Python example speaks the WebSocket protocol with nothing but the shipped .proto files.
import { removeSync } from 'fs-extra/esm';
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';

/** Another Python may come first in the path, but only this one has Debian's packages. */
const PYTHON = '/usr/bin/python3';
const run = promisify(execFile);
const isInstalled =
  spawnSync(PYTHON, ['-c', 'import websocket, kafka, google.protobuf']).status === 0 &&
  spawnSync('protoc', ['--version']).status === 0;

it.runIf(isInstalled)(
  'the example Python client produces records, commits offsets and resumes from them (needs python3-websocket, python3-protobuf, python3-kafka and protobuf-compiler)',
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
    await using cluster = await startCluster({ brokers: 1, topics: { demo: 1 } });
    const client = async (topic: string, value: string): Promise<string> => {
      const args = [join(ROOT, 'docs/examples/client.py'), cluster.url, topic, 'readers', value];
      return (await run(PYTHON, args, { env: { PYTHONPATH: directory } })).stdout;
    };
    expect(await client('demo', 'one')).toBe('produced at 0\nread 0 one\ncommitted 1\n');
    expect(await client('demo', 'two')).toBe('produced at 1\nread 1 two\ncommitted 2\n');
    await expect(client('missing', 'three')).rejects.toThrow('UNKNOWN_TOPIC_OR_PARTITION');
  },
);
