// Tests that `fetchSchema` requests the right schema and always closes its subscription afterward.
// The tests use a fake connection.
import { expect, it, vi } from 'vitest';
import { fetchSchema } from '../../../src/schema/fetch-schema.ts';

function connectionWithView() {
  const close = vi.fn();
  const watch = vi.fn<Parameters<typeof fetchSchema>[0]['watch']>(() => ({ close }));
  return { watch, close, view: () => watch.mock.lastCall![0] };
}

it('fetchSchema looks up a schema by id and subject, and unsubscribes once the schema arrives', async () => {
  const connection = connectionWithView();
  const schema = fetchSchema(connection, { id: 7, subject: 't-key' });
  expect(connection.view().path).toBe('/v1/schemas/7?subject=t-key');
  connection.view().onView({ type: 'JSON' });
  expect(await schema).toEqual({ type: 'JSON' });
  expect(connection.close).toHaveBeenCalledOnce();
});

it('fetchSchema rejects and closes its subscription when the broker cannot get the schema from the registry', async () => {
  const connection = connectionWithView();
  const schema = fetchSchema(connection, { id: 7 });
  expect(connection.view().path).toBe('/v1/schemas/7');
  connection.view().onStalled(new Error('The registry is down.'));
  await expect(schema).rejects.toThrow('The registry is down.');
  expect(connection.close).toHaveBeenCalledOnce();
});
