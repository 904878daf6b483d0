/**
 * Responds to malformed HTTP as Node does by default, and logs clients that send a TLS handshake to
 * a plaintext listener.
 */
import type { Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { RejectionLog } from '../rejected-client-logger.ts';

/** An error from Node's HTTP parser. */
interface BadRequest extends Error {
  readonly code?: string;
  readonly rawPacket?: Uint8Array;
}

const TLS_HANDSHAKE = 0x16;
const STATUS: Readonly<Record<string, string>> = {
  HPE_HEADER_OVERFLOW: '431 Request Header Fields Too Large',
  HPE_CHUNK_EXTENSIONS_OVERFLOW: '413 Payload Too Large',
  ERR_HTTP_REQUEST_TIMEOUT: '408 Request Timeout',
};

export function handleBadRequests(server: Server, rejections: RejectionLog): void {
  server.on('clientError', ({ code = '', rawPacket }: BadRequest, stream) => {
    const socket = stream as Socket & { readonly _httpMessage?: ServerResponse };
    if (rawPacket?.[0] === TLS_HANDSHAKE) {
      rejections.tell('TLS', {
        remote: socket.remoteAddress,
        reason: 'A TLS client (https or wss) connected to a plaintext listener.',
        next: 'use http or ws there, or give the listener SSL in listener.security.protocol.map',
      });
    }
    // Send the error response only if no other response has started on this socket. Otherwise the
    // client would read the error as part of that other response.
    if (socket.writable && socket._httpMessage?.headersSent !== true) {
      socket.write(`HTTP/1.1 ${STATUS[code] ?? '400 Bad Request'}\r\nConnection: close\r\n\r\n`);
    }
    socket.destroySoon();
  });
}
