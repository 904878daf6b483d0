/**
 * Handles changes to the key-value entries in the metadata, such as ACLs, users and quotas. It
 * enforces limits on the number and size of the entries. The caller is responsible for validating
 * their content.
 */
import { BrokerError } from '../model/errors.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { isUnchanged, memoryOfEntry } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';
import { DONE, OUTDATED, type MetadataRequestOf } from './controller-requests.ts';

/**
 * The maximum number of metadata entries of one kind. Each kind is limited separately, so that the
 * group configs of applications cannot crowd out an operator's ACLs.
 */
const ENTRIES_MAX = 100_000;
export const KEY_LENGTH_MAX = 2048;
const VALUE_BYTES_MAX = 64 * 1024;
/**
 * The size limit for a whole request. A limit is needed because each request is written as a single
 * metadata record.
 */
const CHANGE_BYTES_MAX = 512 * 1024;
/** A lack of memory never rejects the other kinds, which recovery and the archive need. */
const CLIENT_KINDS: ReadonlySet<string> = new Set(['acl', 'user', 'quota', 'group-config']);

export function changeEntries(
  image: MetadataImage,
  { set, removed, before = [] }: MetadataRequestOf<'change-entries'>,
  { stateLimit }: MetadataContext,
): MetadataDecision {
  const entries = (kind: string) => image.entries(kind);
  if (!before.every((one) => isUnchanged(entries, one))) return { response: OUTDATED, records: [] };
  const added = set.filter(({ kind, key }) => !image.entries(kind).has(key));
  for (const kind of new Set(added.map((one) => one.kind))) {
    const { size } = image.entries(kind);
    if (size + added.filter((one) => one.kind === kind).length <= ENTRIES_MAX) continue;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The cluster has ${size} entries of the kind "${kind}"; the maximum is ${ENTRIES_MAX}. Delete those that are unused.`,
    );
  }
  let bytes = 0;
  for (const { kind, key, value } of [...set, ...removed.map((id) => ({ ...id, value: '' }))]) {
    bytes += kind.length + key.length + value.length;
    if (key.length > KEY_LENGTH_MAX || value.length > VALUE_BYTES_MAX || bytes > CHANGE_BYTES_MAX) {
      throw new BrokerError(
        'INVALID_REQUEST',
        'The change is too large; split it into several requests.',
      );
    }
  }
  const ofClients = added.filter(({ kind }) => CLIENT_KINDS.has(kind));
  const addedBytes = ofClients.reduce((sum, { key, value }) => sum + memoryOfEntry(key, value), 0);
  const refusal =
    ofClients.length > removed.length && stateLimit?.refusal('users', { bytes: addedBytes });
  if (refusal) throw new BrokerError('POLICY_VIOLATION', refusal);
  const known = removed.filter(({ kind, key }) => image.entries(kind).has(key));
  if (set.length + known.length === 0) return { response: DONE, records: [] };
  return { response: DONE, records: [{ kind: 'entries-changed', set, removed: known }] };
}
