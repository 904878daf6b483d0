// Goal: a process changes only the directory that it locked.
// Method: real directories behind a symbolic link. The slips suite does the same with mounts.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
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
