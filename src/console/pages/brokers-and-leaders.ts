/** These pages share their tables and dialogs, and compress better in one chunk. */
export { Broker } from './broker.tsx';
export { Leaders } from './leaders.tsx';
export { Partition } from './partition.tsx';
