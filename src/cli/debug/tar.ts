/** A minimal `tar` (POSIX ustar) writer for regular files. */
const BLOCK_BYTES = 512;
const NAME_BYTES_MAX = 100;

/**
 * Returns the tar entry for one file as three buffers: header, content and padding. `mtimeMs` is
 * the file's modification time.
 */
export function tarEntry(name: string, content: Uint8Array, mtimeMs: number): Uint8Array[] {
  const header = Buffer.alloc(BLOCK_BYTES);
  const octal = (value: number, at: number, length: number) =>
    header.write(`${value.toString(8).padStart(length - 1, '0')}\0`, at, 'latin1');
  header.write(name.slice(0, NAME_BYTES_MAX), 0, 'latin1');
  octal(0o600, 100, 8);
  octal(0, 108, 8);
  octal(0, 116, 8);
  octal(content.length, 124, 12);
  octal(Math.floor(mtimeMs / 1000), 136, 12);
  header.write('        0', 148, 'latin1');
  header.write('ustar\u000000', 257, 'latin1');
  octal(
    header.reduce((sum, byte) => sum + byte, 0),
    148,
    7,
  );
  const rest = (BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES;
  return [header, content, Buffer.alloc(rest)];
}

export const TAR_END: Uint8Array = Buffer.alloc(2 * BLOCK_BYTES);
