import { joinChunks } from '../base/bytes.ts';
import { invariant } from '../base/invariant.ts';
import { DiskFault, type DiskFile } from '../platform/disk.ts';
import { checksumOf } from './byte-chunks.ts';
import type { DiskEngine, Work } from './disk-engine.ts';
import type { DiskCapacity } from './disk-capacity.ts';
import type { FileNode } from './disk-tree.ts';
import type { Lifetime } from './lifetime.ts';
import type { SimRandom } from './sim-random.ts';

export interface SimFileOptions {
  readonly engine: DiskEngine;
  readonly node: FileNode;
  readonly path: string;
  readonly isWritable: boolean;
  /**
   * If true, each write is durable when it completes (write-through mode). The simulation performs
   * the write and then a separate sync, so a crash can happen between the two. That is the weakest
   * implementation that a real system could have.
   */
  readonly isWriteThrough: boolean;
  readonly random: SimRandom;
  readonly capacity: DiskCapacity;
  readonly closed: () => void;
}

export class SimFile implements DiskFile {
  private isClosed = false;
  private readonly inFlight = new Set<Promise<unknown>>();

  private readonly options: SimFileOptions;
  private readonly lifetime: Lifetime;

  constructor(options: SimFileOptions) {
    this.options = options;
    this.lifetime = options.engine.lifetime;
  }

  size(): Promise<number> {
    return this.use('size', { isChange: false, effect: () => this.options.node.size });
  }

  read(position: number, length: number): Promise<Uint8Array> {
    const effect = (): Uint8Array => this.options.node.read(position, length);
    return this.use('read', { bytes: length, isChange: false, effect });
  }

  write(position: number, chunks: readonly Uint8Array[]): Promise<void> {
    const written = this.writeOnly(position, chunks);
    return this.options.isWriteThrough ? written.then(() => this.sync()) : written;
  }

  private writeOnly(position: number, chunks: readonly Uint8Array[]): Promise<void> {
    const { random } = this.options;
    const bytes = joinChunks(chunks);
    const checksum = checksumOf(chunks);
    const keepPart = (): void => {
      this.writeWhatFits(position, bytes.slice(0, random.integer(0, bytes.length)));
    };
    const effect = (): void => {
      invariant(checksumOf(chunks) === checksum, 'bytes in flight to the disk do not change');
      if (this.writeWhatFits(position, bytes)) return;
      throw new DiskFault('no-space', this.options.path, 'the simulated disk is full');
    };
    return this.change('write', {
      bytes: bytes.length,
      effect,
      whenFailed: keepPart,
      whenKilled: keepPart,
    });
  }

  /** Writes as many of the bytes as the disk has space for. Returns false if some did not fit. */
  private writeWhatFits(position: number, bytes: Uint8Array): boolean {
    const { node, capacity } = this.options;
    const growth = Math.max(0, position + bytes.length - node.size);
    const lacking = growth - capacity.takeUpTo(growth);
    node.write(
      position,
      lacking === 0 ? bytes : bytes.slice(0, Math.max(0, bytes.length - lacking)),
    );
    return lacking === 0;
  }

  sync(): Promise<void> {
    const { node } = this.options;
    const mark = node.syncMark();
    return this.use('sync', {
      isChange: true,
      effect: () => node.sync(mark),
      whenFailed: () => node.failSync(mark),
    });
  }

  truncate(size: number): Promise<void> {
    const { node, capacity } = this.options;
    const effect = (): void => {
      capacity.give(Math.max(0, node.size - size));
      node.resize(size);
    };
    return this.change('truncate', { effect });
  }

  async close(): Promise<void> {
    if (this.isClosed) return;
    const { engine, path, closed } = this.options;
    this.isClosed = true;
    await Promise.allSettled(this.inFlight);
    await engine.run({ operation: 'close', path, isChange: false, effect: closed }, this.lifetime);
  }

  private change(
    operation: 'write' | 'truncate',
    work: Omit<Work<void>, 'operation' | 'path' | 'isChange'>,
  ): Promise<void> {
    if (!this.options.isWritable) {
      return Promise.reject(new DiskFault('io', this.options.path, 'it is open for reading only'));
    }
    return this.use(operation, { ...work, isChange: true });
  }

  private async use<T>(
    operation: Work<T>['operation'],
    work: Omit<Work<T>, 'operation' | 'path'>,
  ): Promise<T> {
    const { engine, path } = this.options;
    if (this.isClosed) throw new DiskFault('io', path, 'the file is closed');
    const running = engine.run({ ...work, operation, path }, this.lifetime);
    this.inFlight.add(running);
    try {
      return await running;
    } finally {
      this.inFlight.delete(running);
    }
  }
}
