/**
 * A disk that reads from another one and keeps every change in memory. It lets a tool run the
 * broker's own recovery on a data directory without changing it. Recovery rewrites only the ends
 * of files, so little memory is needed. Directories cannot be renamed or removed.
 */
import { invariant } from '../../base/invariant.ts';
import {
  DiskFault,
  type DirectoryEntry,
  type Disk,
  type DiskFile,
  type DiskLock,
  type OpenMode,
} from '../../platform/disk.ts';

interface Write {
  readonly position: number;
  readonly bytes: Uint8Array;
}

interface Content {
  /** The file of the lower disk that this one started as. Undefined for a new file. */
  readonly source: string | undefined;
  /** How much of the source has not been truncated away. */
  sourceBytes: number;
  size: number;
  /** Later writes cover earlier ones. */
  writes: Write[];
}

export class OverlayDisk implements Disk {
  private readonly lower: Disk;
  /** The files that have been opened, by their current path. A removed file is undefined. */
  private readonly files = new Map<string, Content | undefined>();
  private readonly directories = new Set<string>();

  constructor(lower: Disk) {
    this.lower = lower;
  }

  async makeDirectory(path: string): Promise<void> {
    this.directories.add(path);
  }

  async list(path: string): Promise<DirectoryEntry[]> {
    const below = await this.lower.list(path).catch((error: unknown) => {
      if (isNotFound(error) && this.directories.has(path)) return [];
      throw error;
    });
    const entries = below.filter(({ name }) => !this.files.has(`${path}/${name}`));
    for (const [file, content] of this.files) {
      const at = file.lastIndexOf('/');
      if (content === undefined || file.slice(0, at) !== path) continue;
      entries.push({ name: file.slice(at + 1), kind: 'file' });
    }
    return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const content = await this.contentOf(path).catch((error: unknown): Content => {
      if (mode === 'read' || !isNotFound(error)) throw error;
      const created = { source: undefined, sourceBytes: 0, size: 0, writes: [] };
      this.files.set(path, created);
      return created;
    });
    const { source } = content;
    const file = source === undefined ? undefined : await this.lower.open(source, 'read');
    return new OverlayFile(content, file);
  }

  async rename(from: string, to: string): Promise<void> {
    const content = await this.contentOf(from);
    this.files.set(from, undefined).set(to, content);
  }

  async remove(path: string): Promise<void> {
    await this.contentOf(path);
    this.files.set(path, undefined);
  }

  async removeDirectory(): Promise<void> {
    invariant(false, 'recovery removes no directory');
  }

  async syncDirectory(): Promise<void> {}

  async freeBytes(): Promise<undefined> {
    return undefined;
  }

  async lock(): Promise<DiskLock> {
    return { release: async () => {} };
  }

  private async contentOf(path: string): Promise<Content> {
    if (!this.files.has(path)) {
      const file = await this.lower.open(path, 'read');
      try {
        const size = await file.size();
        // Another call may have added the file in the meantime.
        if (!this.files.has(path)) {
          this.files.set(path, { source: path, sourceBytes: size, size, writes: [] });
        }
      } finally {
        await file.close();
      }
    }
    const content = this.files.get(path);
    if (content === undefined) throw new DiskFault('not-found', path, `${path} does not exist`);
    return content;
  }
}

class OverlayFile implements DiskFile {
  private readonly content: Content;
  private readonly source: DiskFile | undefined;

  constructor(content: Content, source: DiskFile | undefined) {
    this.content = content;
    this.source = source;
  }

  async size(): Promise<number> {
    return this.content.size;
  }

  async read(position: number, length: number): Promise<Uint8Array> {
    const { size, sourceBytes, writes } = this.content;
    const end = Math.max(position, Math.min(position + length, size));
    const result = new Uint8Array(end - position);
    const stored = Math.min(end, sourceBytes) - position;
    if (stored > 0) result.set(await this.source!.read(position, stored));
    for (const write of writes) {
      const from = Math.max(position, write.position);
      const to = Math.min(end, write.position + write.bytes.length);
      if (from >= to) continue;
      result.set(write.bytes.subarray(from - write.position, to - write.position), from - position);
    }
    return result;
  }

  async write(position: number, chunks: readonly Uint8Array[]): Promise<void> {
    const { content } = this;
    let at = position;
    for (const chunk of chunks) {
      content.writes.push({ position: at, bytes: new Uint8Array(chunk) });
      at += chunk.length;
    }
    content.size = Math.max(content.size, at);
  }

  async sync(): Promise<void> {}

  async truncate(size: number): Promise<void> {
    const { content } = this;
    content.size = size;
    content.sourceBytes = Math.min(content.sourceBytes, size);
    content.writes = content.writes
      .filter(({ position }) => position < size)
      .map(({ position, bytes }) => ({ position, bytes: bytes.subarray(0, size - position) }));
  }

  async close(): Promise<void> {
    await this.source?.close();
  }
}

function isNotFound(error: unknown): boolean {
  return error instanceof DiskFault && error.kind === 'not-found';
}
