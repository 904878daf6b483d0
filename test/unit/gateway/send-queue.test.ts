// Goal: whatever a client does with its frames, it gets them intact and others get their memory.
// Method: queues on the simulated network, with a spill file on a simulated disk, in virtual time.
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { SendQueue } from '../../../src/gateway/memory/send-queue.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';

const LIMITS = { bytesMax: 8000, reserveBytes: 4000, sliceBytes: 512 };
const REAL_SLICES = { bytesMax: 4e6, reserveBytes: 4e6, sliceBytes: 32 * 1024 };
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

async function rig(fileBytesMax?: number, limits = LIMITS) {
  const { simulation, clock, run } = simulatedWorld();
  const disk = simulation.disk('broker');
  await run(() => disk.makeDirectory('/data'));
  const file = new SpillFile({ disk, clock, directory: '/data', bytesMax: fileBytesMax });
  const logged: { remote?: string; reason?: string }[] = [];
  const logger = { ...SILENT_LOGGER, warn: (_: string, fields = {}) => void logged.push(fields) };
  const memory = new ResponseMemory(clock, limits, { file, logger });
  const random = simulation.random('frames');
  const address = { host: 'broker', port: 1 };
  const accepted: Connection[] = [];
  await run(() => simulation.network.node('broker').listen(address, (one) => accepted.push(one)));
  const pass = (ms: number) => run(() => sleep(clock, ms));
  const connect = async (name: string, { isPaused = false, isEncrypted = false } = {}) => {
    const socket = await run(() => simulation.network.node(name).connect(address));
    await pass(10);
    const far = Object.assign(accepted.pop()!, { isEncrypted });
    const [sent, received] = [[] as string[], [] as string[]];
    const queue = new SendQueue(far, { clock, memory }, SESSION_LIMITS, {
      giveUp: (reason) => far.close((client.closedFor = reason)),
      flowed: () => undefined,
    });
    const frameOf = (...sizes: number[]): Buffer[] => {
      const chunks = sizes.map((size) =>
        Buffer.from(range(size).map(() => random.integer(0, 255))),
      );
      sent.push(Buffer.concat(chunks).toString('hex'));
      return chunks;
    };
    const send = (...sizes: number[]) => queue.send(frameOf(...sizes));
    const client = { socket, far, queue, sent, received, frameOf, send, closedFor: '' };
    far.handle({ frame() {}, closed: () => queue.stop(), written: () => queue.written() });
    socket.handle({ frame: (one) => received.push(Buffer.from(one).toString('hex')), closed() {} });
    if (isPaused) socket.pause();
    return client;
  };
  const stuck = async (name: string, bytes: number) => {
    const client = await connect(name, { isPaused: true });
    client.send(bytes);
    return client;
  };
  const askForMemory = () => memory.wait((reservation) => reservation.close());
  const { network } = simulation;
  return { askForMemory, network, disk, file, memory, logged, connect, stuck, pass };
}

test('in any order of frames and pauses, each client gets its bytes and all memory is freed', async () => {
  const step = fc.record({
    client: fc.nat(3),
    kind: fc.constantFrom('send', 'send', 'park', 'pause', 'resume'),
    sizes: fc.array(fc.constantFrom(0, 1, 60, 511, 512, 513, 3000), { minLength: 1, maxLength: 4 }),
    ms: fc.constantFrom(0, 0, 1, 30, 1200),
  });
  let fileRuns = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), async (steps) => {
      const { file, memory, connect, pass } = await rig();
      const clients: Awaited<ReturnType<typeof connect>>[] = [];
      for (const at of range(4)) clients.push(await connect(`c${at}`, { isPaused: at < 2 }));
      for (const { client, kind, sizes, ms } of steps) {
        const { socket, queue, send, frameOf } = clients[client]!;
        const parked = kind === 'park' ? queue.park(frameOf(...sizes)) : undefined;
        if (kind === 'send') send(...sizes);
        else if (kind !== 'park') socket[kind]();
        await pass(ms);
        if (parked) queue.send(parked);
      }
      await pass(500);
      expect(memory.isShort).toBe(false);
      if (file.bytes > 0) fileRuns += 1;
      for (const { socket } of clients) socket.resume();
      await pass(10_000);
      for (const { sent, received } of clients) expect(received).toEqual(sent);
      expect([memory.usedBytes, file.bytes]).toEqual([0, 0]);
    }),
    { numRuns: 30 },
  );
  expect(fileRuns).toBeGreaterThan(0);
});

