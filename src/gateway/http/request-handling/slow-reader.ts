/** Disconnects an HTTP client that has stopped reading its response. */
import type { ServerResponse } from 'node:http';
import { takenBytesOf, type WritingSocket } from '../../../base/socket-write-progress.ts';
import type { Clock } from '../../../platform/clock.ts';
import { PUSH_TIMEOUT_FACTOR } from '../../send-queue.ts';
import { SlowReaderDetector } from '../../slow-reader-detector.ts';

/** Applies the limit for WebSocket subscribers, until the returned function is called. */
export function watchSlowReader(
  response: ServerResponse,
  clock: Clock,
  stallMsMax: number,
): () => void {
  const watch = new SlowReaderDetector(clock, {
    takenBytes: () => takenBytesOf(response.req.socket as WritingSocket),
    giveUp: () => response.destroy(),
  });
  watch.start(stallMsMax * PUSH_TIMEOUT_FACTOR);
  return () => watch.stop();
}
