/** The input and output of the probes (see probe.ts) that run on Node. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

export const PARTITIONS = [0, 1, 2];
export const PAUSE_MS = 1000;
export const ROLES = ['produce', 'consume', 'transact'] as const;
export type Role = (typeof ROLES)[number];

export interface Command {
  readonly role: Role;
  readonly clientId: string;
  readonly topic: string;
  readonly brokers: string[];
  readonly username: string;
  readonly password: string;
}

export type Report = (event: string, ...words: unknown[]) => void;
export type Run = (command: Command, report: Report) => Promise<unknown>;

/** A client counts as stopped if its function rejects. */
export function serve(roles: Readonly<Record<Role, Run>>): void {
  const start = (line: string): void => {
    const [role, clientId, topic, addresses, username, password] = line.split(' ');
    const brokers = addresses!.split(',');
    const command = { role, clientId, topic, brokers, username, password } as Command;
    const report: Report = (...words) =>
      console.log([clientId, ...words].map(String).join(' ').replaceAll('\n', ' '));
    roles[command.role](command, report).catch((error: unknown) => report('stopped', error));
  };
  createInterface({ input: process.stdin })
    .on('line', start)
    .on('close', () => process.exit());
  console.log('ready');
}

export async function repeat(step: (count: number) => Promise<unknown>): Promise<never> {
  for (let count = 0; ; count += 1) {
    await step(count);
    await sleep(PAUSE_MS);
  }
}

/** Repeats a call that has failed, as an application does at its start. */
export async function untilDone<T>(call: () => Promise<T>, report: Report): Promise<T> {
  for (; ; await sleep(PAUSE_MS)) {
    try {
      return await call();
    } catch (error) {
      report('log', error);
    }
  }
}
