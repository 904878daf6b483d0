/** `/v1/schemas/ID`: a schema of the registry, for clients that decode keys and values. */
import { BrokerError } from '../../model/errors.ts';
import { json } from './response-builders.ts';
import type { NamedRoute } from './route-types.ts';

const NO_REGISTRY = 'This broker has no schema registry; set schema.registry.url.';
const SUBJECT = /^([\w.-]{1,249})-(?:key|value)$/;

export const SCHEMA_ROUTE = {
  template: '/v1/schemas/{id}',
  routeTo:
    (name) =>
    async ({ access, schemas, query }) => {
      access.check('read', { kind: 'any-topic' });
      if (schemas === undefined) throw new BrokerError('UNSUPPORTED_VERSION', NO_REGISTRY);
      const id = name.includes('-') ? name : Number(name);
      const subject = new URLSearchParams(query).get('subject');
      if (subject === null) return json(200, await schemas({ id }));
      // If the request names a subject, the broker looks up the schema in that subject's schema
      // registry context. The broker uses its own registry credentials for this, so it must first
      // check that the client may read the subject's topic.
      access.check('read', { kind: 'topic', name: topicOf(subject) });
      return json(200, await schemas({ id, subject }));
    },
} as const satisfies NamedRoute;

function topicOf(subject: string): string {
  const topic = SUBJECT.exec(subject)?.[1];
  if (topic !== undefined) return topic;
  throw new BrokerError('INVALID_REQUEST', 'The subject must be TOPIC-key or TOPIC-value.');
}
