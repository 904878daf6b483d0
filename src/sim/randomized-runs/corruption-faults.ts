/**
 * Faults that corrupt data on the disk of the one broker that the run has chosen for corruption
 * (`DamagedBroker`). Usually the broker is also killed, and has to restart with the corrupted data.
 */
import { SECTOR_BYTES } from '../disk-tree.ts';
import type { SimRandom } from '../sim-random.ts';
import type { DamageTarget } from './damage-targets.ts';
import { damageTargets } from './damage-targets.ts';
import type { DamagedBroker } from './damaged-broker.ts';
import type { FaultContext } from './fault-context.ts';

/** The maximum number of attempts to find a corruption that changes anything. */
const DRAWS = 20;
/**
 * The kinds of files to corrupt. One kind is picked at random, in proportion to its `weight`.
 *
 * A broker might never start again after its `hard-state`, `meta.properties` or `peers` file has
 * been corrupted.
 */
const KINDS: readonly { readonly names: RegExp; readonly weight: number }[] = [
  { names: /\.log$/, weight: 12 },
  { names: /\.(index|timeindex)$/, weight: 3 },
  {
    names: /\/(log-start|producer-state|clean-stop|rewrite|reset|partition\.metadata)$/,
    weight: 3,
  },
  { names: /^\/data\/(hard-state|meta\.properties|peers)$/, weight: 2 },
];
const WEIGHT = KINDS.reduce((sum, { weight }) => sum + weight, 0);

interface Corruption {
  readonly at: number;
  readonly bytes: Uint8Array;
}

type Damage = (
  target: DamageTarget,
  random: SimRandom,
  all: readonly DamageTarget[],
) => Corruption | undefined;

export function flipBit(context: FaultContext): boolean {
  return corrupt(context, ({ node, end }, random) => {
    const at = random.integer(0, end - 1);
    const byte = node.readDurable(at, 1)[0]!;
    return { at, bytes: Uint8Array.of(byte ^ (1 << random.integer(0, 7))) };
  });
}

/** Overwrites a sector with one from another file, or from elsewhere in the same file. */
export function misdirectWrite(context: FaultContext): boolean {
  return corrupt(context, (target, random, all) => {
    const from = all[random.integer(0, all.length - 1)]!.node;
    const sector = drawSector(target, random);
    const source = random.integer(0, Math.ceil(from.durableSize / SECTOR_BYTES) - 1);
    if (sector === undefined) return undefined;
    const bytes = new Uint8Array(SECTOR_BYTES);
    bytes.set(from.readDurable(source * SECTOR_BYTES, SECTOR_BYTES));
    return within(target, sector, bytes);
  });
}

/**
 * Simulates a synced write that never reached the medium, by restoring the sector's previous
 * content.
 */
export function loseWrite(context: FaultContext): boolean {
  return corrupt(context, (target, random) => {
    const sector = drawSector(target, random);
    const bytes = sector === undefined ? undefined : target.node.staleSector(sector);
    return bytes && within(target, sector!, bytes);
  });
}

/**
 * Picks a random sector that lies entirely within the range that may be corrupted. If that range
 * reaches the end of the file, the file's last, partial sector can be picked too.
 */
function drawSector({ node, end }: DamageTarget, random: SimRandom): number | undefined {
  const count =
    end === node.durableSize ? Math.ceil(end / SECTOR_BYTES) : Math.floor(end / SECTOR_BYTES);
  return count === 0 ? undefined : random.integer(0, count - 1);
}

function within({ node }: DamageTarget, sector: number, bytes: Uint8Array): Corruption {
  const at = sector * SECTOR_BYTES;
  return { at, bytes: bytes.slice(0, node.durableSize - at) };
}

function corrupt({ world, random }: FaultContext, damage: Damage): boolean {
  const { fleet, simulation } = world;
  const { damaged } = world.checks;
  if (damaged === undefined || !fleet.isUp(damaged.id)) return false;
  const targets = damageTargets(damaged.disk, fleet.hostedLogs(damaged.id));
  for (let n = 0; n < DRAWS; n += 1) {
    const target = drawTarget(targets, random);
    const corrupted = target && damage(target, random, targets);
    if (corrupted === undefined || !changesAnything(target!, corrupted)) continue;
    const { path, node } = target!;
    node.damage(corrupted.at, corrupted.bytes);
    damaged.hit({ path, node, ...corrupted });
    simulation.trace(`swarm: ${path} of ${damaged.id} is corrupted at ${corrupted.at}`);
    maybeKillDamaged({ world, random }, damaged);
    return true;
  }
  return false;
}

function drawTarget(targets: readonly DamageTarget[], random: SimRandom): DamageTarget | undefined {
  let drawn = random.integer(1, WEIGHT);
  const kind = KINDS.find(({ weight }) => (drawn -= weight) <= 0)!;
  const named = targets.filter(({ path }) => kind.names.test(path));
  // Prefer the last segment, because a starting broker reads all of it. For older segments, the
  // broker reads only the indexes.
  const last = named.filter(({ isLastSegment }) => isLastSegment);
  const among = last.length > 0 && random.chance(0.5) ? last : named;
  return among.length === 0 ? undefined : among[random.integer(0, among.length - 1)];
}

function changesAnything({ node }: DamageTarget, { at, bytes }: Corruption): boolean {
  return node.readDurable(at, bytes.length).some((byte, i) => byte !== bytes[i]);
}

/**
 * Chooses at random whether to kill the broker with the corrupted disk immediately, within two
 * seconds, or not at all.
 */
function maybeKillDamaged({ world, random }: FaultContext, { id }: DamagedBroker): void {
  const { fleet, simulation } = world;
  const kind = random.chance(0.5) ? 'power' : 'process';
  const how = random.integer(0, 3);
  if (how === 3) return;
  if (how < 2) return fleet.kill(id, kind);
  simulation.after(random.integer(10, 2000), () => {
    if (!world.isRepairing && fleet.isUp(id)) fleet.kill(id, kind);
  });
}
