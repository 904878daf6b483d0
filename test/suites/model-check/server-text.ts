/**
 * Serializes a server's state as text for the model checker. Two servers with the same text behave
 * identically. Server ids are written as placeholders, so that the checker can recognize states
 * that differ only in how the servers are numbered.
 */
import type { ReplicaId } from '../../../src/model/log-entry.ts';
import type { Position } from '../../../src/model/log-position.ts';
import { ConfigurationHistory } from '../../../src/raft/configuration-history.ts';
import type { ModelServer } from './server.ts';

/**
 * The fields that are left out of the serialized state. Tick counters are not needed, because the
 * model triggers timeouts explicitly. Fields that never change are not needed either.
 */
const LEFT_OUT = new Set([
  'settings',
  'index',
  'disk',
  'ticksSinceContact',
  'ticksSinceCaughtUp',
  'ticksWithoutProgress',
  'ticksSinceSent',
  'ticksAsLeader',
  'voteTicks',
  'ticksSinceDiskProgress',
  'ticksLeft',
  'electionTicks',
  'electionTicksElapsed',
  'hardStateWriteTicks',
  'electionsTimedOut',
  'roundTicks',
  'directoryId',
  // These two fields only track a follower's replication progress for display.
  'target',
  'copiedBytes',
  // These fields matter only in situations that the model never has: a tick that sends no
  // heartbeat, a heartbeat of an idle Raft group, and a full disk.
  'commitSent',
  'reportedHasSpace',
  // These fields enforce the in-flight limit of 256 messages and 8 MiB per follower. No model comes
  // close to that limit.
  'inflight',
  'inflightBytes',
]);
/**
 * The fields that list a Raft group's members. They are serialized with real server ids instead of
 * placeholders. This is safe because the model checker never renames servers in a model whose
 * membership can change.
 */
const NAMES_REPLICAS = new Set(['voters', 'oldVoters', 'learners']);
const NAMES_A_SERVER = new Set(['votedFor', 'leader', 'nodeId', 'to', 'transferTo']);
const KEYED_BY_SERVER = new Set(['votes', 'peers']);

/** A permutation of the server ids: server `id` is renamed to `ids[id]`. */
export interface Renaming {
  readonly index: number;
  readonly ids: readonly number[];
}

/**
 * A server is written as `§` followed by its id. Per-server collections are enclosed in `⟦` and
 * `⟧`.
 */
export function textOfServer({ raft, disk }: ModelServer): string {
  return `${encode(raft, '')}|${encode(disk, '')}`;
}

export function named(text: string, rename: (id: number) => number): string {
  return text
    .replace(/§(\d)/g, (_, id: string) => `s${rename(Number(id))}`)
    .replace(/⟦([^⟧]*)⟧/g, (_, items: string) => items.split('¦').sort(compare).join());
}

const texts = new WeakMap<object, string>();

/**
 * Serializes a message or log entry, and caches the text. Caching is safe because these values are
 * immutable and contain no server ids that need renaming.
 */
export function textOfConstant(value: object): string {
  let text = texts.get(value);
  if (text === undefined) {
    text = encodeFields(value);
    texts.set(value, text);
  }
  return text;
}

function encode(value: unknown, key: string): string {
  if (typeof value === 'number') return NAMES_A_SERVER.has(key) ? `§${value}` : `${value}`;
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'function' ? '' : String(value);
  }
  if (value instanceof Uint8Array) return String.fromCharCode(...value);
  if ('nextOffset' in value) {
    const { nextOffset, ordinal } = value as Position;
    return `(${nextOffset},${ordinal})`;
  }
  if ('prev' in value) return textOfConstant(value);
  if ('voters' in value) return textOfConstant(value);
  if (NAMES_REPLICAS.has(key)) return (value as ReplicaId[]).map(({ nodeId }) => nodeId).join();
  if (value instanceof ConfigurationHistory) return textOfHistory(value);
  if (Array.isArray(value)) return `[${value.map((item) => encode(item, key)).join()}]`;
  if (value instanceof Map) {
    const isByServer = KEYED_BY_SERVER.has(key);
    const items = [...(value as Map<unknown, unknown>)].map(([name, item]) => {
      const shown = isByServer ? `§${String(name)}` : name;
      return `${String(shown)}:${encode(item, key)}`;
    });
    // If the map is keyed by server id, the order of its items changes when the servers are
    // renamed. So leave the items unsorted and enclose them in ⟦ ⟧. `named` sorts them after it has
    // renamed the servers.
    return isByServer ? `⟦${items.join('¦')}⟧` : `{${items.sort(compare).join()}}`;
  }
  return encodeFields(value);
}

/**
 * Serializes each Raft configuration in the history together with its log position. The position of
 * the oldest configuration is omitted, because it does not affect the server's behavior.
 */
function textOfHistory(history: ConfigurationHistory): string {
  const items = history.toArray().map(({ position, configuration }, i) => {
    return `${i === 0 ? '' : encode(position, '')}${textOfConstant(configuration)}`;
  });
  return items.join();
}

function encodeFields(value: object): string {
  let text = '{';
  for (const [name, item] of Object.entries(value)) {
    if (item === undefined || LEFT_OUT.has(name)) continue;
    text += `${name}:${encode(item, name)},`;
  }
  return `${text}}`;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
