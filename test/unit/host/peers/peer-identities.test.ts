// Goal: a broker that comes back with a wiped disk is detected by the other brokers, even if they
// have restarted in the meantime.
import { describe, expect, test } from 'vitest';
import { encodeIdentities, PeerIdentities } from '../../../../src/host/peers/peer-identities.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { StorageRefused } from '../../../../src/storage/unusable-directory-error.ts';

const KNOWN = {
  nodeId: nodeId(2),
  directoryId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'),
  formatId: uuid('AAAAAAAAAAAAAAAAAAAAAg'),
};
const FORMATTED_AGAIN = { ...KNOWN, formatId: uuid('AAAAAAAAAAAAAAAAAAAAAw') };

async function diskWithData(): Promise<SimDisk> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  return disk;
}

describe('the file that stores the identities of the other brokers', () => {
  test('keeps the identity that a broker presented on first contact, even across a power failure', async () => {
    const disk = await diskWithData();
    const identities = await PeerIdentities.open(disk, '/data');
    expect(identities.faultOf(KNOWN)).toBeUndefined();
    await identities.remember(KNOWN);
    disk.crash('power');
    const reopened = await PeerIdentities.open(disk, '/data');
    expect(reopened.faultOf(KNOWN)).toBeUndefined();
    expect(reopened.faultOf(FORMATTED_AGAIN)).toMatch(/different data directory .* may not vote/);
  });

  test("durably stores a broker's identity when a failed write is retried", async () => {
    const disk = await diskWithData();
    const identities = await PeerIdentities.open(disk, '/data');
    disk.failNext('syncDirectory', '/data', 'io');
    await expect(identities.remember(KNOWN)).rejects.toThrow(/simulated io/);
    await identities.remember(KNOWN);
    disk.crash('power');
    const reopened = await PeerIdentities.open(disk, '/data');
    expect(reopened.faultOf(FORMATTED_AGAIN)).toMatch(/may not vote/);
  });

  test('can be reopened after storing the largest legal node id', async () => {
    const disk = await diskWithData();
    const identities = await PeerIdentities.open(disk, '/data');
    await identities.remember({ ...KNOWN, nodeId: nodeId(0x7fff_ffff) });
    await expect(PeerIdentities.open(disk, '/data')).resolves.toBeDefined();
  });

  test('is used to reject a known broker whose data directory was reformatted', async () => {
    const identities = await PeerIdentities.open(await diskWithData(), '/data');
    await identities.remember(KNOWN);
    expect(identities.faultOf(FORMATTED_AGAIN)).toBe(
      'broker 2 has a different data directory than the cluster knows (the disk was wiped or replaced), ' +
        'so it may not vote; the others keep working as a majority. ' +
        'Stop it, discard its data on its host with "npx flotilla broker discard 2 --data DIR", start it with "npx flotilla broker join", then replace the old broker with it: npx flotilla broker replace 2 NEW-ID',
    );
  });

  test('causes an error if it is damaged, instead of being treated as empty', async () => {
    const disk = await diskWithData();
    const identities = await PeerIdentities.open(disk, '/data');
    await identities.remember(KNOWN);
    const file = await disk.open('/data/peers', 'write');
    await file.truncate((await file.size()) - 4);
    await file.close();
    await expect(PeerIdentities.open(disk, '/data')).rejects.toThrow(/peers is damaged/);
  });

  test('is rejected as damaged if any bit is flipped', async () => {
    const disk = await diskWithData();
    await (await PeerIdentities.open(disk, '/data')).remember(KNOWN);
    const size = disk.fileAt('/data/peers')!.size;
    for (let at = 0; at < size * 8; at += 1) {
      const copy = disk.clone('process');
      copy.corrupt('/data/peers', at >> 3, 1 << (at & 7));
      await expect(PeerIdentities.open(copy, '/data'), `bit ${at}`).rejects.toThrow(StorageRefused);
    }
  });

  test('can be read in format version 1, which has no checksum, and is upgraded to the current format', async () => {
    const disk = await diskWithData();
    const row = `${KNOWN.nodeId} ${KNOWN.directoryId} ${KNOWN.formatId}`;
    const file = await disk.open('/data/peers', 'write');
    await file.write(0, [new TextEncoder().encode(`flotilla-peers 1\n${row}\n`)]);
    await file.sync();
    await file.close();
    await disk.syncDirectory('/data');
    const identities = await PeerIdentities.open(disk, '/data');
    expect(identities.faultOf(KNOWN)).toBeUndefined();
    expect(identities.faultOf(FORMATTED_AGAIN)).toMatch(/may not vote/);
    const written = await (await disk.open('/data/peers', 'read')).read(0, 1000);
    expect(written).toEqual(encodeIdentities([KNOWN]));
    disk.crash('power');
    expect((await PeerIdentities.open(disk, '/data')).faultOf(KNOWN)).toBeUndefined();
  });
});
