/**
 * Stores the identity of each peer broker's data directory, to detect a peer whose disk was wiped.
 * Such a peer is rejected, because it has lost its votes and could vote twice in one term.
 *
 * The identity includes a format id, which changes whenever the directory is formatted. So a wipe
 * is detected even if the peer reuses its node id and directory id.
 */
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { nodeId, NODE_ID_MAX, uuid, type NodeId, type Uuid } from '../../model/ids.ts';
import type { Disk } from '../../platform/disk.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile } from '../../storage/disk/checksummed-binary-file.ts';
import { CoalescingStateWriter } from '../../storage/coalescing-state-writer.ts';
import { StorageDamaged } from '../../storage/unusable-directory-error.ts';
import { discardAdvice } from '../../model/discard-advice.ts';

export interface PeerIdentity {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  readonly formatId: Uuid;
}

export const PEERS = 'peers';
const HEADER = 'flotilla-peers 2';
/** The old format without a checksum. It is still read, and replaced by the new one. */
const OLD_HEADER = 'flotilla-peers 1';
const CHECKSUM = 'crc32c=';

/**
 * Returns recovery instructions for the operator of a broker that has lost its data. The broker has
 * forgotten its votes and the records that it acknowledged, so it cannot rejoin under its old
 * identity.
 */
export function rejoinAdvice(id: NodeId): string {
  return `Stop it, ${discardAdvice(id)}, start it with "npx flotilla broker join", then replace the old broker with it: npx flotilla broker replace ${id} NEW-ID`;
}

export class PeerIdentities {
  private readonly known = new Map<NodeId, PeerIdentity>();
  private readonly disk: Disk;
  private readonly path: string;
  private readonly state = new CoalescingStateWriter(() => this.write());

  private constructor(disk: Disk, path: string) {
    this.disk = disk;
    this.path = path;
  }

  static async open(disk: Disk, directory: string): Promise<PeerIdentities> {
    const identities = new PeerIdentities(disk, `${directory}/${PEERS}`);
    const { known, isOld } = await readIdentities(disk, identities.path);
    for (const identity of known) identities.known.set(identity.nodeId, identity);
    if (isOld) await identities.write();
    return identities;
  }

  /** Returns why the peer is rejected, or undefined if its identity has not changed. */
  faultOf(identity: PeerIdentity): string | undefined {
    const known = this.known.get(identity.nodeId);
    if (known === undefined) return undefined;
    if (known.directoryId === identity.directoryId && known.formatId === identity.formatId)
      return undefined;
    return (
      `broker ${identity.nodeId} has a different data directory than the cluster knows (the disk was wiped or replaced), ` +
      `so it may not vote; the others keep working as a majority. ${rejoinAdvice(identity.nodeId)}`
    );
  }

  /**
   * Resolves when the identity is on disk. The peer's messages must not be processed before that.
   */
  remember(identity: PeerIdentity): Promise<void> {
    if (!this.known.has(identity.nodeId)) {
      this.known.set(identity.nodeId, identity);
      this.state.changed();
    }
    return this.state.store();
  }

  private write(): Promise<void> {
    const at = this.path.lastIndexOf('/');
    const bytes = encodeIdentities([...this.known.values()]);
    return replaceFile(this.disk, this.path.slice(0, at), this.path.slice(at + 1), bytes);
  }
}

export function encodeIdentities(identities: readonly PeerIdentity[]): Uint8Array {
  const rows = identities.map((row) => `${row.nodeId} ${row.directoryId} ${row.formatId}`);
  return encodeCheckedText([HEADER, ...rows]);
}

async function readIdentities(
  disk: Disk,
  path: string,
): Promise<{ known: readonly PeerIdentity[]; isOld: boolean }> {
  const bytes = await readWholeFile(disk, path);
  if (bytes === undefined) return { known: [], isOld: false };
  const old = linesOfOldFile(bytes);
  const [header, ...rows] = old ?? decodeCheckedText(bytes) ?? [];
  const fields = rows.map((line) => line.split(' '));
  if (header !== (old === undefined ? HEADER : OLD_HEADER) || !fields.every(isRow)) {
    throw new StorageDamaged(
      `${path} is damaged, so this broker no longer knows which brokers to trust and must not take part`,
      path.slice(0, path.lastIndexOf('/')),
    );
  }
  const known = fields.map(([node, directory, format]) => ({
    nodeId: nodeId(Number(node)),
    directoryId: uuid(directory!),
    formatId: uuid(format!),
  }));
  return { known, isOld: old !== undefined };
}

function linesOfOldFile(bytes: Uint8Array): string[] | undefined {
  const text = new TextDecoder().decode(bytes);
  if (!text.startsWith(`${OLD_HEADER}\n`) || text.includes(CHECKSUM)) return undefined;
  // A file without a final line feed was truncated. Return an invalid (empty) row, so that the
  // caller treats the file as damaged.
  return text.endsWith('\n') ? text.split('\n').slice(0, -1) : [OLD_HEADER, ''];
}

function isRow(row: readonly string[]): boolean {
  const [node, directory, format] = row;
  return (
    row.length === 3 &&
    /^\d{1,10}$/.test(node!) &&
    Number(node) <= NODE_ID_MAX &&
    isUuidText(directory!) &&
    isUuidText(format!)
  );
}
