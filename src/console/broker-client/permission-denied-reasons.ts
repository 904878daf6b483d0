/** Explains up front why this user cannot make a change. The broker still checks every request. */
import { shellWord } from '../../base/shell-quoting.ts';
import { connection } from './broker-connection.ts';
import { canWrite } from './send-mutating-request.ts';

export interface BlockedReason {
  readonly text: string;
  /** A command that an administrator can run to allow the change. */
  readonly command?: string;
}

const READ_ONLY: BlockedReason = {
  text: 'This console is read-only. To make changes here, set the console.writes broker setting to true.',
};

const CUT_OFF: BlockedReason = { text: 'The console is not connected to a broker.' };

/**
 * Returns why the user cannot perform the operation, or undefined if nothing is known to prevent
 * it. `allowed` lists the user's permitted operations on the target, and is undefined until they
 * are known. `command` makes the same change from a terminal.
 */
export function blockedReason(
  operation: string,
  target: string,
  allowed: readonly string[] | undefined,
  command?: string,
): BlockedReason | undefined {
  if (connection.value === undefined) return CUT_OFF;
  if (!canWrite.value)
    return command ? { text: `${READ_ONLY.text} Or use a terminal:`, command } : READ_ONLY;
  if (allowed === undefined || allowed.includes(operation)) return undefined;
  const user = `User:${connection.value?.hello.user ?? 'ANONYMOUS'}`;
  return {
    text: `${user} does not have permission to do this. A cluster administrator can grant it:`,
    command: `npx flotilla acl add ${shellWord(user)} ${operation} ${target}`,
  };
}
