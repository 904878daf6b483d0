/** /v1/topics/TOPIC/scheduled: the scheduled records of a topic that are due next. */
import { listScheduled } from '../../broker/admin-operations/scheduled-records.ts';
import { bytesField } from '../../record/json-line.ts';
import { json } from './response-builders.ts';
import type { NamedRoute } from './route-types.ts';

const LIMIT = 100;

export const SCHEDULED_ROUTE = {
  template: '/v1/topics/{topic}/scheduled',
  routeTo:
    (topic) =>
    async ({ broker }) => {
      const {
        total = null,
        records,
        unlisted,
      } = await broker.ask(listScheduled, { topic, limit: LIMIT, allowsPartial: true });
      return json(200, {
        total,
        ...(unlisted && { unlisted }),
        records: records.map((record) => ({ ...record, ...keyFieldsOf(record.key) })),
      });
    },
} as const satisfies NamedRoute;

function keyFieldsOf(key: Uint8Array | null): { key: string | null; keyBase64?: string } {
  return { key: null, ...bytesField('key', key) };
}
