/** The parsed options of the `flotilla bench` commands. */
import type { BrokerOption } from '../connect/broker-urls.ts';
import type { Durability } from './minimal-replicated-log/append-file.ts';
import type { ClientTransport } from './minimal-replicated-log/replica.ts';
import type { OutputFormat } from '../output/table.ts';
import type { ConfirmOptions } from '../confirm.ts';

export interface BenchFlags extends BrokerOption, ConfirmOptions {
  readonly records?: number;
  readonly duration?: number;
  readonly recordSize: number;
  readonly batchBytes?: number;
  readonly inFlight?: number;
  readonly acks: 'all' | '1' | '0';
  readonly rate?: number;
  readonly partition?: number;
  readonly partitions?: number;
  readonly connections?: number;
  readonly warmup: number;
  readonly durability: Durability;
  /**
   * Whether to also measure the baseline pipeline, which replicates data without any broker logic
   * and so shows the throughput ceiling. False if --no-ceil was given.
   */
  readonly ceil: boolean;
  readonly ceilSeconds: number;
  readonly directory?: string;
  readonly verbose?: true;
  readonly format?: OutputFormat;
}

export interface SustainFlags extends Omit<BenchFlags, 'durability' | 'ceil' | 'ceilSeconds'> {
  /** In milliseconds. */
  readonly p99: number;
  readonly step: number;
}

export interface ConsumeFlags extends BrokerOption {
  readonly records: number;
  readonly duration: number;
  readonly recordSize: number;
  readonly batchBytes: number;
  readonly partition?: number;
  readonly partitions: number;
  readonly directory?: string;
  readonly verbose?: true;
  readonly format?: OutputFormat;
}

export interface CeilFlags {
  readonly batchBytes: number;
  readonly inFlight?: number;
  readonly duration: number;
  readonly batches?: number;
  readonly rate?: number;
  readonly replicas: number;
  readonly durability: Durability;
  readonly leg: ClientTransport;
  readonly directory?: string;
}
