/**
 * Stores a history of events as lines of text, for operators to query later. Nothing depends on it:
 * lines are written in batches and never synced, damaged lines are skipped, and a failing disk only
 * loses history.
 *
 * There are two rotating files (docs/internals/formats/files.md). When the current one is full, it becomes
 * the old one.
 */
import { crc32c } from '../base/crc32c.ts';
import { messageOf } from '../base/error-message.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import { DiskFault, type Disk, type DiskFile } from '../platform/disk.ts';
import type { Logger } from '../platform/logger.ts';

export const HISTORY = 'history';
export const GROUP_HISTORY = 'group-history';
const OLD_SUFFIX = '.old';

export interface EventFilesOptions {
  readonly directory: string;
  readonly name: typeof HISTORY | typeof GROUP_HISTORY;
  readonly fileBytesMax?: number;
}

export interface EventFilesModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface OpenFile {
  readonly file: DiskFile;
  size: number;
}

/**
 * The size limit of one file. With the current and the old file together, a broker keeps about
 * 100,000 events.
 */
const FILE_BYTES_MAX = 8 * 1024 * 1024;
const TEXT_LENGTH_MAX = 8 * 1024;
const BATCH_MS = 1000;
/**
 * The maximum number of events in one write. Thousands of leader elections can happen at once, and
 * writing their events in small chunks lets other work run in between.
 */
const TEXTS_AT_ONCE = 500;
const READ_BYTES = 256 * 1024;
const NO_CHECKSUM = '00000000 ';
const NEWLINE = 10;

export class EventFiles {
  private readonly path: string;
  private readonly modules: EventFilesModules;
  private readonly fileBytesMax: number;
  private waiting: string[] = [];
  private waitingLength = 0;
  private timer: Timer | undefined;
  /** Serializes writes and reads. */
  private work: Promise<unknown> = Promise.resolve();
  private current: OpenFile | undefined;
  /**
   * The latest event for each subject, which is the key (such as a partition) that the caller
   * passed to `add`. Each new file starts with these events, so that file rotation never loses
   * them.
   */
  private readonly latest = new Map<string, string>();
  private hasFailed = false;
  private isClosed = false;

  constructor(options: EventFilesOptions, modules: EventFilesModules) {
    this.path = `${options.directory}/${options.name}`;
    this.modules = modules;
    this.fileBytesMax = options.fileBytesMax ?? FILE_BYTES_MAX;
  }

  /**
   * Adds an event as one line of text. `subject` is an optional key, such as the partition that the
   * event is about. The latest event for each subject is kept across file rotations until `forget`
   * is called for that subject.
   */
  add(text: string, subject?: string): void {
    if (this.isClosed || text.length > TEXT_LENGTH_MAX) return;
    if (subject !== undefined) this.latest.set(subject, text);
    // Drop the event if too many are pending, since they would not fit into a file anyway.
    if (this.waitingLength + text.length > this.fileBytesMax / 2) return;
    this.waiting.push(text);
    this.waitingLength += text.length;
    this.timer ??= this.modules.clock.setTimer(BATCH_MS, () => void this.write());
  }

  forget(subject: string): void {
    this.latest.delete(subject);
  }

  /**
   * Calls `take` with the text of every matching event, oldest first. An event may be reported
   * twice, because file rotation copies some events into the new file.
   */
  async read(isWanted: (text: string) => boolean, take: (text: string) => void): Promise<void> {
    await this.write();
    await this.runExclusive(async () => {
      for (const path of [this.path + OLD_SUFFIX, this.path]) {
        await readLines(this.modules.disk, path, (line) => {
          if (!isWanted(line)) return;
          const text = textOfLine(line);
          if (text !== undefined) take(text);
        });
      }
    });
  }

