// Goal: equivalent HTTP API URLs are normalized to the same string, so that WebSocket clients that
// watch those URLs share one cached response.
import { expect, it } from 'vitest';
import { viewsOf } from '../../../src/gateway/http/views.ts';

const views = viewsOf({ readiness: () => [], metricsText: () => Promise.resolve('') });

it.each([
  ['/v1/partitions?1', '/v1/partitions'],
  ['/v1/topics?summary&x=1', '/v1/topics?summary'],
  ['/v1/topics?x&summary=2', '/v1/topics?summary'],
  ['/v1/topics/orders?summary', '/v1/topics/orders'],
  [
    '/v1/groups/g/history?at=2026-01-31T08:00:00Z&x',
    '/v1/groups/g/history?at=2026-01-31T08%3A00%3A00Z',
  ],
  ['/v1/groups?at=5', '/v1/groups'],
])('the HTTP API path %s is normalized to %s for the response cache', (path, name) => {
  expect(views.nameOf(path)).toBe(name);
  expect(views.nameOf(name)).toBe(name);
});
