/**
 * `meta.properties` says which broker a data directory belongs to. It is written once, and again
 * when all brokers get new addresses (address-rewrite.ts). It is a text file in the format of Kafka's
 * file of the same name. The last line is a checksum of the lines before it.
 */
import { isUuidText } from '../base/kafka-uuid-base64url.ts';
import { NODE_ID_MAX, nodeId, uuid, type NodeId, type Uuid } from '../model/ids.ts';
import { DiskFault, type Disk } from '../platform/disk.ts';
import { decodeCheckedText, encodeCheckedText } from './disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile, TEMPORARY_SUFFIX } from './disk/checksummed-binary-file.ts';
import { decodeHardStateFile, encodeHardStateFile } from './hard-state-file.ts';
import { encodeBounds, JOURNAL_FILES, NO_WRITES } from './journal/bounds-file.ts';
import { StorageDamaged, StorageRefused } from './unusable-directory-error.ts';
import { discardAdvice } from '../model/discard-advice.ts';
import { withNext } from '../model/problem.ts';

export const META_PROPERTIES = 'meta.properties';
export const HARD_STATE = 'hard-state';
/**
 * The next two files are used during cluster formation (broker/cluster-formation/). They exist only
 * while the broker is waiting to format its empty data directory.
 */
export const PENDING_DIRECTORY_ID = 'pending-directory-id';
export const FORMAT_REJECTED = 'format-rejected';
/** What `broker discard` renames `meta.properties` to before it deletes anything. */
export const DISCARDED = 'meta.properties.discarded';
/** With `--brokers N`, this subdirectory holds the other brokers of the machine. */
export const LOCAL_BROKERS = 'brokers';
/**
 * The newest data directory format that this release supports. It also reads all earlier formats.
 * A directory keeps the format of 0.13.0 until the upgrade is finalized (directory-format.ts).
 */
export const FORMAT_VERSION = 9;
/**
 * An earlier release kept one write-ahead journal per thread. While the directory still contains
 * such journals, this number is added to the format version in the file, so version 5 is written as
 * 1005. A release that cannot read those journals then fails to start, instead of ignoring their
 * records.
 */
const WITH_JOURNALS = 1000;
const PORT_MAX = 65_535;

export interface MetaProperties {
  readonly formatVersion: number;
  readonly clusterId: Uuid;
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  /**
   * Generated each time the directory is formatted, so that a wiped directory is not mistaken for
   * the old one (host/peers/peer-identities.ts).
   */
  readonly formatId: Uuid;
  /**
   * The initial voters of the metadata partition. If this broker joined the cluster later, the
   * field lists the brokers that it contacts first.
   */
  readonly voters: readonly MetaVoter[];
  /**
   * The addresses of brokers that are not listed in `voters`. A broker that joined an existing
   * cluster stores its own address here. Rewriting the broker addresses offline can add more. Older
   * releases ignore this field.
   */
  readonly others?: readonly MetaContact[];
  /**
   * The feature level (like Kafka's `metadata.version`) that the brokers supported when the cluster
   * was created. Defaults to 0. See metadata/metadata-feature-level.ts.
   */
  readonly metadataLevel?: number;
  /**
   * The per-thread journals that an earlier release left behind, which may hold acknowledged
   * records (host/files/thread-journals.ts).
   */
  readonly journals?: readonly string[];
}

export interface MetaContact {
  readonly nodeId: NodeId;
  readonly host: string;
  /** The port that other brokers connect to. */
  readonly port: number;
}

export interface MetaVoter extends MetaContact {
  readonly directoryId: Uuid;
}

/**
 * A data directory still counts as empty, and can be formatted, if it contains only these files.
 * They include lock files and the files left by an interrupted attempt to format it.
 */
const HARMLESS = new Set([
  'lock',
  '.lock',
  'lost+found',
  '.DS_Store',
  HARD_STATE,
  JOURNAL_FILES,
  PENDING_DIRECTORY_ID,
  FORMAT_REJECTED,
]);

/**
 * Rejects with StorageRefused if the directory has anything but the names in `allowed`. When this
 * resolves, the new files are durable.
 */
export async function formatDirectory(
  disk: Disk,
  directory: string,
  meta: MetaProperties,
  allowed: readonly string[] = [],
): Promise<void> {
  for (const voter of meta.voters) checkVoter(voter);
  await disk.makeDirectory(directory);
  await disk.syncDirectory(directory.slice(0, directory.lastIndexOf('/')) || '/');
  await requireUnformatted(disk, directory, allowed);
  await replaceFile(disk, directory, HARD_STATE, encodeHardStateFile([]).bytes);
  await replaceFile(disk, directory, JOURNAL_FILES, encodeBounds(NO_WRITES));
  await replaceFile(disk, directory, META_PROPERTIES, encodeMeta(meta));
}

