/**
 * Lets the console watch durable streams over its WebSocket. The console cannot use the HTTP API
 * for streams, because that API does not support SCRAM logins.
 */
import { topicOf } from '../../broker/access-control/authorizer-types.ts';
import {
  StreamError,
  type StreamService,
} from '../../features/streams/durable-streams-interface.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Viewer, ViewSource } from './shared-views.ts';
import { LIST_PATH, PAGE_PATH } from './stream-view-paths.ts';
import { keyFilter, keyNotAllowed } from '../../record/key-filter.ts';

const LIST_LIMIT = 1000;
const PAGE_BYTES = 64 * 1024;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function withStreamViews(others: ViewSource, streams?: StreamService): ViewSource {
  if (streams === undefined) return others;
  const isStreamView = (url: string): boolean =>
    [LIST_PATH, PAGE_PATH].includes(url.split('?')[0]!);
  return {
    nameOf: (url) => (isStreamView(url) ? url : others.nameOf(url)),
    async show(url, viewer) {
      if (!isStreamView(url)) return others.show(url, viewer);
      try {
        return JSON.stringify(await showStreams(streams, new URL(url, 'http://broker'), viewer));
      } catch (error) {
        if (!(error instanceof StreamError)) throw error;
        const isRetriable = error.failure.reason === 'unavailable';
        throw new BrokerError(
          isRetriable ? 'LEADER_NOT_AVAILABLE' : 'INVALID_REQUEST',
          error.message,
        );
      }
    },
  };
}

async function showStreams(
  streams: StreamService,
  { pathname, searchParams }: URL,
  { access }: Viewer,
) {
  access.check('read', topicOf(streams));
  const allowedKeys = access.allowedKeys('read', streams.topic);
  const isAllowed = keyFilter(allowedKeys);
  const isVisible = (name: string): boolean => isAllowed(encoder.encode(name));
  if (pathname === LIST_PATH) {
    const prefix = searchParams.get('prefix') ?? '';
    return streams.list({
      prefix,
      limit: LIST_LIMIT,
      allowsPartial: true,
      isVisible: allowedKeys && isVisible,
    });
  }
  const name = searchParams.get('name') ?? '';
  if (!isVisible(name)) throw keyNotAllowed(streams.topic, allowedKeys!);
  const from = searchParams.get('offset') ?? undefined;
  const { body, ...page } = await streams.read({ name, from, bytesMax: PAGE_BYTES });
  return { ...page, text: page.isEmpty ? '' : decoder.decode(body) };
}
