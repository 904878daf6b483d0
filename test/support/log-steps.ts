/**
 * The steps of randomized log tests. Each is applied to the log and to its model, which must then
 * agree.
 */
import assert from 'node:assert/strict';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  position,
  showPosition,
  type Position,
} from '../../src/model/log-position.ts';
import { partOf } from '../../src/model/compaction-gap-entry.ts';
import { baseOffsetAt, replaceRecords } from '../../src/record/batch-header.ts';
import { configurationOf } from './log-entries.ts';
import { SMALL, type LogRig, type KeptAtOnce } from './log-rig.ts';

export type Step =
  | { kind: 'append'; batches: number; records: number; valueBytes: number }
  | { kind: 'marker'; isConfiguration: boolean }
  | { kind: 'gap'; offsets: number }
  | { kind: 'rewrite'; share: number; salt: number }
  | { kind: 'close-segment' }
  | { kind: 'wait' }
  | { kind: 'turns'; count: number }
  | { kind: 'truncate'; share: number }
  | { kind: 'retention'; bytes: number }
  | { kind: 'compact'; share: number }
  | { kind: 'reset'; distance: number; ordinal: number }
  | { kind: 'read'; share: number; upTo: number }
  | { kind: 'checkpoint' }
  | { kind: 'restart'; tailCacheBytes: number }
  | { kind: 'crash'; how: 'process' | 'power' };

export interface LogWorld {
  readonly rig: LogRig;
  /**
   * The position up to which the test treats the log as committed. As in Raft, the test never
   * truncates committed entries. Retention and compaction steps advance this position, because they
   * work only on committed entries.
   */
  committed: Position;
  /**
   * The log stores a state snapshot whenever its start position moves. This lists those snapshots
   * and their positions, oldest first.
   */
  states: readonly { readonly at: Position; readonly state: Uint8Array }[];
  /**
   * The checkpoints that could be on disk after a crash, oldest first. There is more than one while
   * a checkpoint write or a log reset is in progress.
   */
  checkpoints: readonly (Uint8Array | undefined)[];
}

export function newLogWorld(rig: LogRig): LogWorld {
  return {
    rig,
    committed: position(0, 0),
    states: [{ at: position(0, 0), state: new Uint8Array(0) }],
    checkpoints: [undefined],
  };
}

export function pick<T>(items: readonly T[], share: number): T {
  return items[Math.min(items.length - 1, Math.floor(share * items.length))]!;
}

export async function perform(world: LogWorld, one: Step): Promise<void> {
  await execute(world, one);
  checkAnswers(world.rig);
}

/**
 * Applies one step of a randomized test to the log. If the log suffers a failure during the step,
 * the step either throws or has no effect.
 */
export async function execute(world: LogWorld, one: Step): Promise<void> {
  const { rig } = world;
  const { log, maker } = rig;
  if (one.kind === 'append') {
    rig.append(maker.batches(one.batches, one));
  } else if (one.kind === 'marker') {
    rig.append([one.isConfiguration ? maker.configuration(1, 2) : maker.termStart()]);
  } else if (one.kind === 'gap') {
    rig.append([maker.gap(one.offsets)]);
  } else if (one.kind === 'rewrite') {
    await rig.recorder.synced();
    world.committed = log.lastPosition;
    const range = log.rewriter.next(pick(rig.boundaries, one.share), world.committed);
    if (range !== undefined) await rig.rewrite(range, keepSome(one.salt));
  } else if (one.kind === 'close-segment') {
    await log.rewriter.closeOpen();
  } else if (one.kind === 'wait') {
    await rig.recorder.synced();
  } else if (one.kind === 'turns') {
    for (let i = 0; i < one.count; i += 1) await Promise.resolve();
  } else if (one.kind === 'truncate') {
    const allowed = rig.places.filter((boundary) => isAtOrBefore(world.committed, boundary));
    const to = pick(allowed, one.share);
    if (isBefore(to, log.lastPosition)) rig.truncate(to);
  } else if (one.kind === 'retention') {
    await rig.recorder.synced();
    world.committed = log.lastPosition;
    log.configure({ ...SMALL, retentionBytes: one.bytes });
    await log.enforceRetention(0, world.committed, () => log.baseState);
  } else if (one.kind === 'compact') {
    await rig.recorder.synced();
    const at = pick(rig.boundaries, one.share);
    if (isBefore(world.committed, at)) world.committed = at;
    if (isBefore(log.base.position, at)) {
      await log.compactTo(rig.baseAt(at), stateAt(world, at));
    }
  } else if (one.kind === 'reset') {
    await reset(world, one.distance, one.ordinal);
  } else if (one.kind === 'checkpoint') {
    await storeCheckpoint(world);
  } else if (one.kind === 'read') {
    await read(world, one);
  } else {
    await restart(world, one);
  }
}

