import type { Crc32c } from '../base/crc32c.ts';
import { messageOf } from '../base/error-message.ts';
import type { Logger } from '../platform/logger.ts';
import { installCheckedCrc32c } from '../base/native-crc32c.ts';

/**
 * Installs the native CRC-32C implementation, unless it is missing or its results differ from those
 * of the JavaScript implementation. Returns the name of the implementation that is in use.
 */
export async function useNativeCrc32c(
  logger: Logger,
  load: () => Promise<{ readonly crc32c: Crc32c }> = () => import('@node-rs/crc32'),
): Promise<'native' | 'pure'> {
  try {
    const { crc32c } = await load();
    installCheckedCrc32c(crc32c);
    return 'native';
  } catch (error) {
    logger.warn('native-crc32c-unavailable', {
      consequence: 'checksums are computed in JavaScript, about 10 times slower',
      reason: messageOf(error),
    });
    return 'pure';
  }
}
