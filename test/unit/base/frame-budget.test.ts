// Goal: when many connections receive large frames at once, memory use stays bounded and every
// frame eventually completes. A size prefix alone reserves no memory.
// Method: simulated connections receive their frames piece by piece in random order, and pause when
// the memory budget tells them to.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FrameAssembler, frameHeader } from '../../../src/base/frame-assembler.ts';
import { FrameBudget, type BudgetHolder } from '../../../src/base/frame-budget.ts';
import { FrameWatch, PROGRESS_BYTES_MIN } from '../../../src/base/frame-watch.ts';

const MIB = 1024 * 1024;

class Sender implements BudgetHolder {
  mayProceed = true;
  bytes = 0;

  goOn(): void {
    this.mayProceed = true;
  }
}

describe('the memory budget for frames', () => {
  it('is exceeded by only a limited amount and never deadlocks, whatever the order in which bytes arrive', () => {
    const [bytesMax, frameBytes, step] = [100, 60, 10];
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 12 }),
        fc.array(fc.nat(), { minLength: 1, maxLength: 60 }),
        (count, order) => {
          const room = new FrameBudget(bytesMax);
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
            expect(held).toBeLessThanOrEqual(bytesMax + count * step + frameBytes);
          }
        },
      ),
    );
  });

  it('lets only the oldest incomplete frame keep receiving data while the budget is exceeded', () => {
    const room = new FrameBudget(10);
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
    const room = new FrameBudget(4 * MIB);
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
