import type { Page } from 'playwright-core';
import { decodeClientFrame } from '../../../src/protocol/client-frame.ts';

export interface HeldResponses {
  /** From now on, the page receives nothing, although its requests reach the broker. */
  hold(): void;
  /** Like `hold`, from the page's next produce request on. Resolves when that has been sent. */
  holdAtProduce(): Promise<void>;
  /** Whether a response that is held back contains the text. */
  has(text: string): boolean;
  release(): void;
}

/** Reloads the page with a connection whose responses a test can delay for as long as it needs. */
export async function withHeldResponses(page: Page): Promise<HeldResponses> {
  let held: { message: string | Buffer; send: () => void }[] | undefined;
  let onProduce: (() => void) | undefined;
  await page.routeWebSocket(/./, (socket) => {
    const broker = socket.connectToServer();
    socket.onMessage((message) => {
      if (onProduce && decodeClientFrame(message as Buffer).produce) onProduce();
      broker.send(message);
    });
    broker.onMessage((message) => {
      if (held === undefined) socket.send(message);
      else held.push({ message, send: () => socket.send(message) });
    });
  });
  await page.reload();
  return {
    hold: () => void (held = []),
    holdAtProduce: () =>
      new Promise((resolve) => {
        onProduce = () => {
          [held, onProduce] = [[], undefined];
          resolve();
        };
      }),
    has: (text) => held!.some(({ message }) => message.includes(text)),
    release: () => {
      for (const { send } of held ?? []) send();
      held = undefined;
    },
  };
}
