/**
 * Stores the ids of the brokers that have left the cluster for good, which may include this one.
 * The metadata has them too, but a broker applies its metadata only after an election. Without this
 * file, removed brokers with old directories could win that election and overwrite newer records.
 *
 * The same write stores the survivors of a recovery. This broker's metadata may be too old to list
 * them, and it must not finish the recovery without them.
 */
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import type { Disk } from '../../platform/disk.ts';
import { CoalescingStateWriter } from '../../storage/coalescing-state-writer.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';

const FILE = 'removed';
const HEADER = 'flotilla-removed 1';
const SURVIVOR = 'survivor ';

export class RemovedPeers {
  private readonly ids: Set<NodeId>;
  private readonly survivorIds: Set<NodeId>;
  private readonly state: CoalescingStateWriter;

  private constructor(disk: Disk, directory: string, rows: readonly string[]) {
    this.ids = new Set(idsAfter('', rows));
    this.survivorIds = new Set(idsAfter(SURVIVOR, rows));
    this.state = new CoalescingStateWriter(() => {
      const lines = [
        HEADER,
        ...[...this.ids].map(String),
        ...this.survivors.map((id) => SURVIVOR + id),
      ];
      return replaceFile(disk, directory, FILE, encodeCheckedText(lines));
    });
  }

  /** A damaged file counts as empty, because the metadata fills it again. */
  static async open(disk: Disk, directory: string): Promise<RemovedPeers> {
    const bytes = await readWholeFile(disk, `${directory}/${FILE}`);
    const [header, ...rows] = (bytes && decodeCheckedText(bytes)) ?? [];
    return new RemovedPeers(disk, directory, header === HEADER ? rows : []);
  }

  has(id: NodeId): boolean {
    return this.ids.has(id);
  }

  add(id: NodeId): void {
    if (this.ids.has(id)) return;
    this.ids.add(id);
    this.state.changed();
  }

  get survivors(): NodeId[] {
    return [...this.survivorIds].filter((id) => !this.ids.has(id));
  }

  addSurvivor(id: NodeId): void {
    if (this.survivorIds.has(id)) return;
    this.survivorIds.add(id);
    this.state.changed();
  }

  /** Resolves when every id that was added is durable. */
  store(): Promise<void> {
    return this.state.store();
  }
}

function idsAfter(prefix: string, rows: readonly string[]): NodeId[] {
  return rows
    .filter((row) => row.startsWith(prefix))
    .map((row) => row.slice(prefix.length))
    .filter((text) => /^\d{1,10}$/.test(text) && Number(text) <= NODE_ID_MAX)
    .map((text) => nodeId(Number(text)));
}
