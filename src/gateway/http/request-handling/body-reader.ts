/**
 * Reads HTTP request bodies. Their bytes count toward the `inflight.max.bytes` limit, as do the
 * requests of WebSocket clients.
 *
 * An incomplete body counts toward the budget for arriving frames instead, and waits for it.
 * Otherwise, slow uploads could use all of the limit, and no request could proceed.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { PROGRESS_BYTES_MIN } from '../../memory/frame-watch.ts';
import type { Clock, Timer } from '../../../platform/clock.ts';
import type { ListenerMemory } from '../../memory/listener-memory.ts';
import { HttpError } from '../response-builders.ts';

export interface BodyLimits {
  readonly frameBytesMax: number;
  /** How long a client may take to send a request body, or `PROGRESS_BYTES_MIN` more of it. */
  readonly bodyMsMax: number;
}

/**
 * Once a request body has arrived in this many chunks, they are merged, because each chunk has a
 * memory overhead.
 */
const CHUNKS_MAX = 1024;

/**
 * Thrown to stop handling a request when its client has disconnected. This error is never sent as a
 * response.
 */
export const ENDED = new HttpError(499, 'CONNECTION_CLOSED', 'The connection is closed.');

type BodyMemory = Pick<ListenerMemory, 'requests' | 'frames'>;

export class BodyReader {
  private readonly memory: BodyMemory;
  private readonly clock: Clock;
  private readonly limits: BodyLimits;

  constructor(memory: BodyMemory, clock: Clock, limits: BodyLimits) {
    this.memory = memory;
    this.clock = clock;
    this.limits = limits;
  }

  /** Returns the Content-Length, or 0 without one. Throws if the headers rule out the body. */
  declaredBytes(request: IncomingMessage, bytesMax: number): number {
    const bytes = Number(request.headers['content-length'] ?? 0);
    if (bytes > this.limitOf(bytesMax)) throw tooLarge(this.limitOf(bytesMax));
    checkEncoding(request);
    return bytes;
  }

  /**
   * Reads the whole request body and charges it to the in-flight byte budget. The caller must call
   * `release` afterwards to return those bytes to the budget. Rejects with an HttpError.
   */
  async receive(response: ServerResponse, bytesMax: number): Promise<Buffer> {
    const { clock, limits } = this;
    const { requests: budget, frames } = this.memory;
    const request = response.req;
    const limit = this.limitOf(bytesMax);
    if (response.destroyed) throw ENDED;
    const declaredBytes = this.declaredBytes(request, bytesMax);
    // The client is waiting for `100 Continue` before it sends the body. The header's value needs
    // no check, because Node has already rejected any other `Expect` value.
    if (request.headers.expect && request.httpVersion === '1.1') response.writeContinue();
    // A small body usually arrives together with the headers, and needs no timer or listeners.
    if (declaredBytes > 0 && request.readableLength === declaredBytes && !budget.isExhausted) {
      budget.take(declaredBytes);
      // Without a size, Node 26 returns only the first buffered chunk.
      return request.read(declaredBytes) as Buffer;
    }
    return new Promise((resolve, reject) => {
      const merged: Buffer[] = [];
      const chunks: Buffer[] = [];
      let size = 0;
      /** What has moved to the budget's file. */
      let takenBytes = 0;
      let hasWaited = false;
      const pause = (): void => {
        hasWaited = true;
        request.pause();
      };
      const resume = (): void => void request.resume();
      const takeArrived = (): Buffer[] => {
        takenBytes = size;
        return [...merged.splice(0), ...chunks.splice(0)];
      };
      const stalled = (stalledMs: number): void => fail(holdsOthersUp(stalledMs));
      const holder = { goOn: resume, declaredBytes: declaredBytes || limit, takeArrived, stalled };
      const stop = (): void => {
        timer.cancel();
        response.off('close', onClose);
        budget.cancel(resume);
        frames.release(holder);
        // Let Node discard the rest of the body, so that a client that is still sending can read
        // the response.
        request.off('data', onData).off('end', onEnd).resume();
      };
      const fail = (error: unknown): void => {
        stop();
        reject(error);
      };
      const complete = ({ buffer, byteOffset }: Uint8Array): void => {
        if (response.destroyed) return fail(ENDED);
        budget.take(size);
        stop();
        resolve(Buffer.from(buffer, byteOffset, size));
      };
      const onEnd = (): void => {
        timer.cancel();
        const restoring = frames.restore(holder, [...merged, ...chunks]);
        if (restoring) restoring.then(complete, () => fail(tooManyUploads()));
        else complete(Buffer.concat([...merged, ...chunks], size));
      };
      const onData = (chunk: Buffer): void => {
        if (size + chunk.length > limit) return fail(tooLarge(limit));
        if (chunks.push(chunk) === CHUNKS_MAX) merged.push(Buffer.concat(chunks.splice(0)));
        size += chunk.length;
        // A body's last chunk never waits, so stalled uploads do not block a small body.
        if (size !== declaredBytes && !frames.hold(holder, size - takenBytes, chunk.length))
          pause();
      };
      const watch = (sizeBefore: number): Timer =>
        clock.setTimer(limits.bodyMsMax, () => {
          if (size - sizeBefore >= PROGRESS_BYTES_MIN) timer = watch(size);
          else fail(hasWaited ? tooManyUploads() : tooSlow(limits.bodyMsMax));
        });
      let timer = watch(0);
      const onClose = (): void => fail(ENDED);
      response.on('close', onClose);
      request.on('data', onData).on('end', onEnd);
      if (!budget.isExhausted) return;
      pause();
      budget.wait(resume);
    });
  }

  release(bytes: number): void {
    this.memory.requests.giveBack(bytes);
  }

  private limitOf(bytesMax: number): number {
    return Math.min(bytesMax, this.limits.frameBytesMax);
  }
}

function checkEncoding({ headers }: IncomingMessage): void {
  // Node decodes only `chunked`, and passes the body on with any other coding still applied.
  if ((headers['transfer-encoding'] ?? 'chunked').toLowerCase() !== 'chunked') {
    throw new HttpError(501, 'NOT_IMPLEMENTED', 'The only supported Transfer-Encoding is chunked.');
  }
  if ((headers['content-encoding'] ?? 'identity').toLowerCase() === 'identity') return;
  const reason = 'Compressed request bodies are not supported; omit Content-Encoding.';
  throw new HttpError(415, 'UNSUPPORTED_MEDIA_TYPE', reason);
}

function tooLarge(limit: number): HttpError {
  return new HttpError(413, 'MESSAGE_TOO_LARGE', `The request body exceeds ${limit} bytes.`);
}

function tooSlow(timeoutMs: number): HttpError {
  const reason = `The request body did not arrive within ${timeoutMs} ms. Nothing was written.`;
  return new HttpError(408, 'BODY_TIMED_OUT', reason, { Connection: 'close' });
}

function holdsOthersUp(stalledMs: number): HttpError {
  const reason = `The request body made no progress for ${stalledMs} ms while other requests waited for its memory. Nothing was written; try again.`;
  return new HttpError(503, 'BROKER_BUSY', reason, { Connection: 'close' });
}

function tooManyUploads(): HttpError {
  const reason = 'The broker has too many request bytes in flight (inflight.max.bytes); try again.';
  return new HttpError(503, 'BROKER_BUSY', reason);
}
