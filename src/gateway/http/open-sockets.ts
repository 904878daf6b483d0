import type { Server, Socket } from 'node:net';

/**
 * Returns a function that destroys all of the server's sockets. Node's `closeAllConnections` misses
 * those in a TLS handshake or an upgrade, and `close` would wait for them as long as the client likes.
 */
export function trackSockets(server: Server): () => void {
  const sockets = new Set<Socket>();
  function forget(this: Socket): void {
    sockets.delete(this);
  }
  server.on('connection', (socket) => sockets.add(socket.on('close', forget)));
  return () => {
    for (const socket of sockets) socket.destroy();
  };
}
