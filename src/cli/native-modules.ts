/**
 * Loads the compression codecs and, if it is installed, the native CRC32C implementation. Commands
 * need these to read and write records.
 */
import { installRecordCodecs } from '../nodejs/compression-codecs.ts';
import { useNativeCrc32c } from '../nodejs/native-crc32c.ts';
import { SILENT_LOGGER } from '../platform/logger.ts';

/**
 * If the native checksum package is missing, everything still works, only more slowly, so the CLI
 * prints no warning.
 */
export async function installNatives(): Promise<void> {
  await useNativeCrc32c(SILENT_LOGGER);
  installRecordCodecs();
}
