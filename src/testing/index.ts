/** The exports of 'flotilla/testing'. */
export { startCluster } from './start-cluster.ts';
export type { TestCluster } from './test-cluster.ts';
export type { Direction, ClientOptions, CrashOptions } from './cluster-controls.ts';
export type { ClusterClock } from './cluster-clock.ts';
export type { Duration } from './parse-duration.ts';
export type { TestBroker } from './restartable-broker.ts';
export type { ClusterOptions, TopicOptions } from './start-cluster-options.ts';
export { TestingError } from './api-misuse-error.ts';
export { simulate, type SimulateOptions } from './run-simulated-test.ts';
export type { SimulatedCluster } from './simulated-cluster.ts';
