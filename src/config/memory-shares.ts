/**
 * Divides a broker's memory (`memory.bytes`) among the heap, the buffers and the caches. Every
 * default that depends on the memory is in this file.
 */
const MIB = 1024 * 1024;

/** The least memory for which the shares are tested. With less, they shrink in proportion. */
export const MEMORY_BYTES_LEAST = 512 * MIB;
/** More memory than this leaves most buffers as they are, because they would gain no speed. */
export const MEMORY_BYTES_AMPLE = 4096 * MIB;

interface Share {
  /** The size in MiB with `MEMORY_BYTES_LEAST` and with `MEMORY_BYTES_AMPLE`. */
  readonly mib: readonly [least: number, ample: number];
  /** The setting that overrides the size. */
  readonly setting?: string;
  /** The part of the memory above `MEMORY_BYTES_AMPLE` that it gets too. Default: none. */
  readonly ofRest?: number;
  /** How many times the size counts toward the sum. Default: 1. */
  readonly times?: number;
}

/** What lies outside the heap. Together it takes at most half of the memory. */
const SHARES = {
  /** Node itself, and buffers that wait for the garbage collector. */
  process: { mib: [52, 160] },
  /** Frames that are still arriving take half as much again, and so do JSON sockets. */
  requests: { mib: [16, 256], setting: 'inflight.max.bytes', times: 2 },
  responses: { mib: [16, 256], setting: 'fetch.buffered.max.bytes' },
  /** The reserve for the single batches that readers get once `responses` is used up. */
  responseOverflow: { mib: [24, 256], ofRest: 1 / 8 },
  /** Batches that wait for the disk. Above half of this, only requests in flight add to them. */
  unsynced: { mib: [48, 256], times: 1 / 2 },
  /** The send queue to one broker. A partition usually has two followers. */
  peerQueue: { mib: [12, 128], times: 2 },
  journal: { mib: [16, 64], setting: 'journal.bytes' },
  /** The newest batches of the logs. The slab pool has as much again for those being written. */
  logCache: { mib: [4, 16], times: 2 },
  indexCache: { mib: [4, 32] },
  keyMap: { mib: [16, 128], setting: 'log.cleaner.dedupe.buffer.size' },
  keyCache: { mib: [8, 64], setting: 'key.cache.max.bytes' },
  shareCache: { mib: [4, 32] },
  archiveCache: { mib: [12, 64] },
  archiveUploads: { mib: [16, 64] },
} as const satisfies Record<string, Share>;

export type ShareName = keyof typeof SHARES;

/** All sizes are in bytes. */
export interface MemoryShares extends Readonly<Record<ShareName, number>> {
  readonly heap: number;
  /** The part of the heap for all replicated state. */
  readonly stateBytesMax: number;
}

export const SHARE_NAMES = Object.keys(SHARES) as ShareName[];

/** The heap that a broker needs for its code and its connections. */
const OWN_HEAP_BYTES = 64 * MIB;

/** An idle WebSocket takes about 20 kB, and 20,000 of them exceed the heap of the smallest broker. */
const CONNECTIONS = { least: 10_000, ample: 20_000 };

/** The sizes that the user has set. */
export type ExplicitSizes = Partial<Record<string, number>>;

export function settingOf(name: ShareName) {
  const share = SHARES[name];
  return 'setting' in share ? share.setting : undefined;
}

export function divideMemory(memoryBytes: number, explicit: ExplicitSizes = {}): MemoryShares {
  const sizes = SHARE_NAMES.map((name) => {
    const setting = settingOf(name);
    return [name, (setting && explicit[setting]) ?? sizeAt(memoryBytes, SHARES[name])];
  });
  return withHeap(Object.fromEntries(sizes) as Record<ShareName, number>, memoryBytes / 2);
}

/**
 * Half of a small heap stays free, because V8 collects garbage only once the heap has grown. With
 * ample memory, state may fill the heap: the limits of the single kinds are the lower ones there.
 */
export function withHeap(sizes: Record<ShareName, number>, heapBytes: number): MemoryShares {
  const heap = Math.floor(heapBytes);
  const ratio = Math.min(Math.max(heap / (MEMORY_BYTES_AMPLE / 2), 1 / 2), 1);
  const stateBytesMax = Math.floor(Math.max(heap - OWN_HEAP_BYTES, heap / 4) * ratio);
  return { ...sizes, heap, stateBytesMax };
}

/** The memory that a broker uses when every share is full. */
export function sumOf(shares: MemoryShares): number {
  const bytesOf = (name: ShareName): number => shares[name] * ((SHARES[name] as Share).times ?? 1);
  return SHARE_NAMES.reduce((sum, name) => sum + bytesOf(name), shares.heap);
}

/** The least memory, from `memoryBytes` upward, that holds all shares. */
export function neededMemory(memoryBytes: number, explicit: ExplicitSizes): number {
  let bytes = Math.max(memoryBytes, MEMORY_BYTES_LEAST);
  for (;;) {
    const missingBytes = sumOf(divideMemory(bytes, explicit)) - bytes;
    if (missingBytes <= 0) return bytes;
    bytes += Math.ceil(missingBytes / MIB) * MIB;
  }
}

/** The default of a setting, as the reference shows it. */
export function defaultOf(name: ShareName): { default: number; defaultDoc: string } {
  const [least, ample] = SHARES[name].mib;
  const defaultDoc = `\`${ample * MIB}\` with 4 GiB of \`memory.bytes\` or more, down to ${least} MiB with 512 MiB`;
  return { default: ample * MIB, defaultDoc };
}

export const CONNECTIONS_MAX_DEFAULT = {
  default: CONNECTIONS.ample,
  defaultDoc: `\`${CONNECTIONS.ample}\` with 1 GiB of \`memory.bytes\` or more, and ${CONNECTIONS.least} with 512 MiB`,
};

export function connectionsMaxAt(memoryBytes: number): number {
  const fitting = Math.ceil((CONNECTIONS.least * memoryBytes) / MEMORY_BYTES_LEAST);
  return Math.min(fitting, CONNECTIONS.ample);
}

function sizeAt(memoryBytes: number, share: Share): number {
  const {
    mib: [least, ample],
    ofRest = 0,
  } = share;
  const restMib = (ofRest * Math.max(memoryBytes - MEMORY_BYTES_AMPLE, 0)) / MIB;
  const above = (memoryBytes - MEMORY_BYTES_LEAST) / (MEMORY_BYTES_AMPLE - MEMORY_BYTES_LEAST);
  const mib =
    above < 0
      ? (least * memoryBytes) / MEMORY_BYTES_LEAST
      : least + (ample - least) * Math.min(above, 1);
  return Math.max(Math.floor(mib + restMib), 1) * MIB;
}
