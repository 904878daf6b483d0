/**
 * The interfaces through which a test cluster controls each broker and the network links between
 * them.
 */
import type { BrokerNode } from '../broker/broker-node.ts';
import type { PowerCut } from '../sim/disk-tree.ts';

/**
 * Starts and stops one broker of a test cluster. Each start creates a new broker instance with the
 * same id.
 */
export interface Slot {
  readonly id: number;
  readonly url: string;
  readonly isRunning: boolean;
  /** The running broker instance. Undefined while the broker is down. */
  readonly node: BrokerNode | undefined;
  /** The delay added to each disk sync. It persists across restarts. */
  syncDelayMs: number;
  start(): Promise<void>;
  kill(): Promise<void>;
  stop(): Promise<void>;
  crash(cut: PowerCut): Promise<void>;
}

/** Controls the network links between brokers. `from` and `to` are broker ids. */
export interface Links {
  /** Cuts this direction only. */
  cut(from: number, to: number): void;
  isCut(from: number, to: number): boolean;
  heal(): void;
}
