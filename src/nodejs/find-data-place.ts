import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, posix } from 'node:path';
import type { DataPlace } from '../model/data-place.ts';

interface Mount {
  readonly parentId: string;
  readonly device: string;
  /** The directory of the device that is mounted. */
  readonly root: string;
  readonly point: string;
}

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
  const mounts = new Map<string, Mount>();
  try {
    for (const line of readFileSync('/proc/self/mountinfo', 'utf8').split('\n')) {
      const [id = '', parentId = '', device = '', root = '', point = ''] = line
        .split(' ')
        .map(unescapeOctal);
      mounts.set(id, { parentId, device, root, point });
    }
  } catch {
    return undefined;
  }
  const volumes = [...mounts.values()].filter((one) => !isOnItself(one, mounts.get(one.parentId)));
  return new Set(volumes.map(({ point }) => point));
}

/** systemd mounts a service's StateDirectory on itself, whether or not its volume is there. */
function isOnItself({ device, root, point }: Mount, parent: Mount | undefined): boolean {
  return (
    parent?.device === device &&
    root === posix.join(parent.root, posix.relative(parent.point, point))
  );
}

function unescapeOctal(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCodePoint(Number.parseInt(code, 8)),
  );
}
