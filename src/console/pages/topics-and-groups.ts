/** These pages share their tables and dialogs, and compress better in one chunk. */
export { Group } from './group.tsx';
export { Groups } from './groups.tsx';
export { Topic } from './topic.tsx';
export { Topics } from './topics.tsx';
export { Transactions } from './transactions.tsx';
