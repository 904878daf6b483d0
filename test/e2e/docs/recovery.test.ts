// Goal: each procedure that docs/operate/recovery.md leads to works as typed, also after a broker has
// replaced itself. Method: three processes with seeds and an archive in a directory. Commands are
// read from their section of the manual and run in a shell, with only the placeholders replaced.
import { exec } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { OBJECT_NAME } from '../../../src/features/archive/format/object-key-layout.ts';
import { BrokerChild } from '../../support/broker-child.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { eventually } from '../../support/eventually.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const ALL = [0, 1, 2];
const POLL_MS = 500;
const COPIES = 'backup#Copy the data directories';
const EXPORT = 'recovery#Export records from a surviving disk';
const VERIFY = 'backup#Verify and repair the archive';
const REPAIR = 'tiered-storage#Repair a partition';

let directory: string;
let command: string;
let ports: number[];
let written: string;
const running = new Map<number, BrokerChild>();

const dataOf = (at: number) => join(directory, `data-${at}`);
const urlOf = (at: number) => `ws://${HOST}:${ports[at]}`;
const archiveUrl = () => `file://${directory}/archive`;
const idOf = (at: number) =>
  /^node\.id=(\d+)/m.exec(readFileSync(join(dataOf(at), 'meta.properties'), 'utf8'))![1]!;

/** Returns the first command that starts with `name` in the section `PAGE#HEADING`. */
function typed(section: string, name: string, placeholders: Record<string, string> = {}): string {
  const [page, heading] = section.split('#');
  const sections = readFileSync(join(ROOT, 'docs/operate', `${page}.md`), 'utf8').split(/^#+ /m);
  const text = sections.find((one) => one.startsWith(`${heading}\n`)) ?? '';
  const [line] =
    new RegExp(`npx flotilla ${name}[^\`\n]*`).exec(text) ??
    expect.fail(`${section} lacks "${name}"`);
  const all = { 's3://bucket/prefix': archiveUrl(), ...placeholders };
  return Object.entries(all).reduce((result, [from, to]) => result.replace(from, to), line);
}

/** Rejects unless the exit code is 0. */
async function sh(line: string): Promise<string> {
  const env = {
    ...process.env,
    FLOTILLA_BROKERS: [...running.keys()].map(urlOf).join(),
    NODE: process.execPath,
    MAIN: command,
  };
  const script = line.replace('npx flotilla', '"$NODE" "$MAIN"');
  const { stdout } = await promisify(exec)(script, {
    cwd: directory,
    env,
    timeout: WAIT_MS_MAX,
  }).catch((error: Error & { stdout: string }) => expect.fail(error.message + error.stdout));
  return stdout;
}

/** With `args`, the broker has no seeds. */
function start(at: number, args?: string[]): void {
  const configPath = `${dataOf(at)}.yaml`;
  const settings = {
    'data.dir': dataOf(at),
    'http.port': ports[at],
    'peer.port': ports[4 + at],
    'disk.reserve.bytes': 1_048_576,
    'remote.storage.url': archiveUrl(),
    'remote.upload.interval.ms': 1000,
    ...(args === undefined && { seeds: ALL.map((seed) => `${HOST}:${ports[4 + seed]}`) }),
  };
  writeFileSync(configPath, JSON.stringify(settings));
  running.set(
    at,
    new BrokerChild({ command, configPath, logPath: `${dataOf(at)}.log`, ...(args && { args }) }),
  );
}

async function kill(...brokers: number[]): Promise<void> {
  for (const at of brokers) running.get(at)?.signal('SIGKILL');
  for (const at of brokers) {
    await running.get(at)?.ended;
    running.delete(at);
  }
}

async function wipe(...brokers: number[]): Promise<void> {
  await kill(...brokers);
  for (const at of brokers) rmSync(dataOf(at), { recursive: true });
}

function untilReady(at: number): Promise<void> {
  return eventually(async () => {
    const response = await fetch(`http://${HOST}:${ports[at]}/readyz/broker`);
    expect(response.status, await response.text()).toBe(200);
  }, POLL_MS);
}

function untilPrints(line: string, text: string): Promise<void> {
  return eventually(async () => expect(await sh(line)).toContain(text), POLL_MS);
}

const untilHealthy = () => untilPrints('npx flotilla cluster health', '3 of 3');

async function startAll(): Promise<void> {
  for (const at of ALL.filter((one) => !running.has(one))) start(at);
  for (const at of ALL) await untilReady(at);
}

/** Writes one record, and waits until the archive has it. */
async function write(value: string): Promise<void> {
  await sh(`echo ${value} | npx flotilla produce orders`);
  written += `${value}\n`;
  await untilArchived();
}

function untilArchived(): Promise<void> {
  const last = written.split('\n').length - 2;
  return untilPrints(`${typed(REPAIR, 'archive reset')} --dry-run`, `offsets 0 to ${last}`);
}

const read = (topic = 'orders') => sh(`npx flotilla consume ${topic} -o start -e`);

function filesWith(text: string, root: string, name: RegExp): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((path) => join(root, path))
    .filter((path) => name.test(basename(path)) && readFileSync(path).includes(text));
}

async function stop(at: number): Promise<void> {
  await sh(typed(COPIES, 'broker stop', { DIRECTORY: dataOf(at) }));
  await kill(at);
}

