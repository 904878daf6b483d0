/** What the brokers, the CLI and the console share about protected topics (metadata/topic-protection.ts). */
import { shellOperand } from '../base/shell-quoting.ts';
import type { ConfigEntry } from './topic-admin-types.ts';

/** The name of both the topic config and the broker setting. */
export const DELETE_ENABLE = 'delete.topic.enable';

export function liftCommand(topic: string): string {
  return `npx flotilla topic config ${shellOperand(topic, `--set ${DELETE_ENABLE}=true`)}`;
}

export function protectCommand(topic: string): string {
  return `npx flotilla topic config ${shellOperand(topic, `--set ${DELETE_ENABLE}=false`)}`;
}

/** Reads a topic's described configs. Only a topic's own protection also refuses trims. */
export function protectionIn(
  configs: readonly Pick<ConfigEntry, 'name' | 'value' | 'source'>[] | null | undefined,
): 'topic' | 'brokers' | undefined {
  const entry = configs?.find(({ name }) => name === DELETE_ENABLE);
  if (entry?.value.trim().toLowerCase() !== 'false') return undefined;
  return entry.source === 'topic' ? 'topic' : 'brokers';
}
