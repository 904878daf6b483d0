/** Encodes Server-Sent Events. */

export const EVENT_STREAM = 'text/event-stream';

/** Clients ignore comments, but proxies see that the connection is in use. */
export const KEEP_ALIVE_COMMENT = ':\n\n';

/**
 * Encodes a named event. Each line of `data` is sent as a separate `data:` field, so a newline in
 * the data cannot start a new event.
 *
 * Clients strip one space after `data:`. If a line starts with a space, an extra space is added so
 * that the original one is preserved.
 */
export function namedEvent(name: string, data: string): string {
  const lines = data.split(/\r\n|\r|\n/).map((line) => (line.startsWith(' ') ? ` ${line}` : line));
  return `event: ${name}\ndata:${lines.join('\ndata:')}\n\n`;
}
