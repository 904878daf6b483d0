/**
 * Serves the health probes while a new broker is waiting for the other brokers of its cluster and
 * has not formatted its data directory yet.
 */
import type { RequestListener, Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { guardServer } from '../../platform/connection-guard.ts';
import type { Logger } from '../../platform/logger.ts';
import { listen, takePrefixOff, type HttpListener } from './server.ts';
import { trackSockets } from './open-sockets.ts';
import { createServer } from './node-http.ts';

export interface WaitingServerOptions {
  readonly listeners: readonly HttpListener[];
  /** The setting `http.path.prefix`. */
  readonly pathPrefix: string | undefined;
  /**
   * Whether clients of this listener may see why the broker is waiting. The reasons name other
   * brokers, so they are hidden on listeners that check permissions.
   */
  readonly showsReasons: (listener: HttpListener) => boolean;
  readonly reasons: () => readonly string[];
  readonly logger: Logger;
}

const PROBES = ['/livez', '/readyz', '/readyz/broker'];
const CONNECTIONS_MAX = 256;
const IDLE_TIMEOUT_MS = 10_000;

/** Resolves with a function that closes the listeners. Rejects with a NetworkFault. */
export async function startWaitingServer(
  options: WaitingServerOptions,
): Promise<() => Promise<void>> {
  const servers: { server: Server; destroySockets: () => void }[] = [];
  const close = async (): Promise<void> => {
    const closed = servers.map(({ server }) => new Promise((resolve) => server.close(resolve)));
    for (const { destroySockets } of servers) destroySockets();
    await Promise.all(closed);
  };
  try {
    for (const listener of options.listeners) {
      const server = serverFor(listener, options);
      guardServer(server, options.logger);
      server.maxConnections = CONNECTIONS_MAX;
      server.setTimeout(IDLE_TIMEOUT_MS);
      // Ignore server errors. A failed accept loses only one connection and must not end the
      // process.
      server.on('error', () => undefined);
      const destroySockets = trackSockets(server);
      await listen(server, listener);
      servers.push({ server, destroySockets });
    }
  } catch (error) {
    await close();
    throw error;
  }
  return close;
}

function serverFor(listener: HttpListener, options: WaitingServerOptions): Server {
  const handle: RequestListener = (request, response) => {
    takePrefixOff(request, options.pathPrefix);
    const [path = ''] = (request.url ?? '').split('?');
    const isLiveness = path === '/livez';
    const reasons = options.showsReasons(listener)
      ? options.reasons()
      : ['The log of this broker says why.'];
    response.writeHead(isLiveness ? 200 : 503, {
      'Content-Type': isLiveness ? 'text/plain; charset=utf-8' : 'application/json',
      'Cache-Control': 'no-store',
      Connection: 'close',
    });
    const message = ['This broker is waiting for its cluster.', ...reasons].join(' ');
    const error = PROBES.includes(path) ? undefined : { name: 'BROKER_NOT_READY', message };
    response.end(isLiveness ? 'ok\n' : `${JSON.stringify({ ready: false, reasons, error })}\n`);
  };
  if (listener.tls === undefined) return createServer(handle);
  const server = createTlsServer(listener.tls.options, handle);
  listener.tls.guard(server);
  return server;
}
