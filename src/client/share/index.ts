/** All that queues need. A page loads it only when it uses one. */
export * from './admin.ts';
export { askShare } from './ask.ts';
export { ShareWorker } from './worker.ts';
export { retryDeadLetters } from './retry-dead-letters.ts';
