/** What the brokers, the CLI and the console share about protected topics (metadata/topic-protection.ts). */
import { shellOperand } from '../base/shell-quoting.ts';

/** The name of both the topic config and the broker setting. */
export const DELETE_ENABLE = 'delete.topic.enable';

export function liftCommand(topic: string): string {
  return `npx flotilla topic config ${shellOperand(topic, `--set ${DELETE_ENABLE}=true`)}`;
}
