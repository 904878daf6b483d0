// Goal: when many connections receive large frames at once, memory use stays bounded and every
// frame eventually completes. A size prefix alone reserves no memory.
// Method: simulated connections receive their frames piece by piece in random order, and pause when
// the memory budget tells them to.
import { randomBytes } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FrameAssembler, frameHeader } from '../../../src/base/frame-assembler.ts';
import { FrameBudget, type BudgetHolder } from '../../../src/gateway/memory/frame-budget.ts';
import { FrameWatch, PROGRESS_BYTES_MIN } from '../../../src/gateway/memory/frame-watch.ts';
import { SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

const MIB = 1024 * 1024;

class Sender implements BudgetHolder {
  mayProceed = true;
  bytes = 0;

  goOn(): void {
    this.mayProceed = true;
  }

  takeArrived(): never {
    throw new Error('There is no file.');
  }

  stalled(): never {
    throw new Error('No time passes.');
  }
}

const NO_TIME = { clock: new ManualClock() };

describe('the memory budget for frames', () => {
  it('is exceeded by only a limited amount and never deadlocks, whatever the order in which bytes arrive', async () => {
    const [bytesMax, frameBytes, step] = [100, 60, 10];
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 12 }),
        fc.array(fc.nat(), { minLength: 1, maxLength: 60 }),
        (count, order) => {
          const room = new FrameBudget(bytesMax, NO_TIME);
          const senders = Array.from({ length: count }, () => new Sender());
          let whole = 0;
          for (let turn = 0; whole < count; turn += 1) {
            const able = senders.filter(
              ({ mayProceed, bytes }) => mayProceed && bytes < frameBytes,
            );
            expect(able.length, 'somebody gets on').toBeGreaterThan(0);
            const sender = able[order[turn % order.length]! % able.length]!;
            sender.bytes += step;
            if (sender.bytes < frameBytes) sender.mayProceed = room.hold(sender, sender.bytes);
            else {
              whole += 1;
              room.release(sender);
            }
            const partial = senders.filter(({ bytes }) => bytes < frameBytes);
            const held = partial.reduce((sum, { bytes }) => sum + bytes, 0);
            const shares = senders.reduce((sum, _, at) => sum + bytesMax / (at + 1), 0);
            expect(held).toBeLessThanOrEqual(shares + count * step + frameBytes);
          }
        },
      ),
    );
  });

  it('lets only the oldest incomplete frame keep receiving data while the budget is exceeded', () => {
    const room = new FrameBudget(10, NO_TIME);
    const [first, second, third] = [new Sender(), new Sender(), new Sender()];
    expect(room.hold(first, 6)).toBe(true);
    second.mayProceed = room.hold(second, 6);
    third.mayProceed = room.hold(third, 6);
    expect([second.mayProceed, third.mayProceed]).toEqual([false, false]);
    expect(room.hold(first, 20)).toBe(true);
    room.release(first);
    // The other two hold 12 bytes, which is still too much for both to continue.
    expect([second.mayProceed, third.mayProceed]).toEqual([true, false]);
    room.release(second);
    expect(third.mayProceed).toBe(true);
  });

  it('never pauses a frame below its equal share', () => {
    const room = new FrameBudget(100, NO_TIME);
    const [large, small] = [new Sender(), new Sender()];
    room.hold(large, 500);
    expect([room.hold(small, 49), room.hold(small, 50)]).toEqual([true, false]);
  });
});

