import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 50;

export async function until(isSo: () => Promise<boolean>): Promise<void> {
  while (!(await isSo())) await sleep(POLL_MS);
}
