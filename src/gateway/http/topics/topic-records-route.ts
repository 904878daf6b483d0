/** The route `/v1/topics/TOPIC/records`, which produces with POST and consumes with GET. */
import type { IncomingMessage } from 'node:http';
import type { DataHandler, DataRoute } from '../request-handling/route-handler-types.ts';
import { readRecords, type ReadModules } from './read-records.ts';
import { writeRecords, type WriteModules } from './produce-records-handler.ts';
import { EVENT_STREAM, namedEvent } from '../request-handling/server-sent-events.ts';
import { HttpError, type HttpResponse } from '../response-builders.ts';
import { OPEN_TRANSACTION } from './partition-range.ts';
import { hasName } from './topic-lookup.ts';

const PATH = /^\/v1\/topics\/([a-zA-Z0-9._-]{1,249})\/records$/;

export function topicOfPath(path: string): string | undefined {
  return PATH.exec(path)?.[1];
}

export function topicRoutes(modules: ReadModules & WriteModules): DataRoute[] {
  const methods = new Map<string, DataHandler>([
    ['GET', (call) => readRecords(call, topicOfPath(call.path)!, modules)],
    ['POST', (call) => writeRecords(call, topicOfPath(call.path)!, modules)],
  ]);
  return [{ path: PATH, api: 'topics', onError: keepEventSource, methods }];
}

/** An EventSource gives up after any error status, but reconnects when a stream ends. */
function keepEventSource(
  { headers }: IncomingMessage,
  reply: HttpResponse,
  error: unknown,
): HttpResponse {
  const isBlocked = error instanceof HttpError && error.errorName === OPEN_TRANSACTION;
  const mayPass = isBlocked || hasName(error, 'LEADER_NOT_AVAILABLE');
  if (headers.accept !== EVENT_STREAM || !mayPass) return reply;
  const body = namedEvent('error', String(reply.body).trimEnd());
  return { status: 200, type: EVENT_STREAM, body, headers: { Connection: 'close' } };
}
