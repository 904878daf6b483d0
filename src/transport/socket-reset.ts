import type { Socket } from 'node:net';

/** Closes a socket at once, with a TCP reset where Node can send one. */
export function resetSocket(socket: Socket): void {
  // Node cannot reset a TLS socket, and crashes if the socket below one is reset.
  const isTls = 'encrypted' in socket;
  // libuv refuses a reset during a shutdown. Node then never closes the socket, and spins at exit.
  const isShuttingDown = socket.writableEnded && !socket.writableFinished;
  if (isTls || isShuttingDown) socket.destroy();
  else socket.resetAndDestroy();
}
