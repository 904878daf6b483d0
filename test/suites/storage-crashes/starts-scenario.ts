/**
 * Crash-tests the file named `starts`. A broker uses this file to record the versions of its own
 * data directory, and the latest version that it has seen from each peer.
 *
 * One broker sends its latest version to another, and a crash is simulated at every disk operation.
 * After a crash, the sender must still know every version that it has sent. The receiver must have
 * the last version that it stored, or a newer one.
 */
import assert from 'node:assert/strict';
import { StartHistory, type SeenStart } from '../../../src/host/files/start-history.ts';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { Violation, type Figures } from './statistics.ts';
import { imagesOf } from './images.ts';
import { messageOf } from './log-scenario.ts';

const DATA = '/data';
const TELLER = nodeId(1);
const FORMAT_ID = uuid('AAAAAAAAAAAAAAAAAAAABQ');
const STEPS = 12;

type Check = (image: SimDisk) => Promise<void>;

export async function liveStarts(seed: number, figures: Figures): Promise<void> {
  const random = new SimRandom(seed, 'starts-life');
  const disks = [new SimDisk({ seed }), new SimDisk({ seed: seed + 1 })] as const;
  const told: SeenStart[] = [];
  let stored: SeenStart | undefined;
  const checks: (() => Promise<void>)[] = [];
  let operations = 0;
  const watch = (disk: SimDisk, what: string, checkNow: () => Check): void => {
    disk.onOperation(({ operation, path }) => {
      operations += 1;
      const check = checkNow();
      const after = `starts seed ${seed}, operation ${operations}: ${operation} ${path} of ${what}`;
      for (const image of imagesOf(disk, seed * 100 + operations)) {
        figures.image(image.kind);
        checks.push(() =>
          check(image.disk).catch((error: unknown) => {
            const reason = `${after}, ${image.kind}: ${messageOf(error)}`;
            throw new Violation(reason, { cause: error });
          }),
        );
      }
    });
  };
  for (const disk of disks) {
    await disk.makeDirectory(DATA);
    await disk.syncDirectory('/');
  }
  watch(disks[0], 'the teller', () => {
    const sentSoFar = [...told];
    return (image) => knowsAll(image, sentSoFar, random, figures);
  });
  watch(disks[1], 'the listener', () => {
    const [possible, before] = [[...told], stored];
    return (image) => remembers(image, { told: possible, stored: before }, random, figures);
  });
  let [teller, listener] = await Promise.all(disks.map((disk) => open(disk, random)));
  for (let step = 0; step < STEPS; step += 1) {
    const drawn = random.integer(1, 6);
    if (drawn === 1) teller = await open(disks[0], random);
    if (drawn === 2) listener = await open(disks[1], random);
    const mark = await (drawn <= 3 ? teller!.now() : teller!.markTime());
    told.push({ formatId: FORMAT_ID, ...mark });
    await listener!.remember(TELLER, told.at(-1)!);
    stored = told.at(-1);
    for (const check of checks.splice(0)) await check();
  }
}

function open(disk: SimDisk, random: SimRandom): Promise<StartHistory> {
  return StartHistory.open(disk, DATA, random);
}

async function knowsAll(
  image: SimDisk,
  told: readonly SeenStart[],
  random: SimRandom,
  figures: Figures,
): Promise<void> {
  figures.recoveries += 1;
  const history = await open(image, random);
  const unknown = told.filter((mark) => !history.knows(mark));
  assert.deepEqual(unknown, [], 'it was told and is not known');
  assert.equal(history.outdatedFor, undefined);
}

async function remembers(
  image: SimDisk,
  { told, stored }: { told: readonly SeenStart[]; stored: SeenStart | undefined },
  random: SimRandom,
  figures: Figures,
): Promise<void> {
  figures.recoveries += 1;
  const seen = (await open(image, random)).seenOf(TELLER);
  const possible =
    stored === undefined ? [undefined, ...told] : told.slice(told.lastIndexOf(stored));
  assert.ok(
    possible.some((mark) => mark?.startId === seen?.startId && mark?.mark === seen?.mark),
    `${JSON.stringify(seen)} is older than what was stored`,
  );
}
