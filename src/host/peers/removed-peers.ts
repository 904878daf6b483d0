/**
 * Stores the ids of the brokers that have left the cluster for good, which may include this one.
 * The metadata has them too, but a broker applies its metadata only after an election. Without this
 * file, removed brokers with old directories could win that election and overwrite newer records.
 */
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import type { Disk } from '../../platform/disk.ts';
import { CoalescingStateWriter } from '../../storage/coalescing-state-writer.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';

const FILE = 'removed';
const HEADER = 'flotilla-removed 1';

export class RemovedPeers {
  private readonly ids: Set<NodeId>;
  private readonly state: CoalescingStateWriter;

  private constructor(disk: Disk, directory: string, ids: readonly NodeId[]) {
    this.ids = new Set(ids);
    this.state = new CoalescingStateWriter(() =>
      replaceFile(disk, directory, FILE, encodeCheckedText([HEADER, ...[...this.ids].map(String)])),
    );
  }

  /** A damaged file counts as empty, because the metadata fills it again. */
  static async open(disk: Disk, directory: string): Promise<RemovedPeers> {
    const bytes = await readWholeFile(disk, `${directory}/${FILE}`);
    const [header, ...rows] = (bytes && decodeCheckedText(bytes)) ?? [];
    const valid = rows.filter((row) => /^\d{1,10}$/.test(row) && Number(row) <= NODE_ID_MAX);
    const ids = header === HEADER ? valid.map((row) => nodeId(Number(row))) : [];
    return new RemovedPeers(disk, directory, ids);
  }

  has(id: NodeId): boolean {
    return this.ids.has(id);
  }

  add(id: NodeId): void {
    if (this.ids.has(id)) return;
    this.ids.add(id);
    this.state.changed();
  }

  /** Resolves when every id that was added is durable. */
  store(): Promise<void> {
    return this.state.store();
  }
}
