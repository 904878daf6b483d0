/** Opens a low-level connection to a broker, using the browser's global WebSocket class. */
import { openStandardWebSocket, type StandardWebSocketClass } from './browser-socket.ts';
import {
  type ConnectOptions,
  type CreateSocket,
  type FlotillaConnection,
  openAnyConnection,
  openConnection,
} from '../connection/open-connection.ts';
import { systemClock } from '../system-clock.ts';

export const openGlobalWebSocket: CreateSocket = (url, signal) => {
  const { WebSocket } = globalThis as unknown as { WebSocket: StandardWebSocketClass };
  return openStandardWebSocket(WebSocket, url, signal);
};

export function connect(url: string, options: ConnectOptions = {}): Promise<FlotillaConnection> {
  return openConnection(options.createSocket ?? openGlobalWebSocket, url, {
    clock: systemClock,
    ...options,
  });
}

export function connectAny(
  urls: readonly string[],
  options: ConnectOptions = {},
): Promise<FlotillaConnection> {
  return openAnyConnection(connect, urls, { clock: systemClock, ...options });
}
