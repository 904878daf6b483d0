// Goal: other users of the machine cannot read the records in the data directory.
// Method: creates directories and files on the real disk, and checks their permissions.
import { removeSync } from 'fs-extra/esm';
import { chmodSync, mkdtempSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe, expect, it } from 'vitest';
import { uuid } from '../../../src/model/ids.ts';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import {
  closeToOthers,
  makeDataDirectory,
} from '../../../src/nodejs/data-directory-permissions.ts';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';

const root = mkdtempSync(`${tmpdir()}/flotilla-open-`);
const disk = new NodeDisk();
afterAll(() => removeSync(root));

const modeOf = (path: string): number => statSync(path).mode & 0o777;

describe.skipIf(process.platform === 'win32')('the data directory', () => {
  it('is created with mode 0700, and its contents grant no permissions to other users', async () => {
    const data = `${root}/new/data`;
    const voters = [{ nodeId: 1, host: 'localhost', port: 9090, directoryId: undefined }];
    await formatBroker(data, { clusterId: uuid(newId()), nodeId: 1, voters });
    expect(modeOf(data)).toBe(0o700);
    await disk.makeDirectory(`${data}/orders-0/more`);
    await (await disk.open(`${data}/orders-0/1.log`, 'write')).close();
    for (const path of ['orders-0', 'orders-0/more', 'orders-0/1.log', 'meta.properties']) {
      expect(modeOf(`${data}/${path}`) & 0o007).toBe(0);
    }
  });

  it('does not have its permissions changed if it already exists', async () => {
    const data = `${root}/for-backups`;
    await disk.makeDirectory(data);
    chmodSync(data, 0o750);
    await makeDataDirectory(disk, data);
    expect(modeOf(data)).toBe(0o750);
  });

  it('is closed to other users with its entries, and keeps the access of its group', async () => {
    const [data, outside] = [`${root}/open`, `${root}/outside`];
    await disk.makeDirectory(`${data}/orders-0`);
    for (const path of [`${data}/peers`, outside]) writeFileSync(path, '');
    symlinkSync(outside, `${data}/link`);
    const paths = [data, `${data}/orders-0`, `${data}/peers`, outside];
    for (const path of paths) chmodSync(path, 0o755);
    await closeToOthers(data);
    expect(paths.map(modeOf)).toEqual([0o750, 0o750, 0o750, 0o755]);
  });
});
