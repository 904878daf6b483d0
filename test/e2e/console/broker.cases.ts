// Goal: the broker page shows the state of the backup. Method: a real broker that backs up to a
// directory.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { it, onTestFinished } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { produceText } from '../../support/text-records.ts';
import type { ConsoleCases } from './console.test.ts';

export const cases: ConsoleCases = (rig) => {
  it('the broker page shows how far the backup is behind the log', async () => {
    const bucket = mkdtempSync(join(tmpdir(), 'flotilla-console-backup-'));
    onTestFinished(() => rmSync(bucket, { recursive: true, force: true }));
    const settings = {
      'remote.storage.url': pathToFileURL(bucket).href,
      'remote.upload.interval.ms': 3_600_000,
    };
    await using cluster = await ClusterProcesses.start({ brokers: 1, settings });
    await cluster.createTopic('orders', 1);
    const page = await rig().open('/brokers/1', { url: cluster.place(1).url });
    await page.getByText('backup up to date').waitFor();
    await page.getByText(/memory budget .* · replicated state .* largest: partitions/).waitFor();
    // Keep producing until the backup falls behind. One record might not be enough, because the
    // partition's first upload could include it. The second upload is not due for an hour.
    const client = await cluster.client(1);
    await cluster.until('the page shows a lag', async () => {
      await produceText(client, 'orders', ['tea']);
      return page.getByText(/· backup \d.* behind$/).isVisible();
    });
    await rig().check(page);
  });
};
