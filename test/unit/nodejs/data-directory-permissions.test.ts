// Goal: other users of the machine cannot read the records in the data directory.
// Method: creates directories and files on the real disk, and checks their permissions.
import { removeSync } from 'fs-extra/esm';
import { chmodSync, mkdtempSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe, expect, it } from 'vitest';
import { uuid } from '../../../src/model/ids.ts';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { isOpenToAll, makeDataDirectory } from '../../../src/nodejs/data-directory-permissions.ts';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';

const root = mkdtempSync(`${tmpdir()}/flotilla-open-`);
const disk = new NodeDisk();
afterAll(() => removeSync(root));

const isTemporaryOpen = await isOpenToAll(tmpdir());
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

  it.runIf(isTemporaryOpen)(
    'is not reported as world-accessible if a parent directory denies access to other users',
    async () => {
      const data = `${root}/above/data`;
      await disk.makeDirectory(data);
      chmodSync(data, 0o755);
      chmodSync(`${root}/above`, 0o755);
      chmodSync(root, 0o755);
      expect(await isOpenToAll(data)).toBe(true);
      chmodSync(root, 0o700);
      expect(await isOpenToAll(data)).toBe(false);
      chmodSync(root, 0o755);
      chmodSync(data, 0o750);
      expect(await isOpenToAll(data)).toBe(false);
    },
  );
});