/** Rejects with StorageRefused unless the directory is empty enough to be formatted. */
export async function requireUnformatted(
  disk: Disk,
  directory: string,
  allowed: readonly string[] = [],
): Promise<void> {
  const names = (await disk.list(directory)).map((entry) => entry.name);
  if (names.includes(META_PROPERTIES)) {
    const id = await claimedNodeId(disk, `${directory}/${META_PROPERTIES}`);
    throw new StorageRefused(
      withNext(
        `${directory} is already formatted`,
        `start the broker with it. If that broker is damaged or was removed, keep the path, and ${discardAdvice(id, directory)}`,
      ),
    );
  }
  await rejectRemains(disk, directory);
  const foreign = foreignAmong(names.filter((name) => !allowed.includes(name)));
  if (foreign !== undefined) {
    throw new StorageRefused(
      `${directory} is not empty (it has ${foreign}); move that elsewhere, or name a new directory.`,
    );
  }
}

/** Rejects if a directory without `meta.properties` still has the files of a broker. */
async function rejectRemains(disk: Disk, directory: string): Promise<void> {
  if ((await readWholeFile(disk, `${directory}/${DISCARDED}`)) !== undefined) {
    const id = await claimedNodeId(disk, `${directory}/${DISCARDED}`);
    throw new StorageRefused(
      withNext(
        `${directory} holds a partly discarded broker`,
        `to finish, ${discardAdvice(id, directory)}`,
      ),
    );
  }
  if (await hasVotes(disk, directory)) {
    const problem = `${directory} has votes of a broker but no ${META_PROPERTIES}`;
    throw new StorageDamaged(problem, directory);
  }
}

/** Reads `node.id` without verifying the checksum, so it also works for most damaged files. */
export async function claimedNodeId(disk: Disk, path: string): Promise<NodeId | undefined> {
  const bytes = await readWholeFile(disk, path).catch(() => undefined);
  const [, id] = /^node\.id=(\d{1,10})$/m.exec(new TextDecoder().decode(bytes)) ?? [];
  return id === undefined || Number(id) > NODE_ID_MAX ? undefined : nodeId(Number(id));
}

/**
 * Reformats a directory for another broker, but only if no broker has ever started with it. Such a
 * directory holds no votes or acknowledged records. Returns false and changes nothing if the
 * directory has been used.
 */
export async function formatUnused(
  disk: Disk,
  directory: string,
  meta: MetaProperties,
): Promise<boolean> {
  for (const voter of meta.voters) checkVoter(voter);
  if (!(await isUnused(disk, directory))) return false;
  await replaceFile(disk, directory, META_PROPERTIES, encodeMeta(meta));
  return true;
}

/** True if the directory has only been formatted, and no broker has ever run with it. */
export async function isUnused(disk: Disk, directory: string): Promise<boolean> {
  const names = (await disk.list(directory)).map((entry) => entry.name);
  const others = names.filter((name) => name !== META_PROPERTIES && name !== LOCAL_BROKERS);
  if (foreignAmong(others) !== undefined) return false;
  return names.includes(HARD_STATE) && !(await hasVotes(disk, directory));
}

function foreignAmong(names: readonly string[]): string | undefined {
  return names.find(blocksFormatting);
}

export function blocksFormatting(name: string): boolean {
  return !HARMLESS.has(name) && !name.endsWith(TEMPORARY_SUFFIX);
}

/** Rejects with StorageRefused if the directory is not formatted, is damaged or has a newer format. */
export async function readMetaProperties(disk: Disk, directory: string): Promise<MetaProperties> {
  const path = `${directory}/${META_PROPERTIES}`;
  const bytes = await readWholeFile(disk, path).catch((error: unknown) => {
    if (error instanceof DiskFault && error.kind === 'not-permitted') {
      throw new StorageRefused(`${path} cannot be read: ${error.message}; run as its owner.`);
    }
    throw error;
  });
  if (bytes === undefined) {
    await rejectRemains(disk, directory);
    throw new StorageRefused(
      withNext(
        `${directory} is not formatted`,
        `format it with: npx flotilla broker format --data ${directory} ...`,
      ),
    );
  }
  return decodeMeta(bytes, path);
}

export function encodeMeta(meta: MetaProperties): Uint8Array {
  const { journals = [] } = meta;
  return encodeCheckedText([
    '#flotilla data directory; do not edit',
    `version=${meta.formatVersion + (journals.length === 0 ? 0 : WITH_JOURNALS)}`,
    `cluster.id=${meta.clusterId}`,
    `node.id=${meta.nodeId}`,
    `directory.id=${meta.directoryId}`,
    `format.id=${meta.formatId}`,
    `voters=${meta.voters.map(showVoter).join(',')}`,
    ...(meta.others === undefined ? [] : [`others=${meta.others.map(showContact).join(',')}`]),
    ...(meta.metadataLevel === undefined ? [] : [`metadata.level=${meta.metadataLevel}`]),
    ...(journals.length === 0 ? [] : [`journals=${journals.join(',')}`]),
  ]);
}

