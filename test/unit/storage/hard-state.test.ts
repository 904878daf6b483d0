// Goal: the store never silently loses a durable Raft vote. If its file has lost one, the store
// fails to open.
//
// Method: corrupt and truncate the file at every byte, and simulate a crash at every disk
// operation.
import { describe, expect, it } from 'vitest';
import { nodeId, term, uuid } from '../../../src/model/ids.ts';
import type { HardState } from '../../../src/model/log-entry.ts';
import { partitionKey, type PartitionKey } from '../../../src/model/topic-partition.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { openHardStateStore } from '../../../src/storage/hard-state-store.ts';
import type { HardStateStore } from '../../../src/storage/hard-state.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { SILENT } from '../../support/log-entries.ts';
import { FAKE_CLOCK, turnsOfTimers } from '../../support/log-rig.ts';

const PATH = '/data/hard-state';

function key(partition: number): PartitionKey {
  return partitionKey({ topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'), partition });
}

function vote(currentTerm: number, votedFor?: number): HardState {
  return {
    currentTerm: term(currentTerm),
    votedFor: votedFor === undefined ? undefined : nodeId(votedFor),
  };
}

function open(disk: SimDisk, create = false): Promise<HardStateStore> {
  return openHardStateStore({ disk, path: PATH, logger: SILENT, clock: FAKE_CLOCK, create });
}

async function newStore(): Promise<{ disk: SimDisk; store: HardStateStore }> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  return { disk, store: await open(disk, true) };
}

describe('the hard-state store', () => {
  it('returns the latest term and vote of each Raft group after a restart', async () => {
    const { disk, store } = await newStore();
    expect(store.read(key(1))).toBeUndefined();
    await store.write(key(1), vote(1, 2));
    await store.write(key(2), vote(7));
    await store.write(key(1), vote(3));
    await store.write(key(3), vote(2, 0));
    await store.forget(key(2));
    await store.forget(key(99));
    await store.close();
    const again = await open(disk);
    expect(again.read(key(1))).toEqual(vote(3));
    expect(again.read(key(2))).toBeUndefined();
    expect(again.read(key(3))).toEqual(vote(2, 0));
    await again.close();
  });

  it('persists the votes of 500 Raft groups with a single sync', async () => {
    const { disk, store } = await newStore();
    let syncs = 0;
    disk.onOperation(({ operation }) => (syncs += operation === 'sync' ? 1 : 0));
    await Promise.all(Array.from({ length: 500 }, (_, i) => store.write(key(i), vote(4, 1))));
    expect(syncs).toBe(1);
    await store.close();
  });

  it('fails to open if its file is missing, unless the `create` option is set', async () => {
    const disk = new SimDisk();
    await disk.makeDirectory('/data');
    await expect(open(disk)).rejects.toThrow(/is missing, .* must not take part/);
  });

  it('replaces its file with a new one when the file is full, without losing any term or vote', async () => {
    const { disk, store } = await newStore();
    let renames = 0;
    disk.onOperation(({ operation }) => (renames += operation === 'rename' ? 1 : 0));
    for (let i = 1; i <= 3000; i += 1) await store.write(key(i % 50), vote(i, i % 3));
    expect(renames).toBeGreaterThan(0);
    expect(renames).toBeLessThan(20);
    disk.crash('power', { data: 'synced', entries: 'synced' });
    const again = await open(disk);
    for (let i = 2951; i <= 3000; i += 1) expect(again.read(key(i % 50))).toEqual(vote(i, i % 3));
  });

  it('fails permanently after a disk error', async () => {
    const { disk, store } = await newStore();
    await store.write(key(1), vote(1, 1));
    expect(store.fault).toBeUndefined();
    disk.failNext('sync', 'hard-state', 'io');
    await expect(store.write(key(1), vote(2, 1))).rejects.toThrow();
    await expect(store.write(key(1), vote(3, 1))).rejects.toThrow();
    expect(store.fault).toMatch(/hard-state: simulated io/);
    await store.close();
    disk.crash('process');
    const again = await open(disk);
    const seen = again.read(key(1));
    disk.crash('power', { data: 'synced', entries: 'synced' });
    const third = await open(disk);
    expect(third.read(key(1))).toEqual(seen);
  });

  it('waits for space on a full disk, and then persists every pending vote', async () => {
    for (const operation of ['write', 'sync'] as const) {
      const { disk, store } = await newStore();
      await store.write(key(1), vote(1, 1));
      disk.failAll(operation, 'hard-state', 'no-space');
      const votes = [store.write(key(1), vote(2, 1)), store.write(key(2), vote(1, 3))];
      await turnsOfTimers(5);
      expect(store.obstacle).toMatch(/full/);
      const later = store.write(key(1), vote(3, 2));
      disk.clearFaults();
      await Promise.all([...votes, later]);
      expect([store.fault, store.obstacle]).toEqual([undefined, undefined]);
      disk.crash('power', { data: 'synced', entries: 'synced' });
      const again = await open(disk);
      expect([again.read(key(1)), again.read(key(2))]).toEqual([vote(3, 2), vote(1, 3)]);
    }
  });

  it('can be closed even when the disk is full', async () => {
    const { disk, store } = await newStore();
    disk.failAll('write', 'hard-state', 'no-space');
    const refused = expect(store.write(key(1), vote(2, 1))).rejects.toThrow(/no-space/);
    await turnsOfTimers(2);
    await store.close();
    await refused;
  });

  it('rejects a decreasing term', async () => {
    const { store } = await newStore();
    await store.write(key(1), vote(5, 1));
    expect(() => store.write(key(1), vote(4, 1))).toThrow('a term never goes back');
    await store.close();
  });
});

/**
 * The byte positions that the tests corrupt or truncate at. They cover the header, the sync mark,
 * the data blocks, and the start of the zero padding.
 */
const USED = [
  ...Array.from({ length: 24 }, (_, i) => i),
  ...Array.from({ length: 20 }, (_, i) => 4090 + i),
  ...Array.from({ length: 300 }, (_, i) => 8180 + i),
];

describe('a damaged hard-state file', () => {
  async function written(): Promise<{ disk: SimDisk; size: number }> {
    const { disk, store } = await newStore();
    await store.write(key(1), vote(1, 2));
    await store.write(key(1), vote(2, 3));
    await Promise.all([store.write(key(2), vote(9)), store.write(key(1), vote(4, 1))]);
    await store.close();
    const file = await disk.open(PATH, 'read');
    return { disk, size: await file.size() };
  }

  /** Returns undefined if the file is rejected. */
  async function reading(disk: SimDisk): Promise<(HardState | undefined)[] | undefined> {
    try {
      const store = await open(disk);
      return [store.read(key(1)), store.read(key(2))];
    } catch (error) {
      if (error instanceof StorageRefused) return undefined;
      throw error;
    }
  }

  it('with a flipped bit is either rejected or still yields the last written term and vote', async () => {
    const { disk } = await written();
    let refused = 0;
    for (const at of USED) {
      for (const bit of [1, 128]) {
        const copy = disk.clone('process');
        copy.corrupt(PATH, at, bit);
        const seen = await reading(copy);
        if (seen === undefined) refused += 1;
        else expect(seen, `byte ${at}`).toEqual([vote(4, 1), vote(9)]);
      }
    }
    expect(refused).toBeGreaterThan(250);
  });

  it('is rejected if it is truncated at any point', async () => {
    const { disk, size } = await written();
    const cuts = [...USED, size >> 1, size - 4096, size - 1];
    for (const at of cuts) {
      const copy = disk.clone('process');
      const file = await copy.open(PATH, 'write');
      await file.truncate(at);
      await file.close();
      expect(await reading(copy), `cut at ${at}`).toBeUndefined();
    }
  });

  it('with one page overwritten is either rejected or returns the last written term and vote', async () => {
    const { disk, size } = await written();
    const outcomes: boolean[] = [];
    for (const filling of [0, 0xff]) {
      for (let at = 0; at < size; at += 4096) {
        const copy = disk.clone('process');
        const file = await copy.open(PATH, 'write');
        await file.write(at, [new Uint8Array(4096).fill(filling)]);
        await file.close();
        const seen = await reading(copy);
        outcomes.push(seen !== undefined);
        if (seen !== undefined) expect(seen, `lost at ${at}`).toEqual([vote(4, 1), vote(9)]);
      }
    }
    // The file is rejected if the header (page 0) or the data blocks (page 2) are overwritten. It
    // is still readable if the sync mark (page 1) or the unused page 3 is overwritten.
    expect(outcomes.slice(0, 4)).toEqual([false, true, false, true]);
  });
});

describe('a crash at any disk operation of the hard-state store', () => {
  it('loses no vote that was reported as durable', async () => {
    const { disk, store } = await newStore();
    const images: { disk: SimDisk; promised: number; asked: number }[] = [];
    let promised = 0;
    let asked = 0;
    disk.onOperation(() => {
      images.push({
        disk: disk.clone('power', { data: 'synced', entries: 'synced' }),
        promised,
        asked,
      });
      images.push({
        disk: disk.clone('power', { data: 'torn', entries: 'mixed' }),
        promised,
        asked,
      });
      images.push({ disk: disk.clone('process'), promised, asked });
    });
    // Enough writes to fill the file once.
    for (asked = 1; asked <= 40; asked += 1) {
      const others = Array.from({ length: 60 }, (_, i) => store.write(key(i + 2), vote(asked, 1)));
      await Promise.all([store.write(key(1), vote(asked, asked % 3)), ...others]);
      promised = asked;
    }
    expect(images.length).toBeGreaterThan(300);
    for (const image of images) {
      const again = await open(image.disk);
      const seen = again.read(key(1));
      const seenTerm: number = seen?.currentTerm ?? 0;
      expect(seenTerm).toBeGreaterThanOrEqual(image.promised);
      expect(seenTerm).toBeLessThanOrEqual(image.asked);
      if (seen !== undefined) expect(seen).toEqual(vote(seenTerm, seenTerm % 3));
    }
  });
});
