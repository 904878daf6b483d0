import type { Logger } from '../../platform/logger.ts';

/**
 * Runs a step that is not needed for correctness, such as compacting the log or recording a clean
 * shutdown. If the step fails with an error for which `isExpected` returns true, the error is only
 * logged, under the name `event`.
 */
export async function unless(
  isExpected: (error: unknown) => boolean,
  step: () => Promise<void>,
  { logger, directory }: { readonly logger: Logger; readonly directory: string },
  event: string,
): Promise<void> {
  try {
    await step();
  } catch (error) {
    if (!isExpected(error)) throw error;
    logger.warn(event, { directory, reason: String(error) });
  }
}
