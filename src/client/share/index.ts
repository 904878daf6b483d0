/**
 * The client code for share groups (queues). A browser loads this module only when the application
 * uses a share group.
 */
export * from './admin.ts';
export { askShare } from './send-request.ts';
export { ShareWorker } from './share-worker.ts';
export { retryDeadLetters } from './retry-dead-letters.ts';
