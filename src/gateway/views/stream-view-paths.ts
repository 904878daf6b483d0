/**
 * The paths at which the console watches durable streams (see stream-views.ts). They
 * are served only over the WebSocket connection, not over HTTP.
 */

/** Lists streams. Takes the query parameter `prefix`. */
export const LIST_PATH = '/console/streams';
/** Reads one page of a stream. Takes the query parameters `name` and `offset`. */
export const PAGE_PATH = '/console/stream';

/**
 * True if the URL reads a stream's data instead of listing streams. Such reads count against the
 * client's read quota.
 */
export function isStreamDataView(url: string): boolean {
  return url.startsWith(`${PAGE_PATH}?`);
}
