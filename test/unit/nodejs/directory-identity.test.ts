// Goal: a process changes only the directory that it locked, and notices if that is emptied.
// Method: real directories behind a symbolic link. The slips suite does the same with mounts.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';
import { eventually } from '../../support/eventually.ts';

test.each<[string, (disk: NodeDisk, data: string) => Promise<unknown>]>([
  ['opening a file', (disk, data) => disk.open(`${data}/new`, 'write-through')],
  ['a rename', (disk, data) => disk.rename(`${data}/file`, `${data}/new`)],
  ['a removal', (disk, data) => disk.remove(`${data}/file`)],
  ['making a directory', (disk, data) => disk.makeDirectory(`${data}/new`)],
  ['removing a directory', (disk, data) => disk.removeDirectory(`${data}/lock`)],
  ['the heartbeat', async () => {}],
])('%s notices that the path leads elsewhere, and changes nothing there', async (_, change) => {
  const root = mkdtempSync(join(tmpdir(), 'flotilla-identity-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [data, first, second] = [join(root, 'data'), join(root, 'first'), join(root, 'second')];
  for (const path of [first, second, `${second}/lock`]) mkdirSync(path);
  writeFileSync(`${second}/file`, 'records');
  symlinkSync(first, data);
  const [disk, reasons] = [new NodeDisk(), [] as string[]];
  const lock = await disk.lock(`${data}/lock`, (reason) => reasons.push(reason));
  await disk.makeDirectory(`${data}/own`);
  rmSync(data);
  symlinkSync(second, data);
  await change(disk, data).catch(() => undefined);
  await eventually(() => expect(reasons[0]).toContain(`${data} is no longer the directory`));
  expect(readdirSync(second, { recursive: true, encoding: 'utf8' }).sort()).toEqual([
    'file',
    'lock',
  ]);
  await lock.release();
});

describe('a directory that must keep a file', () => {
  async function locked() {
    const data = mkdtempSync(join(tmpdir(), 'flotilla-identity-'));
    const marker = `${data}/meta.properties`;
    writeFileSync(marker, 'first');
    const [disk, reasons] = [new NodeDisk(), [] as string[]];
    const lock = await disk.lock(`${data}/lock`, (reason) => reasons.push(reason), marker);
    onTestFinished(async () => {
      await lock.release();
      rmSync(data, { recursive: true });
    });
    return { data, marker, disk, reasons };
  }

  test('gets no new file once it is emptied', async () => {
    const { data, marker, disk, reasons } = await locked();
    for (const name of readdirSync(data)) rmSync(`${data}/${name}`, { recursive: true });
    await expect(disk.open(`${data}/new`, 'write')).rejects.toMatchObject({ kind: 'locked' });
    expect(reasons[0]).toContain(`${marker} is gone`);
    expect(readdirSync(data)).not.toContain('new');
  });

  test('is given up even if the lock remains, and no file is opened', async () => {
    const { marker, reasons } = await locked();
    rmSync(marker);
    await eventually(() => expect(reasons[0]).toContain(`${marker} is gone`));
  });

  test('is kept while its own rename hides the file, as on Windows', async () => {
    const { data, marker, disk, reasons } = await locked();
    // Without a source, the rename itself changes nothing, however early it runs.
    const renamed = disk.rename(`${data}/absent`, marker).catch(() => undefined);
    rmSync(marker);
    const made = disk.makeDirectory(`${data}/meanwhile`);
    writeFileSync(marker, 'second');
    await Promise.all([renamed, made]);
    expect(reasons).toEqual([]);
    rmSync(marker);
    await expect(disk.makeDirectory(`${data}/later`)).rejects.toMatchObject({ kind: 'locked' });
  });

  test('is kept if the check itself fails', async () => {
    const { data, marker, disk, reasons } = await locked();
    rmSync(marker);
    // A link to itself gives ELOOP, which stands for any error but a missing file.
    symlinkSync(marker, marker);
    await disk.makeDirectory(`${data}/new`);
    expect(reasons).toEqual([]);
  });
});
