import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeRequest } from '../../../src/protocol/kafka/frames.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { HOST } from '../../support/free-ports.ts';
import { showMegabytes } from './figures.ts';
import { residentBytes } from './memory.ts';

const TOPIC = 'much';
const PARTITIONS = 50;
const BATCHES = 10;
/** Just under a topic's default batch size limit of about 1 MiB. */
const BATCH_BYTES = 1_000_000;
const SILENT = 150;
const SLOW = 50;
const SLOW_BYTES_PER_SECOND = 1e6;
/**
 * How long the measurement runs. It exceeds the broker's 30-second timeout for stalled connections,
 * so the consumers that never read are disconnected before it ends.
 */
const MEASURED_MS = 45_000;
const ALONE_MS = 5000;
const SAMPLE_MS = 50;
/**
 * The test fails if the broker uses more memory than this. The limit allows for an idle broker (180
 * MB), plus `fetch.buffered.max.bytes`, plus one batch for each connection.
 */
const MEMORY_MAX = 800e6;

/**
 * Checks that slow consumers do not make the broker use too much memory. One consumer reads as fast
 * as it can, while many others read slowly or not at all. All of them use the Java client's default
 * fetch sizes.
 */
export async function showSlowConsumers(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ brokers: 1 });
  await cluster.createTopic(TOPIC, PARTITIONS);
  await fill(cluster);
  const { kafkaPort } = cluster.place(1);
  const pid = cluster.pidOf(1)!;
  const before = residentBytes(pid);
  const fast = new Consumer(kafkaPort, 0, Infinity);
  await sleep(ALONE_MS);
  const alone = (fast.takeBytes() * 1000) / ALONE_MS;
  tell(`on its own, the fast consumer reads ${showMegabytes(alone)}/s`);
  const others = Array.from(
    { length: SILENT + SLOW },
    (_, at) => new Consumer(kafkaPort, at, at < SILENT ? 0 : SLOW_BYTES_PER_SECOND),
  );
  let most = 0;
  for (const startedAtMs = performance.now(); performance.now() - startedAtMs < MEASURED_MS;) {
    most = Math.max(most, residentBytes(pid));
    await sleep(SAMPLE_MS);
  }
  const among = fast.takeBytes();
  const slow = others.map((consumer) => consumer.takeBytes()).filter((bytes) => bytes > 0);
  for (const consumer of [fast, ...others]) consumer.stop();
  const figures = [
    `${SILENT} consumers that do not read and ${SLOW} that read ${showMegabytes(SLOW_BYTES_PER_SECOND)}/s, each asking for 50 MiB at a time, ${showMegabytes(PARTITIONS * BATCHES * BATCH_BYTES)} in the log:`,
    `the broker uses at most ${showMegabytes(most)} (${showMegabytes(before)} before);`,
    `${slow.length} slow consumers kept reading, and a fast one read ${showMegabytes((among * 1000) / MEASURED_MS)}/s (${showMegabytes(alone)}/s on its own)`,
  ].join(' ');
  if (most > MEMORY_MAX) throw new Error(`more than ${showMegabytes(MEMORY_MAX)}: ${figures}`);
  return figures;
}

async function fill(cluster: ClusterProcesses): Promise<void> {
  const client = await cluster.client(1);
  const value = new Uint8Array(BATCH_BYTES).fill(120);
  for (let n = 0; n < PARTITIONS * BATCHES; n += 1) {
    const records = new BatchBuilder();
    records.append({ key: null, value, timestampMs: Date.now() });
    const request = {
      topic: TOPIC,
      partition: n % PARTITIONS,
      acks: -1,
      timeoutMs: 30_000,
    } as const;
    await client.produce({ ...request, records: records.finish() });
  }
  await client.close();
}

/** Fetches repeatedly from the same offset, and reconnects if the broker closes the connection. */
class Consumer {
  private readonly port: number;
  private readonly offset: number;
  private readonly bytesPerSecond: number;
  private socket: Socket;
  /** The number of bytes of the current fetch response that have not arrived yet. */
  private left = 0;
  private bytes = 0;
  private isStopped = false;

  constructor(port: number, number: number, bytesPerSecond: number) {
    this.port = port;
    this.offset = number % BATCHES;
    this.bytesPerSecond = bytesPerSecond;
    this.socket = this.connect();
  }

  takeBytes(): number {
    const { bytes } = this;
    this.bytes = 0;
    return bytes;
  }

  stop(): void {
    this.isStopped = true;
    this.socket.destroy();
  }

  private connect(): Socket {
    const socket = connect(this.port, HOST);
    socket.on('connect', () => this.ask());
    socket.on('error', () => undefined);
    socket.on('close', () => {
      if (!this.isStopped) this.socket = this.connect();
    });
    if (this.bytesPerSecond === 0) socket.pause();
    else socket.on('data', (piece: Buffer) => this.received(piece));
    return socket;
  }

  private ask(): void {
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({
      partition,
      fetchOffset: this.offset,
      partitionMaxBytes: 1 << 20,
    }));
    const chunks = encodeRequest(
      { name: 'Fetch', version: 12, correlationId: 1, clientId: 'slow' },
      {
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 50 << 20,
        isolationLevel: 0,
        topics: [{ topic: TOPIC, partitions }],
      },
    );
    this.left = 0;
    this.socket.write(Buffer.concat(chunks));
  }

  private received(piece: Buffer): void {
    this.bytes += piece.length;
    // Each response starts with a 4-byte size, so the first chunk shows how many bytes to expect.
    if (this.left === 0) this.left = piece.readUInt32BE(0) + 4;
    this.left -= piece.length;
    if (this.left === 0) this.ask();
    if (this.bytesPerSecond === Infinity) return;
    this.socket.pause();
    const waitMs = Math.max((piece.length * 1000) / this.bytesPerSecond, 1);
    setTimeout(() => this.socket.resume(), waitMs);
  }
}
