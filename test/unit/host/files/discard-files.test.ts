// Goal: a discard deletes all of a broker's files and nothing else, and can be interrupted anywhere.
// Method: the stored data directories of the releases, on a simulated disk.
import { readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { discardFiles } from '../../../../src/host/files/discard-files.ts';
import { findOccupant } from '../../../../src/host/files/inspect-directory.ts';
import { namesIn } from '../../../../src/host/files/partition-directories.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { readMetaProperties, requireUnformatted } from '../../../../src/storage/meta-properties.ts';
import { crashedDirectory, restoreTree, type Tree } from '../../../support/release-directory.ts';

// Clients cannot load modules in virtual time.
await import('../../../../src/client/consumer/lazy-features.ts');
await import('../../../../src/client/share/index.ts');

const STORED = new URL('../../../golden/storage/', import.meta.url);
const RELEASES = readdirSync(STORED).filter((name) => name.startsWith('release-'));

function stored(name: string): Tree {
  return JSON.parse(gunzipSync(readFileSync(new URL(name, STORED))).toString()) as Tree;
}

async function diskWith(tree: Tree): Promise<SimDisk> {
  const disk = new SimDisk();
  await restoreTree(disk, tree);
  return disk;
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

it.each(RELEASES)('leaves nothing of %s', async (name) => {
  const disk = await diskWith(stored(name));
  await discardFiles(disk, '/data');
  expect(await namesIn(disk, '/data')).toEqual([]);
});

it('leaves nothing that this version writes', async () => {
  const disk = await diskWith(await crashedDirectory());
  await discardFiles(disk, '/data');
  expect(await namesIn(disk, '/data')).toEqual([]);
});

it("spares the other local brokers and the operator's files", async () => {
  const disk = await diskWith({
    ...stored('release-0.11.0.json.gz'),
    '/data/brokers': null,
    '/data/brokers/2': null,
    '/data/brokers/2/hard-state': '',
    '/data/ledger.jsonl': '',
    '/data/notes-2024': null,
    '/data/notes-2024/plan.txt': '',
    '/data/ledger-20270103': null,
    '/data/ledger-20270103/partition.metadata': base64(
      'topic_id: AAAAAAAAAAAAAAAAAAAABA\ntopic: ledger\n',
    ),
    '/data/copy-0': null,
    '/data/copy-0/partition.metadata': base64('topic_id: AAAAAAAAAAAAAAAAAAAABA\ntopic: ledger\n'),
  });
  await discardFiles(disk, '/data');
  expect(await namesIn(disk, '/data')).toEqual([
    'brokers',
    'copy-0',
    'ledger-20270103',
    'ledger.jsonl',
    'notes-2024',
  ]);
  expect(await namesIn(disk, '/data/brokers/2')).toEqual(['hard-state']);
});

it("does not take a directory of Kafka's for a damaged broker", async () => {
  const disk = await diskWith({
    '/data': null,
    '/data/meta.properties': base64('version=1\nnode.id=1\n'),
    '/data/orders-0': null,
    '/data/orders-0/partition.metadata': base64('version: 0\n'),
  });
  expect(await findOccupant(disk, '/data')).toEqual({ kind: 'none' });
});

it('after a power cut at any point, the broker is whole or cannot start, and a repeat finishes', async () => {
  const disk = await diskWith(stored('release-0.11.0.json.gz'));
  const whole = await namesIn(disk, '/data');
  const cuts: SimDisk[] = [];
  disk.onOperation(() => cuts.push(disk.clone('power'), disk.clone('process')));
  await discardFiles(disk, '/data');
  const kinds = new Set<string>();
  for (const cut of cuts) {
    const { kind } = await findOccupant(cut, '/data');
    kinds.add(kind);
    if (kind === 'broker') expect(await namesIn(cut, '/data')).toEqual(whole);
    if (kind === 'partly-discarded') {
      const advice = 'broker discard 1 --data /data';
      await expect(readMetaProperties(cut, '/data')).rejects.toThrow(advice);
      await expect(requireUnformatted(cut, '/data')).rejects.toThrow(advice);
    }
    if (kind !== 'none') await discardFiles(cut, '/data');
    expect(await namesIn(cut, '/data')).toEqual([]);
  }
  expect(kinds).toContain('partly-discarded');
});