describe('uploads that share a budget of 4 MiB', () => {
  const FRAME = randomBytes(6 * MIB);
  const PIECE_BYTES = 50_000;

  async function uploads({ hasFile = true } = {}) {
    const { simulation, clock, run } = simulatedWorld();
    const disk = simulation.disk('broker');
    await run(() => disk.makeDirectory('/data'));
    const file = new SpillFile({ disk, clock, directory: '/data' });
    const room = new FrameBudget(4 * MIB, { clock, file: hasFile ? file : undefined });
    /** Resolves with 'intact', or with why it was closed. `pauseMs` gives the pause after a piece. */
    const upload = async (pauseMs: (sentBytes: number) => number = () => 0): Promise<string> => {
      const assembler = new FrameAssembler(100 * MIB);
      let wake = (): void => undefined;
      let reason: string | undefined;
      const stuck = (why: string): void => ((reason = why), watch.ended(), wake());
      const setTimer = (afterMs: number, fire: () => void) => {
        const timer = clock.setTimer(afterMs, fire);
        return () => timer.cancel();
      };
      const watch = new FrameWatch(
        { frameMsMax: 30_000, room },
        { assembler, setTimer, stuck, goOn: () => wake() },
      );
      assembler.push(frameHeader(FRAME.length));
      for (let at = 0; ; at += PIECE_BYTES) {
        if (reason !== undefined) return reason;
        assembler.push(FRAME.subarray(at, at + PIECE_BYTES));
        const frame = watch.next();
        if (frame) return FRAME.equals(frame) ? 'intact' : 'damaged';
        if (!watch.update(true, PIECE_BYTES))
          await new Promise<void>((resolve) => (wake = resolve));
        await sleep(clock, pauseMs(at));
      }
    };
    const timed = async (): Promise<[string, boolean]> => {
      const startedMs = clock.monotonic();
      return [await run(upload), clock.monotonic() - startedMs < 2000];
    };
    const pass = (ms: number) => run(() => sleep(clock, ms));
    return {
      disk,
      file,
      upload,
      timed,
      pass,
      end: (one: Promise<string>) => simulation.run(one, 1e6),
    };
  }

  const stalls = (sentBytes: number): number => (sentBytes > 5 * MIB ? 20_000 : 0);
  const thin = (sentBytes: number): number => (sentBytes > 5 * MIB ? 3000 : 0);

  it('a fast one does not wait for thin ones, which finish too', async () => {
    const { file, upload, timed, pass, end } = await uploads();
    const slow = [upload(thin), upload(thin), upload(thin)];
    await pass(2000);
    expect(await timed()).toEqual(['intact', true]);
    for (const one of slow) expect(await end(one)).toBe('intact');
    await pass(2000);
    expect(file.bytes).toBe(0);
  });

  it('fast ones take turns without the file', async () => {
    const { disk, upload, end } = await uploads();
    const operations: string[] = [];
    disk.onOperation(({ operation }) => void operations.push(operation));
    // Each takes 125 ms, so the last one waits for over a second.
    const all = Array.from({ length: 12 }, () => upload(() => 1));
    for (const one of all) expect(await end(one)).toBe('intact');
    expect(operations).toEqual([]);
  });

  it('a fast one does not follow an older one into the file', async () => {
    const { disk, file, upload, pass, end } = await uploads();
    const first = upload((sentBytes) => (sentBytes === 5_500_000 ? 1000 : 0));
    await pass(200);
    void upload(thin);
    await pass(1500);
    expect([await end(first), file.bytes > 0]).toEqual(['intact', true]);
    const operations: string[] = [];
    disk.onOperation(({ operation }) => void operations.push(operation));
    expect(await end(upload(() => 1))).toBe('intact');
    expect(operations).toEqual([]);
  });

  it.each([true, false])(
    'a stalled one is closed once another waits (file: %s)',
    async (hasFile) => {
      const { upload, timed, pass, end } = await uploads({ hasFile });
      const stalled = upload(stalls);
      await pass(6000);
      expect(await timed()).toEqual(['intact', true]);
      expect(await end(stalled)).toContain('while others waited');
    },
  );

  it('a stalled one finishes if no other waits', async () => {
    const { upload, end } = await uploads();
    expect(await end(upload((sentBytes) => (sentBytes === 5_500_000 ? 20_000 : 0)))).toBe('intact');
  });

  it('one whose write fails waits for its turn, and loses nothing', async () => {
    const { disk, upload, pass, end } = await uploads();
    const slow = upload(thin);
    await pass(2000);
    disk.failNext('write', 'spill', 'io', 3);
    expect([await end(upload()), await end(slow)]).toEqual(['intact', 'intact']);
  });

  it('one that cannot be read back is closed', async () => {
    const { disk, file, upload, pass, end } = await uploads();
    void upload(thin);
    await pass(2000);
    disk.failNext('read', 'spill', 'io', 3);
    expect(await end(upload())).toContain('simulated io');
    await pass(2000);
    expect(file.bytes).toBe(0);
  });
});

describe('an incomplete frame', () => {
  function watched(room?: FrameBudget) {
    const assembler = new FrameAssembler(100 * MIB);
    const reasons: string[] = [];
    let timer: (() => void) | undefined;
    const watch = new FrameWatch(
      { frameMsMax: 1000, room },
      {
        assembler,
        setTimer: (_, fire) => {
          timer = fire;
          return () => (timer = undefined);
        },
        stuck: (reason) => reasons.push(reason),
        goOn: () => undefined,
      },
    );
    const receive = (bytes: Uint8Array): boolean => {
      assembler.push(bytes);
      expect(assembler.next()).toBeUndefined();
      return watch.update(true);
    };
    return { receive, reasons, timeOut: () => timer!() };
  }

  it('reserves no memory for bytes that a frame header declares but that have not arrived yet', () => {
    const room = new FrameBudget(4 * MIB, NO_TIME);
    const announcing = Array.from({ length: 50 }, () => watched(room));
    for (const { receive } of announcing) expect(receive(frameHeader(100 * MIB))).toBe(true);
    const sending = watched(room);
    expect(sending.receive(frameHeader(100 * MIB))).toBe(true);
    expect(sending.receive(new Uint8Array(3 * MIB))).toBe(true);
    const next = watched(room);
    next.receive(frameHeader(100 * MIB));
    expect(next.receive(new Uint8Array(3 * MIB))).toBe(false);
  });

  it('times out only if too few bytes arrive within one timeout period', () => {
    const { receive, reasons, timeOut } = watched();
    receive(frameHeader(MIB));
    receive(new Uint8Array(PROGRESS_BYTES_MIN));
    timeOut();
    expect(reasons).toEqual([]);
    receive(new Uint8Array(10));
    timeOut();
    expect(reasons).toEqual([
      'a frame was not complete within 1000 ms: 262154 of 1048576 bytes arrived',
    ]);
  });
});
