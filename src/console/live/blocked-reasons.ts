/** Explains up front why this user cannot make a change. The broker still checks every request. */
import { shellWord } from '../../base/shell-word.ts';
import { connection } from './link.ts';
import { canWrite } from './write.ts';

export interface BlockedReason {
  readonly text: string;
  /** A command that an administrator can run to allow the change. */
  readonly command?: string;
}

const READ_ONLY: BlockedReason = {
  text: 'This console only reads. Set console.writes to true in the settings of the broker to change something here.',
};

const CUT_OFF: BlockedReason = { text: 'There is no connection to the broker now.' };

/**
 * `allowed` lists the operations that the user may perform on the target, or is undefined while
 * that is unknown.
 */
export function blockedReason(
  operation: string,
  target: string,
  allowed: readonly string[] | undefined,
): BlockedReason | undefined {
  if (connection.value === undefined) return CUT_OFF;
  if (!canWrite.value) return READ_ONLY;
  if (allowed === undefined || allowed.includes(operation)) return undefined;
  const user = `User:${connection.value?.hello.user ?? 'ANONYMOUS'}`;
  return {
    text: `${user} may not do this. Somebody who administers the cluster can allow it:`,
    command: `npx flotilla acl add ${shellWord(user)} ${operation} ${target}`,
  };
}
