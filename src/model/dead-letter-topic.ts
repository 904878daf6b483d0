/** How a topic for dead letters is set up, whether a worker, a broker or an administrator creates it. */
import { shellOperand } from '../base/shell-word.ts';

/** Room for the headers that a dead letter or a retry adds to its record. */
const ADDED_HEADERS_BYTES = 16 * 1024;

const CONFIGS = {
  'errors.deadletterqueue.group.enable': 'true',
  // Somebody has to look at the letters, however long that takes.
  'retention.ms': '-1',
  // Otherwise the topic would reject the letters of a broker whose clock is ahead.
  'message.timestamp.type': 'LogAppendTime',
};

/** `sourceBytesMax`: the largest `max.message.bytes` of the topics that the letters come from, if it is known. */
export function deadLetterTopicConfigs(sourceBytesMax?: number): Record<string, string> {
  return { ...CONFIGS, ...sizeConfigFor(sourceBytesMax) };
}

/** Also for the retry topics of consumer groups. */
export function sizeConfigFor(sourceBytesMax: number | undefined): Record<string, string> {
  if (sourceBytesMax === undefined) return {};
  return { 'max.message.bytes': String(sourceBytesMax + ADDED_HEADERS_BYTES) };
}

/** The command for an administrator. */
export function createDeadLetterTopic(name: string): string {
  const options = Object.entries(CONFIGS).map(([config, value]) => `--config ${config}=${value}`);
  return `npx flotilla topic create ${shellOperand(name, options.join(' '))}`;
}