/** Keeps a third of the batches, removes a third, and empties the rest. */
export function keepSome(salt: number): KeptAtOnce {
  return (batch) => {
    const drawn = ((baseOffsetAt(batch) + 1) * (2 * salt + 1)) % 3;
    if (drawn === 0) return undefined;
    return drawn === 1 ? batch : replaceRecords(batch, new Uint8Array(0), 0, 0);
  };
}

/**
 * Creates a fake state machine snapshot for the position `at`, and adds it to `world.states`. The
 * snapshot contains a counter and the position, so that the test can tell snapshots apart.
 */
function stateAt(world: LogWorld, at: Position): Uint8Array {
  const state = new TextEncoder().encode(`${world.states.length} at ${showPosition(at)}`);
  world.states = [...world.states, { at, state }];
  return state;
}

async function storeCheckpoint(world: LogWorld): Promise<void> {
  const { rig } = world;
  const checkpoint = new TextEncoder().encode(`${rig.log.lastPosition.nextOffset}`.repeat(9));
  world.checkpoints = [...world.checkpoints, checkpoint];
  await rig.log.storeCheckpoint(checkpoint);
  world.checkpoints = [checkpoint];
}

async function reset(world: LogWorld, distance: number, ordinal: number): Promise<void> {
  const { rig } = world;
  const at = position(rig.log.lastPosition.nextOffset + distance, ordinal);
  const base = { position: at, term: rig.maker.term, configuration: configurationOf(5) };
  const before = rig.recorder.resets.length;
  world.checkpoints = [...world.checkpoints, undefined];
  rig.reset(base, at.nextOffset, stateAt(world, at));
  await rig.recorder.until(() => rig.recorder.resets.length > before);
  world.committed = at;
  world.checkpoints = [undefined];
}

async function read({ rig }: LogWorld, one: Step & { kind: 'read' }): Promise<void> {
  const from = pick(rig.places, one.share);
  const upTo = pick(rig.places, one.upTo);
  const wanted = rig.now.entries.flatMap((entry) => partOf(entry, from, upTo) ?? []);
  assert.deepEqual(await rig.log.readEntries(from, upTo), wanted);
}

async function restart(world: LogWorld, one: Step & { kind: 'restart' | 'crash' }): Promise<void> {
  const { rig } = world;
  if (one.kind === 'restart') {
    await rig.log.close();
    await rig.reopen({ tailCacheBytes: one.tailCacheBytes });
  } else {
    // Simulate the crash by reopening the log on a copy of the disk. The old log is never closed,
    // but its writes cannot reach the copy.
    rig.moveTo(rig.disk.clone(one.how));
    await rig.reopen();
  }
  const { base, lastPosition } = rig.log;
  if (isBefore(lastPosition, world.committed)) world.committed = lastPosition;
  world.states = world.states.filter(({ at }) => isAtOrBefore(at, base.position));
  world.checkpoints = [rig.log.checkpoint];
}

function checkAnswers(rig: LogRig): void {
  const { log } = rig;
  assert.deepEqual(rig.recorder.failures, []);
  const last = rig.boundaries.at(-1)!;
  assert.deepEqual(log.lastPosition, last);
  assert.deepEqual(log.base.position, rig.now.base.position);
  for (let n: number = log.base.position.nextOffset; n <= last.nextOffset; n += 3) {
    const found = log.boundaryAtOrBefore(position(n, 1));
    assert.ok(rig.boundaries.some((boundary) => isSamePosition(boundary, found)));
  }
  let at = log.base.position;
  while (isBefore(at, last)) {
    const { end } = log.boundaryAfter(at, 700);
    assert.ok(rig.boundaries.some((boundary) => isSamePosition(boundary, end)));
    assert.ok(isBefore(at, end));
    at = end;
  }
}
