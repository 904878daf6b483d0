/**
 * Runs random operations on the file that stores Raft terms and votes, and simulates a crash at
 * every disk operation. After each crash, the file must open. For each Raft group, it must contain
 * the last acknowledged state, or a later state that was still being written.
 */
import assert from 'node:assert/strict';
import { nodeId, term, uuid } from '../../../src/model/ids.ts';
import type { HardState } from '../../../src/model/log-entry.ts';
import { partitionKey, type PartitionKey } from '../../../src/model/topic-partition.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import type { HardStateStore } from '../../../src/storage/hard-state.ts';
import { openHardStateStore } from '../../../src/storage/hard-state-store.ts';
import { SILENT } from '../../support/log-entries.ts';
import { FAKE_CLOCK, turnsOfTimers, onSomePlatform } from '../../support/log-rig.ts';
import { Violation, type Figures } from './statistics.ts';
import { afterHardCut, imagesOf, type Image } from './images.ts';
import { messageOf } from './log-scenario.ts';

export const HARD_STATE_PATH = '/data/hard-state';
const GROUPS = 8;
const STEPS = 25;
const REPEATED_EVERY = 5;
/** The number of Raft groups that one large write updates. A few such writes fill the file. */
const BURST = 400;

const TOPIC = uuid('AAAAAAAAAAAAAAAAAAAAAQ');
export const keyOf = (partition: number): PartitionKey =>
  partitionKey({ topicId: TOPIC, partition });

/**
 * The hard states that each Raft group is allowed to have after a crash. Each list starts with the
 * last acknowledged state, followed by the states that are still being written, oldest first.
 */
type Possible = ReadonlyMap<PartitionKey, readonly (HardState | undefined)[]>;

interface TakenImage extends Image {
  readonly after: string;
  readonly possible: Possible;
}

export async function liveHardState(seed: number, figures: Figures): Promise<void> {
  const run = new HardStateRun(seed);
  await run.begin();
  for (let left = STEPS; left > 0 && !figures.isEnough; left -= 1) {
    await run.step();
    for (const image of run.taken.splice(0)) await checkImage(image, figures);
  }
}

class HardStateRun {
  readonly taken: TakenImage[] = [];
  private readonly seed: number;
  private readonly random: SimRandom;
  private readonly possible = new Map<PartitionKey, (HardState | undefined)[]>();
  private disk: SimDisk;
  private store!: HardStateStore;
  private operations = 0;
  private isWatching = false;

  constructor(seed: number) {
    this.seed = seed;
    this.random = new SimRandom(seed, 'hard-state-life');
    this.disk = onSomePlatform(new SimDisk({ seed }), seed);
  }

  async begin(): Promise<void> {
    await this.disk.makeDirectory('/data');
    await this.disk.syncDirectory('/');
    this.watch();
    this.store = await openStore(this.disk, true);
    this.isWatching = true;
  }

  async step(): Promise<void> {
    const { random } = this;
    const drawn = random.integer(1, 12);
    if (drawn <= 7) {
      const written = this.write(drawn === 7 ? BURST : random.integer(1, 4));
      if (random.chance(0.1)) await this.fillForAWhile();
      await written;
    } else if (drawn === 8) await this.forget();
    else if (drawn === 9) this.writeUnawaited();
    else if (drawn === 10) await this.restart();
    else await this.crash();
  }

  private async fillForAWhile(): Promise<void> {
    const { disk } = this;
    disk.isFull = true;
    await turnsOfTimers(2);
    disk.isFull = false;
  }

  private watch(): void {
    const { disk } = this;
    disk.onOperation(({ operation, path }) => {
      if (disk !== this.disk || !this.isWatching) return;
      this.operations += 1;
      const after = `hard-state seed ${this.seed}, operation ${this.operations}: ${operation} ${path}`;
      const possible = new Map([...this.possible].map(([key, states]) => [key, [...states]]));
      for (const image of imagesOf(disk, this.seed * 1000 + this.operations)) {
        this.taken.push({ ...image, after, possible });
      }
    });
  }

