/**
 * The code for the consumer options `concurrency`, `retryLater` and `startAt`. It is imported on
 * demand to keep browser bundles small. A simulation must import this file before it starts, because
 * an import takes real time and the simulation runs on a virtual clock.
 */
export { createRecordWorkers } from './record-workers.ts';
export { RetryTopicRouter } from './retries/retry-topic-router.ts';
export { takeOverRetries } from './retries/waiting-retries.ts';
export { StartOffsets } from './start-offsets.ts';