test('a client that keeps up touches no file, although others have filled the sockets', async () => {
  const { file, connect, stuck, pass } = await rig();
  for (const at of range(10)) await stuck(`stuck-${at}`, 3000);
  await pass(500);
  const client = await connect('healthy');
  const reads = vi.spyOn(file, 'read');
  for (const _ of range(20)) {
    client.send(1500);
    await pass(50);
  }
  expect(client.received).toEqual(client.sent);
  expect(reads).not.toHaveBeenCalled();
});

test.each([
  { bytesPerSecond: 50e6, usesFile: false },
  { bytesPerSecond: 5e6, usesFile: true },
])(
  'a frame above the memory moves to the file only if it leaves slowly ($bytesPerSecond B/s)',
  async ({ bytesPerSecond, usesFile }) => {
    const { network, file, connect, pass } = await rig(undefined, REAL_SLICES);
    const { queue, received } = await connect('client');
    network.link('broker', 'client').bytesPerSecondMax = bytesPerSecond;
    queue.send([new Uint8Array(16e6)]);
    await pass(200);
    expect(file.bytes > 0).toBe(usesFile);
    await pass(5000);
    expect(received.length).toBe(1);
  },
);

test('a client that was fast and then stops frees its memory soon', async () => {
  const { network, memory, connect, pass } = await rig(undefined, REAL_SLICES);
  const { queue, socket } = await connect('client');
  network.link('broker', 'client').bytesPerSecondMax = 100e6;
  queue.send([new Uint8Array(24e6)]);
  await pass(100);
  socket.pause();
  await pass(200);
  expect([queue.isEmpty, memory.isShort]).toEqual([false, false]);
});

test.each([
  { isEncrypted: true, stuckClients: 0, largestPart: 16 * 32 * 1024 },
  { isEncrypted: false, stuckClients: 0, largestPart: 32 * 1024 },
  { isEncrypted: true, stuckClients: 1, largestPart: 32 * 1024 },
])(
  'only a TLS socket gets whole reads of the file, if the sockets have room: %j',
  async ({ isEncrypted, stuckClients, largestPart }) => {
    const { file, connect, pass } = await rig(undefined, REAL_SLICES);
    for (const at of range(stuckClients))
      (await connect(`stuck-${at}`, { isPaused: true })).queue.send([
        new Uint8Array(4e6 + REAL_SLICES.sliceBytes),
      ]);
    const { queue, far, received } = await connect('client', { isEncrypted });
    const parts = vi.spyOn(far, 'sendPart');
    const frame = queue.park([new Uint8Array(7e6)]);
    await pass(200);
    expect(file.bytes).toBe(7e6);
    queue.send(frame);
    await pass(5000);
    expect(received.length).toBe(1);
    expect(Math.max(...parts.mock.calls.map(([part]) => part.length))).toBe(largestPart);
  },
);

test('with memory to spare, a stuck client touches no file', async () => {
  const { file, memory, stuck, pass } = await rig();
  await stuck('stuck', 8000);
  await pass(10_000);
  expect([file.bytes, memory.usedBytes]).toEqual([0, 8000]);
});

test('at the limit of the file, the connection that has held most for longest is closed', async () => {
  const { askForMemory, memory, logged, stuck, pass } = await rig(40_000);
  const clients = [await stuck('old-small', 10_000), await stuck('old-large', 25_000)];
  await pass(3000);
  clients.push(await stuck('new-large', 30_000));
  askForMemory();
  await pass(2500);
  expect(clients.map(({ closedFor }) => closedFor !== '')).toEqual([false, true, false]);
  expect(logged).toMatchObject([{ remote: 'old-large', reason: 'the spill file is at its limit' }]);
  expect(memory.isFull).toBe(false);
});