  /**
   * Writes the hard state of `groups` Raft groups. The writes start in the same event loop turn, so
   * they are stored as one block of the file.
   */
  private async write(groups: number): Promise<void> {
    const first = this.random.integer(0, GROUPS - 1);
    await Promise.all(Array.from({ length: groups }, (_, i) => this.put(keyOf(first + i))));
  }

  private writeUnawaited(): void {
    void this.put(keyOf(this.random.integer(0, GROUPS - 1))).catch(() => undefined);
  }

  private async put(key: PartitionKey): Promise<void> {
    const before = this.possible.get(key)?.at(-1);
    const currentTerm = term((before?.currentTerm ?? 0) + this.random.integer(0, 2));
    const isVoteKept = before?.currentTerm === currentTerm && before.votedFor !== undefined;
    const drawn = this.random.chance(0.7) ? nodeId(this.random.integer(1, 5)) : undefined;
    const next = { currentTerm, votedFor: isVoteKept ? before.votedFor : drawn };
    this.inFlight(key, next);
    const { disk } = this;
    await this.store.write(key, next);
    if (disk === this.disk) this.promised(key, next);
  }

  private async forget(): Promise<void> {
    const key = keyOf(this.random.integer(0, GROUPS - 1));
    if (this.possible.get(key)?.at(-1) === undefined) return;
    this.inFlight(key, undefined);
    await this.store.forget(key);
    this.promised(key, undefined);
  }

  private async restart(): Promise<void> {
    await this.store.close();
    this.store = await openStore(this.disk);
    this.settle();
  }

  private async crash(): Promise<void> {
    const kind = this.random.chance(0.5) ? 'process' : 'power';
    this.disk = this.disk.clone(kind);
    this.watch();
    this.store = await openStore(this.disk);
    this.settle();
  }

  /** Asks the store which of the writes in flight survived. */
  private settle(): void {
    for (const [key, states] of this.possible) {
      const found = this.store.read(key);
      assert.ok(
        states.some((state) => isSame(state, found)),
        `${key} after a restart`,
      );
      this.possible.set(key, [found]);
    }
  }

  private inFlight(key: PartitionKey, state: HardState | undefined): void {
    const states = this.possible.get(key) ?? [undefined];
    this.possible.set(key, [...states, state]);
  }

  private promised(key: PartitionKey, state: HardState | undefined): void {
    const states = this.possible.get(key)!;
    this.possible.set(key, states.slice(states.lastIndexOf(state)));
  }
}

async function checkImage(image: TakenImage, figures: Figures): Promise<void> {
  figures.image(image.kind);
  try {
    const store = await recover(image.disk, image.possible, figures);
    if (figures.images % REPEATED_EVERY !== 0) return;
    figures.count('also', 'recovered twice');
    const settled = new Map([...image.possible.keys()].map((key) => [key, [store.read(key)]]));
    await recover(afterHardCut(image.disk), settled, figures);
  } catch (error) {
    throw new Violation(`${image.after}, ${image.kind}: ${messageOf(error)}`, { cause: error });
  }
}

async function recover(
  disk: SimDisk,
  possible: Possible,
  figures: Figures,
): Promise<HardStateStore> {
  figures.recoveries += 1;
  const store = await openStore(disk);
  for (const [key, states] of possible) {
    const found = store.read(key);
    if (states.some((state) => isSame(state, found))) continue;
    assert.fail(`id ${key} has ${show(found)}, which is none of ${states.map(show).join(' ')}`);
  }
  return store;
}

function openStore(disk: SimDisk, create = false): Promise<HardStateStore> {
  return openHardStateStore({
    disk,
    path: HARD_STATE_PATH,
    logger: SILENT,
    clock: FAKE_CLOCK,
    create,
  });
}

export function isSame(a: HardState | undefined, b: HardState | undefined): boolean {
  return a?.currentTerm === b?.currentTerm && a?.votedFor === b?.votedFor;
}

function show(state: HardState | undefined): string {
  return state === undefined ? 'nothing' : `${state.currentTerm}/${state.votedFor ?? '-'}`;
}