  /** Writes the pending events before closing. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.write();
    await this.runExclusive(() => this.closeFile());
  }

  private write(): Promise<void> {
    this.timer?.cancel();
    this.timer = undefined;
    return this.runExclusive(async () => {
      const texts = this.waiting;
      this.waiting = [];
      this.waitingLength = 0;
      for (let at = 0; at < texts.length; at += TEXTS_AT_ONCE) {
        await this.writeSome(texts.slice(at, at + TEXTS_AT_ONCE));
      }
    });
  }

  private async writeSome(texts: readonly string[]): Promise<void> {
    try {
      await this.append(encodeLines(texts));
      this.hasFailed = false;
    } catch (error) {
      if (!this.hasFailed) {
        const reason = messageOf(error);
        this.modules.logger.warn('history-not-written', { path: this.path, reason });
      }
      this.hasFailed = true;
      await this.closeFile();
    }
  }

  private async append(lines: Uint8Array): Promise<void> {
    this.current ??= await this.openFile();
    if (this.current.size > 0 && this.current.size + lines.length > this.fileBytesMax) {
      this.current = await this.beginFile();
    }
    await writeAtEnd(this.current, lines);
  }

  private async openFile(): Promise<OpenFile> {
    const file = await this.modules.disk.open(this.path, 'write');
    return { file, size: await file.size() };
  }

  private async beginFile(): Promise<OpenFile> {
    const { disk } = this.modules;
    await this.closeFile();
    await disk.rename(this.path, this.path + OLD_SUFFIX);
    const next = await this.openFile();
    const kept = encodeLines([...this.latest.values()]);
    if (kept.length <= this.fileBytesMax / 2) await writeAtEnd(next, kept);
    return next;
  }

  private async closeFile(): Promise<void> {
    const { current } = this;
    this.current = undefined;
    await current?.file.close().catch(() => undefined);
  }

  private runExclusive<T>(job: () => Promise<T>): Promise<T> {
    const done = this.work.then(job);
    this.work = done.catch(() => undefined);
    return done;
  }
}

async function writeAtEnd(current: OpenFile, lines: Uint8Array): Promise<void> {
  await current.file.write(current.size, [lines]);
  current.size += lines.length;
}

/** Whether this is the name of an event file. */
export function holdsEvents(name: string): boolean {
  const current = name.endsWith(OLD_SUFFIX) ? name.slice(0, -OLD_SUFFIX.length) : name;
  return current === HISTORY || current === GROUP_HISTORY;
}

/**
 * Encodes a batch of events as lines with checksums. The batch starts with a line feed, which
 * terminates the previous line if a crash cut that line off.
 */
export function encodeLines(texts: readonly string[]): Uint8Array {
  const lines = texts.map((text) => `${NO_CHECKSUM}${text}\n`);
  const bytes = new TextEncoder().encode(`\n${lines.join('')}`);
  for (let at = 1; at < bytes.length;) {
    const end = bytes.indexOf(NEWLINE, at);
    const checksum = showChecksum(bytes.subarray(at + NO_CHECKSUM.length, end));
    for (let i = 0; i < checksum.length; i += 1) bytes[at + i] = checksum.charCodeAt(i);
    at = end + 1;
  }
  return bytes;
}

/** Returns the text of a line without its checksum, or undefined if the line is damaged. */
export function textOfLine(line: string): string | undefined {
  const text = line.slice(NO_CHECKSUM.length);
  const checksum = showChecksum(new TextEncoder().encode(text));
  return text !== '' && line.startsWith(`${checksum} `) ? text : undefined;
}

function showChecksum(bytes: Uint8Array): string {
  return crc32c(bytes).toString(16).padStart(8, '0');
}

async function readLines(disk: Disk, path: string, take: (line: string) => void): Promise<void> {
  const file = await openIfThere(disk, path);
  if (file === undefined) return;
  try {
    const decoder = new TextDecoder();
    let rest = '';
    let at = 0;
    while (true) {
      const bytes = await file.read(at, READ_BYTES);
      at += bytes.length;
      const lines = `${rest}${decoder.decode(bytes, { stream: true })}`.split('\n');
      rest = lines.pop()!;
      for (const line of lines) take(line);
      // No valid line is this long, so the data is damaged.
      if (rest.length > 2 * TEXT_LENGTH_MAX) rest = '';
      if (bytes.length < READ_BYTES) break;
    }
    take(rest);
  } finally {
    await file.close();
  }
}

async function openIfThere(disk: Disk, path: string): Promise<DiskFile | undefined> {
  try {
    return await disk.open(path, 'read');
  } catch (error) {
    if (error instanceof DiskFault && error.kind === 'not-found') return undefined;
    throw error;
  }
}
