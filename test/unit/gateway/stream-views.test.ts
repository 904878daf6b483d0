// Goal: the console's views of streams enforce a token's grants. Method: a fake stream service.
import { expect, it } from 'vitest';
import { accessOf, ALLOW_ALL } from '../../../src/broker/access-control/authorizer-types.ts';
import type {
  ListStreamsRequest,
  StreamService,
} from '../../../src/features/streams/durable-streams-interface.ts';
import type { Viewer, ViewSource } from '../../../src/gateway/views/shared-views.ts';
import { withStreamViews } from '../../../src/gateway/views/stream-views.ts';
import type { Principal } from '../../../src/model/principal.ts';

const service = {
  topic: 'streams',
  list: async ({ isVisible = () => true }: ListStreamsRequest) =>
    ['chat/42', 'chat/421'].filter(isVisible),
  read: async () => ({ body: new TextEncoder().encode('Hello') }),
} as unknown as StreamService;
const views = withStreamViews({} as ViewSource, service);
const principal = {
  grants: [{ operations: ['read'], topic: 'streams', key: 'chat/42' }],
} as unknown as Principal;

it('a console user whose token grants access to one durable stream cannot list or read other streams', async () => {
  const viewer = { access: accessOf(ALLOW_ALL, () => principal) } as Viewer;
  expect(await views.show('/console/streams', viewer)).toBe('["chat/42"]');
  expect(await views.show('/console/stream?name=chat%2F42', viewer)).toContain('Hello');
  await expect(views.show('/console/stream?name=chat%2F421', viewer)).rejects.toMatchObject({
    errorName: 'TOPIC_AUTHORIZATION_FAILED',
  });
});

it('a user without read permission on the topic can neither list nor read streams', async () => {
  const check = (operation: string, resource: object): never => {
    throw new Error(`Denied: ${operation} ${JSON.stringify(resource)}`);
  };
  const viewer = {
    access: accessOf({ ...ALLOW_ALL, check: (_, ...asked) => check(...asked) }, () => principal),
  } as unknown as Viewer;
  for (const path of ['/console/streams', '/console/stream?name=chat%2F42']) {
    await expect(views.show(path, viewer)).rejects.toThrow(
      'Denied: read {"kind":"topic","name":"streams"}',
    );
  }
});
