// Goal: topic names such as `a.b` and `a_b` collide, because they look the same in metric names. A
// new topic with a colliding name is rejected, but existing topics that collide keep working.
import { expect, it } from 'vitest';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { encodeRecord } from '../../../src/metadata/records.ts';
import type { MetadataRequest } from '../../../src/metadata/controller-requests.ts';
import { idOf, Metadata } from './samples.ts';

it('a topic name that differs from another only in dots and underscores is rejected', () => {
  const metadata = new Metadata(3);
  const create = (name: string, id: number): MetadataRequest => {
    return { kind: 'create-topic', topicId: idOf(id), name };
  };
  metadata.handle(create('a.b_c', 5));
  for (const name of ['a_b_c', 'a.b.c', 'a_b.c']) {
    expect(metadata.refusal(create(name, 6))).toMatchObject({ error: 'INVALID_TOPIC_EXCEPTION' });
  }
  metadata.handle(create('ab.c', 6));
  metadata.handle({ kind: 'delete-topic', name: 'a.b_c' });
  metadata.handle(create('a_b_c', 7));
});

it('existing topics with colliding names (a.b and a_b) are both kept when the metadata is replayed or loaded from a snapshot', () => {
  const names = ['a.b', 'a_b'];
  const image = new MetadataImage();
  for (const [at, name] of names.entries()) {
    const topic = { topicId: idOf(at), name, partitions: [], configs: new Map() };
    image.replay(encodeRecord({ kind: 'topic-created', topic }));
  }
  const again = MetadataImage.fromSnapshot(image.snapshot());
  expect(again.topics.map(({ name }) => name)).toEqual(names);
  expect(names.map((name) => again.collidingTopicOf(name))).toEqual(['a_b', 'a.b']);
});