describe.each([
  ['a new cluster', false],
  ['a cluster whose broker has replaced itself', true],
])('%s', (_, isReplaced) => {
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'flotilla-recovery-'));
    [command, ports, written] = [await builtCommand(), await freePorts(8), 'apples\n'];
    await startAll();
    await sh('npx flotilla topic create orders --partitions 1');
    await sh('echo apples | npx flotilla produce orders');
    if (isReplaced) {
      await wipe(2);
      await startAll();
      expect(idOf(2)).toBe('4');
    }
    await write('bread');
    await untilHealthy();
  });

  afterEach(async () => {
    await kill(...running.keys());
    rmSync(directory, { recursive: true });
  });

  it('replaces a lost disk without seeds', async () => {
    const lost = idOf(0);
    await wipe(0);
    const line = typed('brokers#Add a broker', 'broker join', {
      'ws://10.0.0.1:8080': urlOf(1),
      'config/broker.yaml': `${dataOf(3)}.yaml`,
      '/var/lib/flotilla': dataOf(3),
    });
    start(3, line.split(' ').slice(2));
    await untilReady(3);
    await sh(
      typed('brokers#Replace or remove a broker', 'broker replace', {
        '3 4': `${lost} ${idOf(3)}`,
      }),
    );
    await untilHealthy();
    expect(await read()).toBe(written);
  });

  it('recovers from one surviving disk', async () => {
    const lost = [0, 1].map(idOf).join();
    await wipe(0, 1);
    const recover = typed('recovery#A majority is lost', 'cluster recover');
    await expect(sh(recover)).rejects.toThrow(
      /Nothing was changed.*orders\/0 +\d +offsets from 2/s,
    );
    await sh(`${recover} --yes --lost ${lost}`);
    await write('cheese');
    await startAll();
    await untilHealthy();
    expect(await read()).toBe(written);
  });

  it('exports a surviving disk into a new cluster', async () => {
    await kill(...ALL);
    await sh(typed(EXPORT, 'log export', { '/var/lib/flotilla': dataOf(2) }));
    await wipe(...ALL);
    await startAll();
    await sh('npx flotilla topic create orders --partitions 1');
    await sh(typed(EXPORT, 'produce'));
    expect(await read()).toBe(written);
  });

  it('undoes a trim, and restores after losing all disks', async () => {
    const before = new Date().toISOString();
    await sh('npx flotilla topic trim orders --before 2 --yes');
    expect(await read()).toBe('');
    const restore = typed('backup#Undo a mistake', 'restore --from');
    await sh(restore.replace(/--at \S+/, `--at ${before}`));
    expect(await read('orders-before')).toBe(written);

    await untilPrints('npx flotilla archive reset orders-before/0 --dry-run', 'offsets 0 to 1');
    await untilPrints(typed(VERIFY, 'archive check', { URL: archiveUrl() }), 'orders-before');
    await wipe(...ALL);
    await startAll();
    await sh(typed('backup#Restore', 'restore'));
    expect(await read('orders-before')).toBe(written);
  });

  it('restores the intact part of a damaged archive', async () => {
    await write('cheese');
    const check = typed(VERIFY, 'archive check', { URL: archiveUrl() });
    await untilPrints(check, 'orders');
    await wipe(...ALL);
    for (const value of ['apples', 'bread']) {
      for (const path of filesWith(value, join(directory, 'archive'), OBJECT_NAME)) rmSync(path);
    }
    await expect(sh(check)).rejects.toThrow('orders');
    await startAll();
    await expect(sh(typed('backup#Restore', 'restore'))).rejects.toThrow('--skip-damaged');
    await sh(typed('backup#If the archive is damaged', 'restore'));
    expect(await read()).toBe('cheese\n');
  });

  it('uploads a partition again, and then starts over in an empty bucket', async () => {
    await sh(typed(REPAIR, 'archive reset'));
    await untilArchived();
    await kill(...ALL);
    rmSync(join(directory, 'archive'), { recursive: true });
    await startAll();
    await sh(typed(VERIFY, 'archive reset --bucket'));
    await untilPrints(typed(VERIFY, 'archive check', { URL: archiveUrl() }), 'orders');
    await eventually(() =>
      expect(filesWith('bread', join(directory, 'archive'), OBJECT_NAME)).not.toEqual([]),
    );
    await untilHealthy();
  });

  it('starts from copies that were taken one by one, and repairs its archive', async () => {
    for (const at of ALL) {
      await stop(at);
      cpSync(dataOf(at), `${dataOf(at)}-copy`, { recursive: true });
      await startAll();
    }
    const copied = written;
    await write('cheese');
    await wipe(...ALL);
    written = copied;
    for (const at of ALL) {
      cpSync(`${dataOf(at)}-copy`, dataOf(at), { recursive: true });
      await sh(typed(COPIES, 'broker from-backup', { DIRECTORY: dataOf(at) }));
    }
    await startAll();
    const repair = typed(REPAIR, 'archive repair');
    await untilPrints('npx flotilla cluster health || true', 'archive repair orders/0');
    await sh(repair);
    await write('dates');
    await untilHealthy();
    expect(await read()).toBe(written);
  });

  it('locates a corrupt record, and serves the intact one after a restart', async () => {
    await stop(2);
    const PATH = join(dataOf(2), 'orders-0');
    const dump = typed('troubleshooting#A file is corrupt', 'log dump', { PATH });
    expect(await sh(dump)).toContain('apples');
    const [segment] = filesWith('apples', PATH, /\.log$/);
    writeFileSync(segment!, readFileSync(segment!, 'latin1').replace('apples', 'APPLES'), 'latin1');
    await expect(sh(dump)).rejects.toThrow(/checksum|CRC/i);
    await startAll();
    await untilHealthy();
    expect(await read()).toBe(written);
  });
});
