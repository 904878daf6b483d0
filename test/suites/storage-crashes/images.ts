/** Generates the disk images that a crash could leave: every extreme case, and some in between. */
import type { PowerCut } from '../../../src/sim/disk-tree.ts';
import type { SimDisk } from '../../../src/sim/sim-disk.ts';

export interface Image {
  readonly kind: string;
  readonly disk: SimDisk;
}

const EXTREMES: Readonly<Record<string, PowerCut>> = {
  synced: { data: 'synced', entries: 'synced' },
  'synced, all names': { data: 'synced', entries: 'made' },
  'written, synced names': { data: 'written', entries: 'synced' },
  'written, all names': { data: 'written', entries: 'made' },
};

/**
 * Power failures whose outcome depends on a random seed. Each one loses a random subset of the
 * unsynced directory entries.
 */
const DRAWN: Readonly<Record<string, PowerCut>> = {
  'torn at 512 B': { sectorBytes: 512 },
  'torn at 4 KiB': { sectorBytes: 4096 },
  'synced, some names': { data: 'synced', entries: 'mixed' },
};
const DRAWS = 2;

/** Returns only distinct images. */
export function imagesOf(disk: SimDisk, seed: number): Image[] {
  const images: Image[] = [{ kind: 'killed process', disk: disk.clone('process') }];
  const seen = new Set<string>();
  const add = (kind: string, image: SimDisk): void => {
    const fingerprint = image.fingerprint();
    if (seen.has(fingerprint)) return;
    seen.add(fingerprint);
    images.push({ kind, disk: image });
  };
  for (const [kind, cut] of Object.entries(EXTREMES)) add(kind, disk.clone('power', cut));
  for (const [kind, cut] of Object.entries(DRAWN)) {
    for (let draw = 0; draw < DRAWS; draw += 1) {
      add(kind, disk.clone('power', { ...cut, seed: seed * 10 + draw }));
    }
  }
  return images;
}

/** The disk after a power failure that loses all unsynced data. */
export function afterHardCut(disk: SimDisk): SimDisk {
  return disk.clone('power', EXTREMES['synced']);
}
