/** Says in a few words how long a topic keeps its records, for the CLI and the console. */
import { showBytes, showCompactDuration } from '../base/format-units.ts';

/** `valueOf` returns the effective value of a topic config. Undefined if one is not known. */
export function retentionText(valueOf: (name: string) => string | undefined): string | undefined {
  const policy = valueOf('cleanup.policy');
  const [ms, bytes] = [Number(valueOf('retention.ms')), Number(valueOf('retention.bytes'))];
  if (policy === undefined || Number.isNaN(ms) || Number.isNaN(bytes)) return undefined;
  const limits = [
    ...(ms < 0 ? [] : [`for ${showCompactDuration(ms)}`]),
    ...(bytes < 0 ? [] : [`up to ${showBytes(bytes)} per partition`]),
  ];
  const limit = policy.includes('delete') ? limits.join(', ') : '';
  if (!policy.includes('compact')) return `Keeps records ${limit || 'forever'}.`;
  return `Keeps each key's latest record${limit && ` ${limit}`}.`;
}
