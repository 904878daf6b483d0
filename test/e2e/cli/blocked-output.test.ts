// Goal: a broker that cannot write its log output keeps running, and still exits on SIGTERM.
// Method: real processes whose standard output goes to a full disk, or to a full pipe that nobody
// reads.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { parseVoters } from '../../../src/cli/option-value-parsers.ts';
import { builtCommand } from '../../support/built-command.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';

const directory = mkdtempSync(join(tmpdir(), 'flotilla-blocked-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Both ends stay open, so that the pipe stays full. */
function fullPipe(): number {
  const path = join(directory, 'pipe');
  execFileSync('mkfifo', [path]);
  const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  try {
    for (;;) writeSync(pipe, Buffer.alloc(4096, '.'));
  } catch {
    // The write failed, so the pipe is full. Reopen it in blocking mode, for use as the broker's
    // standard output.
    const blocking = openSync(path, constants.O_RDWR);
    closeSync(pipe);
    return blocking;
  }
}

const outputs: [string, () => number][] = [['a pipe that nobody reads', fullPipe]];
if (process.platform === 'linux') outputs.push(['a full disk', () => openSync('/dev/full', 'w')]);

it.each(outputs)(
  'a broker that cannot write its log output (here, to %s) keeps running, and exits when it is asked to stop',
  async (name, open) => {
    const data = join(directory, name);
    const [http, peer] = (await freePorts(2)) as [number, number];
    const voters = parseVoters(`1@${HOST}:${peer}`);
    await formatBroker(data, { clusterId: newId(), nodeId: 1, voters });
    const output = open();
    const broker = spawn(
      process.execPath,
      [await builtCommand(), 'broker', 'start', '--data', data],
      {
        stdio: ['ignore', output, 'ignore'],
        env: {
          ...process.env,
          FLOTILLA_CONFIG_HTTP_PORT: String(http),
          FLOTILLA_CONFIG_PEER_PORT: String(peer),
          FLOTILLA_CONFIG_LOG_LEVEL: 'debug',
        },
      },
    );
    const ended = once(broker, 'exit');
    const isReady = (): Promise<boolean> =>
      fetch(`http://${HOST}:${http}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
    await expect.poll(isReady).toBe(true);
    // The broker must ignore SIGHUP when its output is not a terminal, as is the case under
    // `nohup`.
    broker.kill('SIGHUP');
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(await isReady()).toBe(true);
    broker.kill('SIGTERM');
    expect(await ended).toEqual([0, null]);
    closeSync(output);
  },
);