export function decodeMeta(bytes: Uint8Array, path: string): MetaProperties {
  const lines = decodeCheckedText(bytes);
  if (lines === undefined) throw damaged(path);
  const values = new Map<string, string>();
  for (const line of lines) {
    const at = line.indexOf('=');
    if (at > 0) values.set(line.slice(0, at), line.slice(at + 1));
  }
  // The checksum is correct, so an unknown version means a newer format and not damage.
  const version = Number(values.get('version')) - (values.has('journals') ? WITH_JOURNALS : 0);
  if (version > FORMAT_VERSION) {
    throw new StorageRefused(
      `${path} has format version ${version}, but this version of Flotilla reads ${FORMAT_VERSION}; start a newer version.`,
    );
  }
  if (!Number.isInteger(version) || version < 1) throw damaged(path);
  return {
    formatVersion: version,
    clusterId: readUuid(values.get('cluster.id'), path),
    nodeId: readNodeId(values.get('node.id'), path),
    directoryId: readUuid(values.get('directory.id'), path),
    formatId: readUuid(values.get('format.id'), path),
    voters: readVoters(values.get('voters'), path),
    ...readOthers(values.get('others'), path),
    ...readLevel(values.get('metadata.level'), path),
    ...readJournals(values.get('journals'), path),
  };
}

function readJournals(text: string | undefined, path: string): { journals?: readonly string[] } {
  if (text === undefined) return {};
  const journals = text.split(',');
  if (!journals.every((name) => /^\d+of\d+$/.test(name))) throw damaged(path);
  return { journals };
}

function readLevel(text: string | undefined, path: string): { metadataLevel?: number } {
  if (text === undefined) return {};
  const metadataLevel = Number(text);
  if (!Number.isSafeInteger(metadataLevel) || metadataLevel < 0) throw damaged(path);
  return { metadataLevel };
}

function showVoter(voter: MetaVoter): string {
  return `${showContact(voter)}:${voter.directoryId}`;
}

function showContact({ nodeId: id, host, port }: MetaContact): string {
  return `${id}@${host}:${port}`;
}

function readOthers(text: string | undefined, path: string): { others?: MetaContact[] } {
  if (text === undefined) return {};
  if (text === '') return { others: [] };
  const others = text.split(',').map((one) => {
    const [, id, host, port] = /^(\d+)@(.+):(\d+)$/.exec(one) ?? [];
    if (host === undefined || Number(port) > PORT_MAX) throw damaged(path);
    return { nodeId: readNodeId(id, path), host, port: Number(port) };
  });
  return { others };
}

function readVoters(text: string | undefined, path: string): MetaVoter[] {
  if (text === undefined) throw damaged(path);
  if (text === '') return [];
  return text.split(',').map((one) => {
    const [, id, host, port, directory] = /^(\d+)@(.+):(\d+):([^:]+)$/.exec(one) ?? [];
    if (host === undefined || Number(port) > PORT_MAX) throw damaged(path);
    return {
      nodeId: readNodeId(id, path),
      host,
      port: Number(port),
      directoryId: readUuid(directory, path),
    };
  });
}

function readUuid(text: string | undefined, path: string): Uuid {
  if (text === undefined || !isUuidText(text)) throw damaged(path);
  return uuid(text);
}

function readNodeId(text: string | undefined, path: string): NodeId {
  if (text === undefined || !/^\d{1,10}$/.test(text) || Number(text) > NODE_ID_MAX) {
    throw damaged(path);
  }
  return nodeId(Number(text));
}

/**
 * Throws if the voter's host or port is invalid, because such an address could not be read back
 * from `meta.properties`.
 */
export function checkVoter(voter: MetaContact): void {
  const isHost = /^[^\s,=@]+$/.test(voter.host);
  const isPort = Number.isInteger(voter.port) && voter.port >= 0 && voter.port <= PORT_MAX;
  if (!isHost || !isPort) {
    throw new StorageRefused(
      `Voter ${voter.nodeId} has the address "${voter.host}:${voter.port}", which is not valid; give host:port.`,
    );
  }
}

/**
 * True if the hard state file contains any Raft term or vote. This tells apart two reasons for a
 * missing `meta.properties`. If formatting was interrupted, the hard state file is empty. If a
 * broker has used the directory and then lost `meta.properties`, it has entries.
 */
async function hasVotes(disk: Disk, directory: string): Promise<boolean> {
  const path = `${directory}/${HARD_STATE}`;
  const bytes = await readWholeFile(disk, path);
  return bytes !== undefined && decodeHardStateFile(bytes, path).states.size > 0;
}

function damaged(path: string): StorageDamaged {
  return new StorageDamaged(`${path} is damaged`, path.slice(0, path.lastIndexOf('/')));
}
