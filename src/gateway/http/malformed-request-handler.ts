/**
 * Responds to malformed HTTP with Node's status code and the cause, and logs clients that send a TLS
 * handshake to a plaintext listener.
 */
import { STATUS_CODES, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { RejectionLog } from '../rejected-client-logger.ts';
import { httpError } from './response-builders.ts';

/** An error from Node's HTTP parser. */
interface BadRequest extends Error {
  readonly code?: string;
  readonly rawPacket?: Uint8Array;
}

const TLS_HANDSHAKE = 0x16;
const STATUS: Readonly<Record<string, number>> = {
  HPE_HEADER_OVERFLOW: 431,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
};
const URL_HINT = ' Percent-encode spaces and non-ASCII characters in the URL.';

export function handleBadRequests(server: Server, rejections: RejectionLog): void {
  server.on('clientError', ({ code = '', message, rawPacket }: BadRequest, stream) => {
    // A failed socket or TLS handshake cannot carry a response.
    if (!code.startsWith('HPE_') && STATUS[code] === undefined) return void stream.destroy();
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
      const reason = `${message}.${code === 'HPE_INVALID_URL' ? URL_HINT : ''}`;
      const { status, type, body } = httpError(STATUS[code] ?? 400, 'INVALID_REQUEST', reason);
      const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Type: ${type}`;
      socket.write(`${head}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${String(body)}`);
    }
    socket.destroySoon();
  });
}