test.each([
  { what: 'fails', reason: 'simulated io' },
  { what: 'hangs', reason: 'took over 2000 ms' },
  { what: 'is nearly full', reason: 'no room on the disk' },
])(
  'if the disk $what, a stuck client is closed only when others have waited for its memory',
  async (one) => {
    const { askForMemory, disk, memory, logged, stuck, pass } = await rig();
    if (one.what === 'fails') disk.failAll('write', 'spill', 'io');
    else if (one.what === 'hangs') disk.stall(1e6);
    else disk.limitFreeBytes(1e6);
    const first = await stuck('first', 11_000);
    await pass(5000);
    const second = await stuck('second', 7000);
    askForMemory();
    await pass(1900);
    expect(first.closedFor).toBe('');
    await pass(200);
    expect([first.closedFor, second.closedFor]).toEqual([
      expect.stringContaining('slow reader'),
      '',
    ]);
    expect(logged).toMatchObject([
      { remote: 'first', reason: expect.stringContaining(one.reason) },
    ]);
    expect(memory.isFull).toBe(false);
  },
);

test('if the disk fills up, only the clients at the end of the file are closed', async () => {
  const { disk, file, stuck, pass } = await rig();
  const first = await stuck('first', 30_000);
  await pass(1000);
  const client = await stuck('stuck', 20_000);
  await pass(1000);
  expect([file.bytes > 40_000, client.closedFor]).toEqual([true, '']);
  disk.limitFreeBytes(64 * 2 ** 20 + 4 * 35_000 - file.bytes);
  await pass(2000);
  expect([first.closedFor, client.closedFor]).toEqual(['', expect.stringContaining('slow reader')]);
  expect(file.bytes).toBeLessThanOrEqual(30_000);
});

test('a client whose bytes cannot be read back is closed, and gets no part of the frame', async () => {
  const { disk, stuck, pass } = await rig();
  const client = await stuck('stuck', 20_000);
  await pass(1000);
  disk.failNext('read', 'spill', 'io', 5);
  client.socket.resume();
  await pass(1000);
  expect([client.received, client.closedFor]).toEqual([[], expect.stringContaining('slow reader')]);
});

test('TLS sockets get whole frames only while the buffers that they keep are within the limit', async () => {
  const { memory, connect, pass } = await rig();
  const clients: Awaited<ReturnType<typeof connect>>[] = [];
  for (const at of range(3)) clients.push(await connect(`tls-${at}`, { isEncrypted: true }));
  const getsWhole = async (at: number): Promise<boolean> => {
    const { send, queue, sent, received } = clients[at]!;
    send(5000);
    const isWhole = queue.isEmpty;
    await pass(100);
    expect(received).toEqual(sent);
    return isWhole;
  };
  const wholes = [];
  for (const at of [0, 1, 2, 0]) wholes.push(await getsWhole(at));
  expect([wholes, memory.usedBytes]).toEqual([[true, true, false, true], 0]);
  clients[0]!.queue.stop();
  expect(await getsWhole(2)).toBe(true);
});

test('a connection that closes still gets the frames that are in memory', async () => {
  const { connect, pass } = await rig();
  const client = await connect('healthy');
  client.send(7000);
  client.send(10);
  expect(client.queue.isEmpty).toBe(false);
  const close = vi.fn(() => client.far.close('the broker is stopping'));
  client.queue.close(close);
  expect(close.mock.calls).toEqual([[true]]);
  await pass(1000);
  expect(client.received).toEqual(client.sent);
});

test('many small responses that wait here make the client congested', async () => {
  const { stuck } = await rig();
  const { queue, send } = await stuck('stuck', 7000);
  for (const _ of range(255)) send(20);
  expect(queue.isCongested).toBe(false);
  send(20);
  expect(queue.isCongested).toBe(true);
});
