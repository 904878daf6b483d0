import type { NodeId } from './ids.ts';

/** Where a broker keeps its data. A wiped directory or a new volume changes neither value. */
export interface DataPlace {
  /** Absolute, with symbolic links resolved. */
  readonly path: string;
  /** Where the file system that holds `path` is mounted. */
  readonly mountPoint: string;
}

/**
 * Says why an empty directory at `now` is no sign that the broker has lost its data. Undefined if it
 * is one, or if an older version has left a place unknown.
 */
export function placeDifference(
  { nodeId, place: before }: { readonly nodeId: NodeId; readonly place?: DataPlace | undefined },
  now: DataPlace | undefined,
): string | undefined {
  if (before === undefined || now === undefined) return undefined;
  const owner = `broker ${nodeId} has this address and keeps its data in ${before.path}`;
  if (before.path !== now.path) {
    return `${owner}, not in ${now.path}; stop this broker, and start it with that directory in --data or data.dir, or as the target of its symbolic link`;
  }
  // Both mount points lie on the same path. A longer one is a new volume for the data.
  if (now.mountPoint.length >= before.mountPoint.length) return undefined;
  return `${owner}, on a volume at ${before.mountPoint} that is not mounted; stop this broker, mount the volume, and start it again`;
}
