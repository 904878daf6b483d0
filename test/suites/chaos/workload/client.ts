/** The context shared by all clients of a run. */
import { showTopicPartition } from '../../../../src/model/topic-partition.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import type { History } from '../history.ts';
import { runsOf } from '../history.ts';
import { idOf, type Ids } from './records.ts';

export interface WorkloadContext {
  readonly history: History;
  readonly ids: Ids;
  /** The proxied broker URLs for the Flotilla client. */
  readonly urls: readonly string[];
  /** The bootstrap addresses for kafkajs. */
  readonly kafkaAddresses: readonly string[];
  /** Reports a problem that no injected fault explains. */
  readonly reportProblem: (sentence: string) => void;
}

/** A workload client that runs until it is stopped. */
export interface Client {
  stop(): Promise<void>;
}

interface PolledMessage {
  readonly offset: string;
  readonly value: { toString(): string } | null;
}

export function recordPolled(
  history: History,
  who: { readonly process: string; readonly group?: string },
  batch: {
    readonly topic: string;
    readonly partition: number;
    readonly messages: readonly PolledMessage[];
  },
): void {
  const { topic, partition, messages } = batch;
  const records = messages.map(({ offset, value }) => ({
    offset: Number(offset),
    id: idOf(value),
  }));
  if (records.length === 0) return;
  history.record({
    kind: 'polled',
    ...who,
    log: showTopicPartition({ topic, partition }),
    runs: runsOf(records),
  });
}

const PAUSE_MS = 200;

/** Retries until the operation succeeds or the client is stopping. */
export async function insist(isStopping: () => boolean, attempt: () => Promise<void>) {
  while (!isStopping()) {
    try {
      await attempt();
      return;
    } catch {
      await sleep(PAUSE_MS);
    }
  }
}

export function showError(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}
