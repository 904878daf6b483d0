/**
 * Detects when a broker starts on an old copy of its data directory, such as a restored backup.
 * Such a copy might be missing votes and acknowledged records.
 *
 * The broker records versions of its directory (`StartMark`) in the `starts` file. It creates a new
 * version at each start, and periodically while it writes data. It sends the latest version to the
 * other brokers, which remember it. If another broker knows a newer version than the file has, the
 * directory is an old copy.
 *
 * A version is written to disk before it is sent, so a crash cannot make a current directory look
 * like an old copy.
 */
import { isUuidText, uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { NODE_ID_MAX, nodeId, uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Random } from '../../platform/random.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import { CoalescingStateWriter } from '../../storage/coalescing-state-writer.ts';
import { isOutOfSpace } from '../../storage/disk/space-waiter.ts';
import { StorageDamaged } from '../../storage/unusable-directory-error.ts';

/**
 * Identifies a version of a data directory. `start` and `startId` identify the broker run that
 * wrote the version. `mark` is a counter that orders the versions within that run.
 */
export interface StartMark {
  /**
   * The number of times that the broker has started. This alone does not identify a start, because
   * an old copy of the directory reaches the same number if it is started often enough. So
   * `startId` is compared too.
   */
  readonly start: number;
  readonly startId: Uuid;
  /**
   * A counter that the broker increments periodically while it is writing data.
   *
   * Suppose that the directory is backed up while the broker is running, and the backup is later
   * restored. The backup has the same `start` and `startId`, but its lower `mark` shows that it is
   * outdated.
   */
  readonly mark: number;
}

/** The latest `StartMark` that this broker has received from another broker. */
export interface SeenStart extends StartMark {
  /**
   * The id that was generated when that broker's data directory was formatted. A broker that
   * returns with a different id is rejected (see peer-identities.ts).
   */
  readonly formatId: Uuid;
}

export interface StartsFile {
  /**
   * One entry for each time that this broker has started, oldest first and without gaps. Each entry
   * is the last version that the data directory reached during that run.
   */
  readonly own: readonly StartMark[];
  /** The latest version of each other broker's data directory, as reported by that broker. */
  readonly seen: ReadonlyMap<NodeId, SeenStart>;
  /**
   * Set if this data directory is an outdated copy: the id of the broker that has seen a newer
   * state of it.
   */
  readonly outdatedFor: NodeId | undefined;
}

export const STARTS = 'starts';
const HEADER = 'flotilla-starts 1';
const COUNT_MAX = 0xffff_ffff;
/**
 * The number of broker starts that the history keeps. If the version that a peer remembers is older
 * than all of them, the broker cannot compare it and assumes that its data directory is current.
 */
const STARTS_MAX = 256;

export class StartHistory {
  private readonly disk: Disk;
  private readonly directory: string;
  private readonly own: StartMark[];
  private readonly seen: Map<NodeId, SeenStart>;
  /** The part of `seen` that is on disk. */
  private seenOnDisk: ReadonlyMap<NodeId, SeenStart>;
  private newerSeenBy: NodeId | undefined;
  /**
   * The latest entry that this process has written to the `starts` file. Undefined until the first
   * one is written.
   */
  private present: StartMark | undefined;
  private beginning: Promise<StartMark> | undefined;
  private drawn: StartMark | undefined;
  private readonly drawId: () => Uuid;
  private readonly state = new CoalescingStateWriter(() => this.write());

  private constructor(disk: Disk, directory: string, random: Random, file: StartsFile) {
    this.disk = disk;
    this.directory = directory;
    this.own = [...file.own];
    this.seen = new Map(file.seen);
    this.seenOnDisk = file.seen;
    this.newerSeenBy = file.outdatedFor;
    this.drawId = () => uuid(uuidToText(random.bytes(16)));
  }

  /** Rejects with StorageRefused if the file is damaged. */
  static async open(disk: Disk, directory: string, random: Random): Promise<StartHistory> {
    const path = `${directory}/${STARTS}`;
    const bytes = await readWholeFile(disk, path);
    const file = bytes === undefined ? NOTHING : decodeStarts(bytes, path);
    return new StartHistory(disk, directory, random, file);
  }

  /**
   * Returns the data directory's current version. That version is already on disk, so it is safe to
   * send to other brokers. The first call after startup writes a new version. If that write fails,
   * the next call tries again.
   */
  now(): Promise<StartMark> {
    if (this.present !== undefined) return Promise.resolve(this.present);
    this.beginning ??= this.begin().finally(() => (this.beginning = undefined));
    return this.beginning;
  }

  /**
   * Increments the data directory's version number (`mark`), so that copies of the directory that
   * were taken earlier can be recognized as outdated. Resolves with the new version once it is on
   * disk.
   */
  async markTime(): Promise<StartMark> {
    const { start, startId, mark } = await this.now();
    return this.enter({ start, startId, mark: Math.min(mark + 1, COUNT_MAX) });
  }

  /**
   * Checks a directory version that another broker remembers. Returns false if this data directory
   * never had that version, which means that the directory is an old copy. If the version is too
   * old to still be listed in the `starts` file, returns true.
   */
  knows({ start, startId, mark }: StartMark): boolean {
    const oldest = this.own[0]?.start ?? 1;
    if (start < oldest) return true;
    const own = this.own[start - oldest];
    return own !== undefined && own.startId === startId && mark <= own.mark;
  }

  seenOf(peer: NodeId): SeenStart | undefined {
    return this.seen.get(peer);
  }

  /** True if this start of the peer is on disk, although perhaps with an earlier mark. */
  hasStored(peer: NodeId, { startId }: StartMark): boolean {
    return this.seenOnDisk.get(peer)?.startId === startId;
  }

  /**
   * Stores the latest version of a peer's data directory, and resolves when that version is on
   * disk.
   *
   * If the disk is full, this resolves anyway, because an error would keep this broker from
   * connecting to any peer. The version is then saved with the next successful write. If this
   * broker restarts before that write, it might fail to detect an old copy of the peer's directory.
   */
  async remember(peer: NodeId, { formatId, start, startId, mark }: SeenStart): Promise<void> {
    const before = this.seen.get(peer);
    if (before?.startId !== startId || before.mark !== mark) {
      this.seen.set(peer, { formatId, start, startId, mark });
      this.state.changed();
    }
    try {
      await this.state.store();
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }
  }

  /**
   * The id of the peer that found this data directory to be an outdated copy, or undefined if no
   * peer has. The id is persisted, because that peer may be down when this broker next starts.
   */
  get outdatedFor(): NodeId | undefined {
    return this.newerSeenBy;
  }

  markOutdated(knownBy: NodeId): Promise<void> {
    if (this.newerSeenBy === undefined) {
      this.newerSeenBy = knownBy;
      this.state.changed();
    }
    return this.state.store();
  }

  private begin(): Promise<StartMark> {
    const start = (this.own.at(-1)?.start ?? 0) + 1;
    this.drawn ??= { start, startId: this.drawId(), mark: 0 };
    return this.enter(this.drawn);
  }

  private async enter(mark: StartMark): Promise<StartMark> {
    if (this.own.at(-1)?.start === mark.start) this.own.pop();
    this.own.push(mark);
    if (this.own.length > STARTS_MAX) this.own.shift();
    this.state.changed();
    await this.state.store();
    this.present = mark;
    return mark;
  }

  private async write(): Promise<void> {
    const { own, newerSeenBy: outdatedFor } = this;
    const seen = new Map(this.seen);
    const bytes = encodeStarts({ own, seen, outdatedFor });
    await replaceFile(this.disk, this.directory, STARTS, bytes);
    this.seenOnDisk = seen;
  }
}

const NOTHING: StartsFile = { own: [], seen: new Map(), outdatedFor: undefined };

/**
 * Allows a data directory that was restored from a backup to join the cluster
 * (from-backup.ts). It removes two things from the `starts` file: the flag that marks the
 * directory as an old copy, and what this broker remembers about the other brokers' startups.
 */
export async function forgetOtherStarts(disk: Disk, directory: string): Promise<void> {
  const path = `${directory}/${STARTS}`;
  const bytes = await readWholeFile(disk, path);
  if (bytes === undefined) return;
  const { own } = decodeStarts(bytes, path);
  await replaceFile(disk, directory, STARTS, encodeStarts({ ...NOTHING, own }));
}

export function encodeStarts({ own, seen, outdatedFor }: StartsFile): Uint8Array {
  return encodeCheckedText([
    HEADER,
    ...own.map((mark) => `own ${showMark(mark)}`),
    ...[...seen].map(([peer, mark]) => `seen ${peer} ${showMark(mark)} ${mark.formatId}`),
    ...(outdatedFor === undefined ? [] : [`outdated ${outdatedFor}`]),
  ]);
}

export function decodeStarts(bytes: Uint8Array, path: string): StartsFile {
  const [header, ...rows] = decodeCheckedText(bytes) ?? [];
  const own: StartMark[] = [];
  const seen = new Map<NodeId, SeenStart>();
  let outdatedFor: NodeId | undefined;
  if (header !== HEADER) throw damaged(path);
  for (const row of rows) {
    const [kind, ...fields] = row.split(' ');
    const mark = readMark(fields.slice(kind === 'seen' ? 1 : 0));
    const peer = readNodeId(fields[0]);
    const formatId = readId(fields[4]);
    const next = (own.at(-1)?.start ?? (mark?.start ?? 0) - 1) + 1;
    if (kind === 'own' && mark?.start === next) own.push(mark);
    else if (kind === 'outdated' && peer !== undefined) outdatedFor = peer;
    else if (kind !== 'seen' || peer === undefined || mark === undefined || formatId === undefined)
      throw damaged(path);
    else seen.set(peer, { ...mark, formatId });
  }
  return { own, seen, outdatedFor };
}

function showMark({ start, startId, mark }: StartMark): string {
  return `${start} ${startId} ${mark}`;
}

function readMark([start, startId, mark]: readonly string[]): StartMark | undefined {
  const [startNumber, id, markNumber] = [readCount(start), readId(startId), readCount(mark)];
  if (startNumber === undefined || id === undefined || markNumber === undefined) return undefined;
  return { start: startNumber, startId: id, mark: markNumber };
}

function readId(text: string | undefined): Uuid | undefined {
  return text !== undefined && isUuidText(text) ? uuid(text) : undefined;
}

function readNodeId(text: string | undefined): NodeId | undefined {
  const value = readCount(text);
  return value === undefined || value > NODE_ID_MAX ? undefined : nodeId(value);
}

function readCount(text: string | undefined): number | undefined {
  return text !== undefined && /^\d{1,10}$/.test(text) && Number(text) <= COUNT_MAX
    ? Number(text)
    : undefined;
}

function damaged(path: string): StorageDamaged {
  return new StorageDamaged(
    `${path} is damaged, so this broker cannot show that its data directory is the newest and must not take part`,
    path.slice(0, path.lastIndexOf('/')),
  );
}

/**
 * Builds the message that says that `broker` is running on an outdated copy of its data directory.
 * `seenBy` is the peer that has seen a newer copy.
 */
export function outdatedReason(broker: NodeId, seenBy: NodeId): string {
  return (
    `broker ${broker} has an older copy of its data directory than broker ${seenBy} has seen: votes and acknowledged records ` +
    `may be missing from it, so it takes no part; put the newer directory back, or leave broker ${broker} stopped while the others are a majority`
  );
}
