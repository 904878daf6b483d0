// Goal: a snapshot that replaces the metadata log during the read at startup is no failure.
// Method: a log whose read fails, with and without a move of its start.
import { expect, test } from 'vitest';
import { imageOfLog } from '../../../src/cluster/metadata/brokers-in-log.ts';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';

function failingRead(startAfter: number): Promise<MetadataImage> {
  const log = {
    baseState: new Uint8Array(),
    base: { position: { nextOffset: 0 } },
    lastPosition: { nextOffset: 9 },
    readBatches: () => {
      log.base = { position: { nextOffset: startAfter } };
      return Promise.reject(new Error('no longer in the log'));
    },
  };
  return imageOfLog({ log } as never);
}

test('the read starts again only if the start of the log has moved', async () => {
  await expect(failingRead(9)).resolves.toBeInstanceOf(MetadataImage);
  await expect(failingRead(0)).rejects.toThrow('no longer in the log');
});
