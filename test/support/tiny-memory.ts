/**
 * A simulated broker's memory for responses, so small that ordinary records go through the spill
 * file. Every slice that comes back from the file is compared with the frame that went in.
 */
import { areSameBytes, joinChunks } from '../../src/base/bytes.ts';
import { listenerMemory, type ListenerMemory } from '../../src/gateway/memory/listener-memory.ts';
import type { UnsentFrame } from '../../src/gateway/memory/unsent-frames.ts';
import type { Clock } from '../../src/platform/clock.ts';
import { type Disk, DiskFault, type DiskFile } from '../../src/platform/disk.ts';
import { SILENT_LOGGER } from '../../src/platform/logger.ts';
import { sleep } from '../../src/platform/timers.ts';
import { DATA_DIRECTORY } from '../../src/sim/sim-cluster.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import type { Simulation } from '../../src/sim/simulation.ts';
import { SpillFile } from '../../src/gateway/memory/spill-file.ts';

const SIZES = { responses: 8000, responseOverflow: 4000, sliceBytes: 512 };

export class TinyMemories {
  /** What came back from the files. */
  comparedBytes = 0;
  wrongSlices = 0;
  diskFaults = 0;
  private readonly isDiskFailing: boolean;

  constructor({ isDiskFailing }: { readonly isDiskFailing: boolean }) {
    this.isDiskFailing = isDiskFailing;
  }

  open(simulation: Simulation, host: string, clock = simulation.clock(host)): ListenerMemory {
    const disk = this.diskOf(simulation.disk(host), simulation.random(`${host}/spill`), clock);
    const file = new SpillFile({ disk, clock, directory: DATA_DIRECTORY });
    const memory = listenerMemory(clock, SIZES, { file, logger: SILENT_LOGGER });
    const { unsent } = memory.responses;
    const [add, nextSlice] = [unsent.add.bind(unsent), unsent.nextSlice.bind(unsent)];
    const originals = new WeakMap<UnsentFrame, Uint8Array>();
    unsent.add = (chunks, ...rest) => {
      const frame = add(chunks, ...rest);
      originals.set(frame, joinChunks(chunks));
      return frame;
    };
    unsent.nextSlice = (frame, hasRoom) => {
      const [at, next] = [frame.sentBytes, nextSlice(frame, hasRoom)];
      if (frame.extent === undefined) return next;
      const compared = (slice: Uint8Array): Uint8Array => {
        const expected = originals.get(frame)!.subarray(at, at + slice.length);
        this.comparedBytes += slice.length;
        if (!areSameBytes(slice, expected)) this.wrongSlices += 1;
        return slice;
      };
      return next instanceof Uint8Array ? compared(next) : next.then(compared);
    };
    return memory;
  }

  /** The spill file's disk is slow, fails, hangs or returns other bytes. That of the logs is sound. */
  private diskOf(disk: Disk, random: SimRandom, clock: Clock): Disk {
    if (!this.isDiskFailing) return disk;
    const strikes = (chance: number): boolean => {
      const isFault = random.chance(chance);
      if (isFault) this.diskFaults += 1;
      return isFault;
    };
    const failing = (file: DiskFile): DiskFile => ({
      size: () => file.size(),
      sync: () => file.sync(),
      close: () => file.close(),
      truncate: (size) => file.truncate(size),
      write: async (position, chunks) => {
        if (strikes(0.2)) throw new DiskFault(random.chance(0.5) ? 'io' : 'no-space', '', 'failed');
        if (strikes(0.05)) await sleep(clock, random.integer(100, 4000));
        await file.write(position, chunks);
      },
      read: (position, length) => file.read(strikes(0.005) ? position + 1 : position, length),
    });
    const open: Disk['open'] = async (path, mode) => failing(await disk.open(path, mode));
    const [remove, freeBytes] = [disk.remove.bind(disk), disk.freeBytes.bind(disk)];
    return { open, remove, freeBytes } as Disk;
  }
}
