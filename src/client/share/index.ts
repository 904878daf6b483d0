/**
 * The client code for share groups (queues) and dead letters. A browser loads this module only when
 * the application uses them.
 */
export * from './admin.ts';
export { askShare } from './send-request.ts';
export { ShareWorker } from './share-worker.ts';
export * from '../dead-letters/admin.ts';
