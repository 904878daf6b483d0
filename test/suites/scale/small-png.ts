/**
 * Shrinks a screenshot by reducing it to its 256 most common colors, mapping all others to the
 * nearest. It reads Chromium's format: RGB with 8 bits per channel.
 */
import { crc32, deflateSync, inflateSync } from 'node:zlib';

const SIGNATURE = Buffer.from('\x89PNG\r\n\x1a\n', 'latin1');
const CHANNELS = 3;
const COLOURS_MAX = 256;
/**
 * A mask for the top five bits of each color channel. Colors that match in these bits look alike,
 * so only the most common of them goes into the palette.
 */
const ALIKE = 0xf8f8f8;

export function smallPng(png: Buffer): Buffer {
  const chunks = chunksOf(png);
  const header = Buffer.from(chunks.find(({ type }) => type === 'IHDR')!.data);
  const width = header.readUInt32BE(0);
  const data = chunks.flatMap((chunk) => (chunk.type === 'IDAT' ? [chunk.data] : []));
  const pixels = withoutFilters(inflateSync(Buffer.concat(data)), width * CHANNELS);
  const colors = Array.from({ length: pixels.length / CHANNELS }, (_, at) =>
    pixels.readUIntBE(at * CHANNELS, CHANNELS),
  );
  const { palette, placeOf } = paletteOf(colors);
  const rows = Buffer.alloc(colors.length + colors.length / width);
  colors.forEach((color, at) => {
    // Each PNG row starts with a filter type byte. Skip it, so that it stays 0 (no filter).
    rows[at + Math.floor(at / width) + 1] = placeOf.get(color)!;
  });
  header[9] = 3; // PNG color type 3: each pixel is a palette index.
  const paletteBytes = Buffer.alloc(palette.length * CHANNELS);
  palette.forEach((color, at) => paletteBytes.writeUIntBE(color, at * CHANNELS, CHANNELS));
  return Buffer.concat([
    SIGNATURE,
    chunk('IHDR', header),
    chunk('PLTE', paletteBytes),
    chunk('IDAT', deflateSync(rows, { level: 9, memLevel: 9 })),
    chunk('IEND', Buffer.alloc(0)),
  ]);
}

interface Chunk {
  readonly type: string;
  readonly data: Buffer;
}

function chunksOf(png: Buffer): Chunk[] {
  const chunks: Chunk[] = [];
  for (let at = SIGNATURE.length; at < png.length;) {
    const end = at + 8 + png.readUInt32BE(at);
    chunks.push({ type: png.toString('latin1', at + 4, at + 8), data: png.subarray(at + 8, end) });
    at = end + 4;
  }
  return chunks;
}

function chunk(type: string, data: Buffer): Buffer {
  const body = Buffer.concat([Buffer.from(type, 'latin1'), data]);
  const [length, sum] = [Buffer.alloc(4), Buffer.alloc(4)];
  length.writeUInt32BE(data.length);
  sum.writeUInt32BE(crc32(body));
  return Buffer.concat([length, body, sum]);
}

/**
 * Reverses PNG's row filtering, and returns the raw pixel bytes. PNG stores each byte as the
 * difference from a value that is predicted from the neighboring pixels.
 */
function withoutFilters(rows: Buffer, rowBytes: number): Buffer {
  const height = rows.length / (rowBytes + 1);
  const pixels = Buffer.alloc(rowBytes * height);
  for (let y = 0; y < height; y += 1) {
    const filter = rows[y * (rowBytes + 1)]!;
    for (let x = 0; x < rowBytes; x += 1) {
      const at = y * rowBytes + x;
      const left = x < CHANNELS ? 0 : pixels[at - CHANNELS]!;
      const above = y === 0 ? 0 : pixels[at - rowBytes]!;
      const corner = x < CHANNELS || y === 0 ? 0 : pixels[at - rowBytes - CHANNELS]!;
      pixels[at] = rows[at + y + 1]! + expected(filter, { left, above, corner });
    }
  }
  return pixels;
}

interface Neighbours {
  readonly left: number;
  readonly above: number;
  readonly corner: number;
}

function expected(filter: number, { left, above, corner }: Neighbours): number {
  if (filter < 3) return [0, left, above][filter]!;
  if (filter === 3) return Math.floor((left + above) / 2);
  const guess = left + above - corner;
  const [byLeft, byAbove, byCorner] = [left, above, corner].map((one) => Math.abs(guess - one));
  if (byLeft! <= byAbove! && byLeft! <= byCorner!) return left;
  return byAbove! <= byCorner! ? above : corner;
}

function paletteOf(colors: readonly number[]): {
  readonly palette: readonly number[];
  readonly placeOf: ReadonlyMap<number, number>;
} {
  const uses = new Map<number, number>();
  for (const color of colors) uses.set(color, (uses.get(color) ?? 0) + 1);
  const mostUsed = [...uses.keys()].toSorted((a, b) => uses.get(b)! - uses.get(a)!);
  const kinds = new Map<number, number>();
  for (const color of mostUsed) {
    if (!kinds.has(color & ALIKE)) kinds.set(color & ALIKE, color);
  }
  const palette = [...kinds.values()].slice(0, COLOURS_MAX);
  return { palette, placeOf: new Map(mostUsed.map((one) => [one, nearest(palette, one)])) };
}

function nearest(palette: readonly number[], color: number): number {
  const distances = palette.map((one) =>
    [16, 8, 0].reduce(
      (sum, bits) => sum + (((one >> bits) & 255) - ((color >> bits) & 255)) ** 2,
      0,
    ),
  );
  return distances.indexOf(Math.min(...distances));
}
