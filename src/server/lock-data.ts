import { NodeDisk } from '../nodejs/node-disk.ts';
import { DiskFault, type DiskLock } from '../platform/disk.ts';
import { foreignFileIn, refusalForRoot } from '../nodejs/data-directory-owner.ts';
import { withNext } from '../model/problem.ts';
import { StartRefused } from './start-refused.ts';

export async function lockData(
  disk: NodeDisk,
  directory: string,
  lost: (reason: string) => void = () => undefined,
  marker?: string,
): Promise<DiskLock> {
  const foreign = foreignFileIn(directory);
  if (foreign !== undefined) throw new StartRefused(foreign);
  try {
    const lock = await disk.lock(`${directory}/lock`, lost, marker);
    const refusal = refusalForRoot(directory);
    if (refusal === undefined) return lock;
    await lock.release();
    throw new StartRefused(refusal);
  } catch (error) {
    if (!(error instanceof DiskFault)) throw error;
    if (error.kind === 'not-found') {
      throw new StartRefused(
        withNext(
          `There is no data directory ${directory}`,
          'if this broker has run before, mount its volume, or correct --data or data.dir. Otherwise see how to create one with "npx flotilla broker format --help" or, if this broker has lost its disk, how to join as a new broker: npx flotilla broker join --help',
        ),
      );
    }
    if (error.kind === 'not-permitted') {
      throw new StartRefused(`${directory} is not writable; check its owner and permissions.`);
    }
    if (error.kind === 'locked') {
      throw new StartRefused(
        `${directory} is in use (${error.message}); stop that broker, or use another directory for this one.`,
      );
    }
    throw new StartRefused(error.message);
  }
}
