import { Option } from 'commander';
import { parseTimeOption } from '../option-value-parsers.ts';

export function timeOption(description: string): Option {
  return new Option(
    '--at <time>',
    `${description}: 14:03, 15m (ago), 2026-01-31T14:03:00Z or ms since 1970`,
  ).argParser(parseTimeOption);
}
