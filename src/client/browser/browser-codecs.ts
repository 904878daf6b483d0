/**
 * A gzip codec for browsers. It uses the Compression Streams API, which all browsers have supported
 * since 2023.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { type CompressionCodec, CompressionCodecs } from '../codecs/compression-codecs.ts';
import { CompressionTypes } from '../kafkajs-enums.ts';

/** A minimal stream type, because Node's and the browser's type declarations differ slightly. */
interface Through {
  readonly readable: { getReader(): ReadableStreamDefaultReader<Uint8Array> };
  readonly writable: { getWriter(): Writer };
}

interface Writer {
  write(chunk: Uint8Array<ArrayBuffer>): Promise<void>;
  close(): Promise<void>;
}

const gzipCodec: CompressionCodec = {
  compress: ({ buffer }) => pipeThroughCodec(buffer, new CompressionStream('gzip'), Infinity),
  decompress: (bytes, bytesMax = Infinity) =>
    pipeThroughCodec(bytes, new DecompressionStream('gzip'), bytesMax),
};

export function installBrowserCodecs(): void {
  CompressionCodecs[CompressionTypes.GZIP] ??= () => gzipCodec;
}

async function pipeThroughCodec(
  bytes: Uint8Array,
  { readable, writable }: Through,
  bytesMax: number,
): Promise<Uint8Array> {
  const writer = writable.getWriter();
  // Ignore write errors here. They also make the read from the stream fail, and are reported there.
  void writer.write(bytes as Uint8Array<ArrayBuffer>).catch(() => undefined);
  void writer.close().catch(() => undefined);
  const reader = readable.getReader();
  const chunks: Uint8Array[] = [];
  let length = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) break;
    length += value.length;
    if (length > bytesMax) {
      void reader.cancel();
      throw new MalformedBytes(`it decompresses to more than ${bytesMax} bytes`);
    }
    chunks.push(value);
  }
  // `joinChunks` would take the core build over its size limit.
  const whole = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}
