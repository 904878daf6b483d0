/**
 * The topic configs for a new dead letter topic. Share consumers, brokers and administrators all
 * use these configs when they create one.
 */
import { shellOperand } from '../base/shell-quoting.ts';

/**
 * The bytes reserved for the headers that are added to a record when it is dead-lettered or
 * retried.
 */
const ADDED_HEADERS_BYTES = 16 * 1024;

const CONFIGS = {
  'errors.deadletterqueue.group.enable': 'true',
  // Dead letters are kept until someone has dealt with them.
  'retention.ms': '-1',
  // With CreateTime, the topic would reject dead letters from a broker whose clock is ahead.
  'message.timestamp.type': 'LogAppendTime',
};

/**
 * Returns the configs for a new dead letter topic. `sourceBytesMax` is the largest
 * `max.message.bytes` of its source topics, if known.
 */
export function deadLetterTopicConfigs(sourceBytesMax?: number): Record<string, string> {
  return { ...CONFIGS, ...sizeConfigFor(sourceBytesMax) };
}

/**
 * Returns the `max.message.bytes` config for a dead letter topic, based on the limit of its source
 * topics. Also used for the retry topics of consumer groups.
 */
export function sizeConfigFor(sourceBytesMax: number | undefined): Record<string, string> {
  if (sourceBytesMax === undefined) return {};
  return { 'max.message.bytes': String(sourceBytesMax + ADDED_HEADERS_BYTES) };
}

/** Returns the command that an administrator would run to create the dead letter topic. */
export function createDeadLetterTopic(name: string): string {
  const options = Object.entries(CONFIGS).map(([config, value]) => `--config ${config}=${value}`);
  return `npx flotilla topic create ${shellOperand(name, options.join(' '))}`;
}
