import { fdatasync, ftruncateSync, openSync, writev } from 'node:fs';
import type { FrameRun } from './frame-splitter.ts';

export type Durability = 'fsync' | 'page-cache';

/**
 * The file is truncated at this size, so that a long run does not fill the disk. A default run does
 * not reach it.
 */
const FILE_BYTES_MAX = 2 ** 30;

/**
 * Appends with group commit. One write is in flight at a time, and everything queued meanwhile goes
 * into the next `writev`, followed by one fdatasync and one cumulative acknowledgment. The client's
 * in-flight limit bounds the queue.
 */
export class AppendFile {
  private readonly fd: number;
  private readonly durability: Durability;
  private readonly persisted: (framesInAll: number) => void;
  private queue: Buffer[] = [];
  private queuedBytes = 0;
  private isWriting = false;
  private position = 0;
  private frames = 0;

  constructor(path: string, durability: Durability, persisted: (framesInAll: number) => void) {
    this.fd = openSync(path, 'w');
    this.durability = durability;
    this.persisted = persisted;
  }

  append(run: FrameRun): void {
    for (const chunk of run.chunks) this.queue.push(chunk);
    this.queuedBytes += run.bytes;
    this.frames += run.frames;
    if (!this.isWriting) this.writeQueued();
  }

  private writeQueued(): void {
    const { queue, queuedBytes, frames } = this;
    this.queue = [];
    this.queuedBytes = 0;
    this.isWriting = true;
    if (this.position > FILE_BYTES_MAX) {
      ftruncateSync(this.fd);
      this.position = 0;
    }
    const finish = (error: Error | null): void => {
      if (error !== null) throw error;
      this.isWriting = false;
      this.persisted(frames);
      if (this.queue.length > 0) this.writeQueued();
    };
    writev(this.fd, queue, this.position, (error, written) => {
      if (error !== null) throw error;
      if (written !== queuedBytes) throw new Error('the disk wrote only part of the data');
      if (this.durability === 'fsync') fdatasync(this.fd, finish);
      else finish(null);
    });
    this.position += queuedBytes;
  }
}
