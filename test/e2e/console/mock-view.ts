import type { Page } from 'playwright-core';
import {
  decodeClientFrame,
  encodeResponse,
  type Response,
} from '../../../src/protocol/client-frame.ts';

/**
 * Reloads the page, and answers its `watch` of `path` with `view`. All other requests reach the
 * broker. Returns a function that replaces the view.
 */
export async function mockView<Shape>(
  page: Page,
  path: string,
  view: Shape,
): Promise<(next: Shape) => void> {
  const send = await new Promise<(response: Response) => void>((resolve, reject) => {
    page
      .routeWebSocket(/./, (socket) => {
        const broker = socket.connectToServer();
        socket.onMessage((message) => {
          const { correlationId, watch } = decodeClientFrame(message as Buffer);
          if (watch?.path !== path) broker.send(message);
          else
            resolve((response) =>
              socket.send(Buffer.concat(encodeResponse(correlationId, response))),
            );
        });
      })
      .then(() => page.reload())
      .catch(reject);
  });
  send({ watch: { json: JSON.stringify(view) } });
  return (next) => send({ viewChanged: { change: JSON.stringify([next]) } });
}
