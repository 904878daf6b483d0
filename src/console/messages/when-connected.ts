import { effect } from '@preact/signals';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import { connection } from '../broker-client/broker-connection.ts';

/** Resolves with the page's connection as soon as it is open. */
export function whenConnected(): Promise<FlotillaConnection> {
  return new Promise((resolve) => {
    const stop = effect(() => {
      const open = connection.value;
      if (open === undefined) return;
      resolve(open);
      queueMicrotask(() => stop());
    });
  });
}
