import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { OperationContext } from './operation-context.ts';

/**
 * Catches up with the metadata leader and returns the cluster metadata. A client therefore sees a
 * change that it has just made through another broker. Without this, a command could start a
 * reassignment, find none in progress, and conclude that it has finished.
 *
 * If catching up fails, this returns the local metadata. That is still useful, because nothing can
 * change while there is no metadata leader.
 */
export async function latestImage({ image, caughtUp }: OperationContext): Promise<MetadataImage> {
  await caughtUp().catch(() => undefined);
  return image();
}
