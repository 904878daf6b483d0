/**
 * The only broker in a simulation run whose disk corrupts data. This broker holds a minority of
 * each partition's replicas, so the other brokers must keep working and no acknowledged record may
 * be lost. The damage is recorded for the checks that inspect the disks.
 */
import { partitionDirectory } from '../../host/files/partition-directories.ts';
import { DiskFault } from '../../platform/disk.ts';
import type { DamageIsReported } from '../checkers/damage-is-reported.ts';
import { DATA_DIRECTORY } from '../sim-cluster.ts';
import type { FileNode } from '../disk-tree.ts';
import type { SimDisk } from '../sim-disk.ts';
import { UNCLAIMED } from '../../host/files/stray-partitions.ts';
import { JOURNAL_FILES } from '../../storage/journal/bounds-file.ts';
import { HARD_STATE } from '../../storage/meta-properties.ts';
import { BLOCKS_AT, HEADER_BYTES } from '../../storage/hard-state-file.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';

/** A starting broker recreates these files if they are damaged. */
const RECREATED: ReadonlySet<string> = new Set([JOURNAL_FILES, UNCLAIMED]);

interface Hit {
  readonly path: string;
  readonly node: FileNode;
  readonly at: number;
  /**
   * The corrupted bytes at position `at`, as the disk returns them after the damage was injected.
   */
  readonly bytes: Uint8Array;
}

export class DamagedBroker {
  readonly id: number;
  readonly disk: SimDisk;
  private readonly hits: Hit[] = [];
  private readonly directories = new Set<string>();
  private readonly checker: DamageIsReported;
  /**
   * The files that had fatal corruption when the broker last tried to start. If there are any, the
   * broker is expected to refuse to start.
   */
  private corruptedAtStart: readonly string[] = [];

  constructor(id: number, disk: SimDisk, checker: DamageIsReported) {
    this.id = id;
    this.disk = disk;
    this.checker = checker;
    disk.keepsStaleSectors = true;
  }

  get isHit(): boolean {
    return this.hits.length > 0;
  }

  hit(hit: Hit): void {
    this.hits.push(hit);
    this.directories.add(hit.path.slice(0, hit.path.lastIndexOf('/')));
  }

  /** True if any file of this replica was corrupted. */
  corrupts(broker: number, topic: string, partition: number): boolean {
    if (broker !== this.id) return false;
    return this.directories.has(partitionDirectory(DATA_DIRECTORY, topic, partition));
  }

  /** True if the file at this path was corrupted, even under an earlier name. */
  hasCorrupted(broker: number, path: string): boolean {
    return broker === this.id && this.hits.some(({ node }) => node === this.disk.fileAt(path));
  }

  starting(): void {
    const corrupted = this.hits.filter((hit) => this.isFatal(hit)).map(({ path }) => path);
    this.corruptedAtStart = [...new Set(corrupted)];
  }

  started(): void {
    if (this.isHit) this.checker.started(this.id, this.corruptedAtStart);
  }

  notStarted(error: unknown): void {
    // The simulator also injects I/O errors, which can make the start fail before the broker reads
    // the corrupted file. Such a failure says nothing about how corruption is handled, so it is not
    // checked.
    const isOtherFault = error instanceof DiskFault && error.message.includes('simulated');
    if (!this.isHit || isOtherFault) return;
    const isRefusal = error instanceof StorageRefused;
    this.checker.refused(this.id, this.corruptedAtStart, { text: String(error), isRefusal });
  }

  ended(problems: number): void {
    if (this.isHit) this.checker.ended(problems);
  }

  /**
   * True if this corruption should prevent the broker from starting. That is the case if all of
   * these are true:
   * - The corrupted bytes are still on disk.
   * - The file is at the top level of the data directory, rather than in a partition's directory.
   * - The broker does not recreate the file.
   * - The broker uses the corrupted part of the file.
   */
  private isFatal({ path, node, at, bytes }: Hit): boolean {
    const name = path.slice(DATA_DIRECTORY.length + 1);
    if (name.includes('/') || this.disk.fileAt(path) !== node) return false;
    const now = node.read(at, bytes.length);
    if (!bytes.every((byte, i) => byte === now[i])) return false;
    if (RECREATED.has(name)) return false;
    if (name !== HARD_STATE) return true;
    return at < HEADER_BYTES || at + bytes.length > BLOCKS_AT;
  }
}
