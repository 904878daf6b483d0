/**
 * The filtered readers of one connection. Their polls complete only on a match, so this class
 * periodically reports their positions, all in one write, and checks their permissions.
 */
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import type { SharedTimers } from '../shared-timers.ts';
import { FilteredReader, type ReaderOptions } from './filtered-reader.ts';
import type { FilterModules } from './partition-tail.ts';

const PROGRESS_MS = 30_000;
const MEMBER_PROGRESS_MS = 1000;
/** An unfiltered reader is checked as often, at the end of each long poll. */
const ACCESS_CHECK_MS = 5000;

interface Modules {
  readonly filters: FilterModules;
  readonly timers: SharedTimers;
}

export class ConnectionReaders {
  readonly access: Access;
  private readonly modules: Modules;
  /** By partition number. Undefined while there are none, as on most connections. */
  private readers: Map<number, FilteredReader[]> | undefined;
  private checkedVersion: unknown;
  private progressMs = Infinity;
  private progressTimer: Timer | undefined;
  private accessTimer: Timer | undefined;

  constructor(modules: Modules, access: Access) {
    this.modules = modules;
    this.access = access;
  }

  get isEmpty(): boolean {
    return this.readers === undefined;
  }

  open(options: ReaderOptions): FilteredReader {
    const reader = new FilteredReader(this.modules.filters, this.access, options);
    this.readers ??= new Map();
    const others = this.readers.get(options.tp.partition);
    if (others) others.push(reader);
    else this.readers.set(options.tp.partition, [reader]);
    const { timers } = this.modules;
    this.accessTimer ??= timers.repeat(ACCESS_CHECK_MS, () => this.checkAccess());
    const progressMs = options.mayCommit ? MEMBER_PROGRESS_MS : PROGRESS_MS;
    if (progressMs < this.progressMs) {
      this.progressMs = progressMs;
      this.progressTimer?.cancel();
      this.progressTimer = timers.repeat(progressMs, () => this.reportProgress());
    }
    return reader;
  }

  close(reader: FilteredReader): void {
    const { tp } = reader.options;
    const readers = this.readers!;
    const others = readers.get(tp.partition)!;
    reader.close();
    others.splice(others.indexOf(reader), 1);
    if (others.length === 0) readers.delete(tp.partition);
    if (readers.size > 0) return;
    this.progressTimer?.cancel();
    this.accessTimer?.cancel();
    this.progressMs = Infinity;
    this.accessTimer = this.readers = undefined;
  }

  /** Called when the client learns a partition's end offset, which it may then wait to reach. */
  awaitOffset({ topic, partition }: TopicPartition, offset: number): void {
    this.modules.filters.listed.add({ topic, partition }, offset);
    const readers = this.readers?.get(partition)?.filter((one) => one.options.tp.topic === topic);
    if (readers === undefined) return;
    for (const reader of readers) reader.awaitOffset(offset);
    this.reportProgress(readers);
  }

  principalChanged(): void {
    for (const reader of this.all()) reader.updatePatterns();
  }

  /** Reports all positions, which may take several turns of the event loop, and calls `done`. */
  flushProgress(done: () => void): void {
    if (this.isEmpty) return done();
    this.reportProgress();
    this.modules.filters.deliveries.add('progress', [this], done);
  }

  reportProgress(readers = this.all()): void {
    this.modules.filters.deliveries.add('progress', readers, (reader) => reader.reportProgress());
  }

  private all(): FilteredReader[] {
    return [...(this.readers?.values() ?? [])].flat();
  }

  private checkAccess(): void {
    const { version } = this.access;
    if (version === this.checkedVersion) return;
    this.checkedVersion = version;
    this.modules.filters.deliveries.add('access', this.all(), (reader) => reader.checkAccess());
  }
}
