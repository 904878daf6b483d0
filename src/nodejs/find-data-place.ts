import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DataPlace } from '../model/data-place.ts';

/** The directory must exist. Device numbers change between boots, so only paths are kept. */
export function findDataPlace(directory: string): DataPlace {
  const path = realpathSync(directory);
  const mounts = listMountPoints();
  const isMountPoint = (at: string): boolean =>
    mounts?.has(at) ?? statSync(at).dev !== statSync(dirname(at)).dev;
  let mountPoint = path;
  while (dirname(mountPoint) !== mountPoint && !isMountPoint(mountPoint))
    mountPoint = dirname(mountPoint);
  return { path, mountPoint };
}

/** Only Linux has this list. Unlike device numbers, it shows a bind mount within one file system. */
function listMountPoints(): ReadonlySet<string> | undefined {
  try {
    const lines = readFileSync('/proc/self/mounts', 'utf8').split('\n');
    return new Set(lines.map((line) => unescapeOctal(line.split(' ')[1] ?? '')));
  } catch {
    return undefined;
  }
}

function unescapeOctal(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCodePoint(Number.parseInt(code, 8)),
  );
}
