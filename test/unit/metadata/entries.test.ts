// Goal: the key-value entries in the cluster metadata survive a snapshot, and their size and number
// are limited.
//
// Method: change entries on a single-node metadata partition, and compare its state with the state
// restored from its snapshot.
import { describe, expect, it } from 'vitest';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import {
  decodeMetadataRequest,
  encodeMetadataRequest,
  type MetadataRequest,
} from '../../../src/metadata/controller-requests.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { Metadata } from './samples.ts';

const value = (text: string): Uint8Array => new TextEncoder().encode(text);

function change(set: Record<string, string>, removed: readonly string[] = []): MetadataRequest {
  const idOf = (path: string) => {
    const [kind = '', key = ''] = path.split('/');
    return { kind, key };
  };
  return decodeMetadataRequest(
    encodeMetadataRequest({
      kind: 'change-entries',
      set: Object.entries(set).map(([path, text]) => ({ ...idOf(path), value: value(text) })),
      removed: removed.map(idOf),
    }),
  );
}

describe('key-value entries in the metadata (ACLs, users, quotas and group configs)', () => {
  it('can be set and removed, and are restored from a snapshot byte for byte', () => {
    const metadata = Metadata.upgraded(1);
    metadata.handle(change({ 'acl/a': '1', 'user/b': '2' }));
    metadata.handle(change({ 'acl/c': '3' }, ['acl/a', 'user/absent']));
    metadata.handle(change({}, ['acl/c']));
    const restored = MetadataImage.fromSnapshot(metadata.image.snapshot());
    const later = change({ 'acl/d': '4' });
    metadata.handle(later);
    restored.replay(metadata.log.at(-1)!);
    expect([...metadata.image.entries('acl')]).toEqual([['d', value('4')]]);
    expect([...metadata.image.entries('user')]).toEqual([['b', value('2')]]);
    expect(restored.snapshot()).toEqual(metadata.image.snapshot());
  });

  it('cause no metadata log write if a request changes nothing', () => {
    const metadata = Metadata.upgraded(1);
    const before = metadata.log.length;
    metadata.handle(change({}, ['acl/absent']));
    expect(metadata.log).toHaveLength(before);
  });

  it('are not changed by a conditional request whose expected values are outdated', () => {
    const metadata = Metadata.upgraded(1);
    metadata.handle(change({ 'quota/a': '1' }));
    const seen = (key: string, text?: string) => ({
      kind: 'quota',
      key,
      value: text === undefined ? undefined : value(text),
    });
    const attempt = (...before: readonly ReturnType<typeof seen>[]) => {
      const request = { ...change({ 'quota/a': '2' }), before } as MetadataRequest;
      return metadata.handle(decodeMetadataRequest(encodeMetadataRequest(request)));
    };
    for (const outdated of [seen('a', '0'), seen('a'), seen('b', '1')]) {
      expect(attempt(seen('a', '1'), outdated)).toEqual({ kind: 'outdated' });
    }
    expect([...metadata.image.entries('quota')]).toEqual([['a', value('1')]]);
    expect(attempt(seen('a', '1'), seen('b'))).toEqual({ kind: 'done' });
    expect([...metadata.image.entries('quota')]).toEqual([['a', value('2')]]);
  });

  it('are rejected if their value exceeds the maximum size', () => {
    const metadata = Metadata.upgraded(1);
    expect(() => metadata.handle(change({ 'acl/a': 'x'.repeat(70_000) }))).toThrow(BrokerError);
    expect(metadata.image.entries('acl').size).toBe(0);
  });

  it('are limited in number separately for each kind, so that group configs cannot use up the space for ACLs', () => {
    const metadata = Metadata.upgraded(1);
    for (let first = 0; first < 100_000; first += 10_000) {
      const keys = Array.from({ length: 10_000 }, (_, at) => [`group-config/${first + at}`, '1']);
      metadata.handle(change(Object.fromEntries(keys)));
    }
    expect(() => metadata.handle(change({ 'group-config/more': '1' }))).toThrow(/the maximum/);
    expect(metadata.handle(change({ 'group-config/0': '2' }))).toEqual({ kind: 'done' });
    expect(metadata.handle(change({ 'acl/a': '1' }))).toEqual({ kind: 'done' });
  });

  it('are versioned by type, so changing a group config leaves the version of the ACLs unchanged', () => {
    const metadata = Metadata.upgraded(1);
    const versions = [metadata.image.entriesVersion('acl')];
    for (const request of [
      change({ 'acl/a': '1' }),
      change({ 'group-config/g': '1' }),
      change({}, ['acl/a']),
    ]) {
      metadata.handle(request);
      versions.push(metadata.image.entriesVersion('acl'));
    }
    expect(versions.map((version) => versions.indexOf(version))).toEqual([0, 1, 1, 3]);
  });
});
