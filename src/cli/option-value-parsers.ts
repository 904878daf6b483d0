/**
 * Parsers for option values. They throw InvalidArgumentError, which commander reports as a usage
 * error.
 */
import { InvalidArgumentError } from 'commander';
import { isUuidText } from '../base/kafka-uuid-base64url.ts';
import { spelledMsOf } from '../model/duration.ts';
import { NODE_ID_MAX } from '../model/ids.ts';
import { parseTime } from '../model/time.ts';
import type { TopicPartition } from '../model/topic-partition.ts';

/**
 * If an option's upper bound is at least this high, the option counts as unlimited. Its error
 * message then says "1 or more" rather than "from 1 to 2147483647".
 */
const NO_LIMIT = 0x7fff_ffff;

export function parseInteger(low: number, high: number): (text: string) => number {
  return (text) => {
    const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
    if (!(value >= low && value <= high)) {
      const range = high >= NO_LIMIT ? `, ${low} or more` : ` from ${low} to ${high}`;
      throw new InvalidArgumentError(`It must be a whole number${range}.`);
    }
    return value;
  };
}

export const parsePartition = parseInteger(0, 0x7fff_ffff);
export const parsePort = parseInteger(1, 65_535);
export const parseCount = parseInteger(1, Number.MAX_SAFE_INTEGER);

export function parseTimeOption(text: string): number {
  const timeMs = parseTime(text, Date.now());
  if (timeMs !== undefined) return timeMs;
  throw new InvalidArgumentError(
    'It must be a time such as 14:03 or 2026-01-31T14:03:00Z, a duration before now such as 15m, or ms since 1970.',
  );
}

/** Returns milliseconds. Only 0 needs no unit. */
export function parseDuration(text: string): number {
  const ms = text === '0' ? 0 : spelledMsOf(text);
  if (ms !== undefined) return Math.round(ms);
  throw new InvalidArgumentError('It must be a duration such as 30s, 10m or 2h, or 0.');
}

/** Parses a repeatable `--config k=v` option. The value may contain `=` and may be empty. */
export function collectSetting(
  text: string,
  collected: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const at = text.indexOf('=');
  if (at <= 0) throw new InvalidArgumentError('It must look like retention.ms=60000.');
  return { ...collected, [text.slice(0, at)]: text.slice(at + 1) };
}

export function collectName(text: string, collected: readonly string[] = []): string[] {
  return [...collected, text];
}

/** Parses `demo/0`. A topic name cannot contain a slash. */
export function parseTopicPartition(text: string): TopicPartition {
  const match = /^([^/]+)\/(\d{1,10})$/.exec(text);
  if (match === null)
    throw new InvalidArgumentError('It must look like TOPIC/PARTITION, such as demo/0.');
  return { topic: match[1]!, partition: parsePartition(match[2]!) };
}

export interface Transfer {
  readonly partition: number;
  readonly nodeId: number;
}

/** Parses a repeatable option such as `0:2`, which transfers partition 0 to broker 2. */
export function collectTransfer(text: string, collected: readonly Transfer[] = []): Transfer[] {
  const match = /^(\d{1,10}):(\d{1,10})$/.exec(text);
  if (match === null)
    throw new InvalidArgumentError('It must look like PARTITION:NODE, such as 0:2.');
  const transfer = {
    partition: parsePartition(match[1]!),
    nodeId: parseInteger(0, NODE_ID_MAX)(match[2]!),
  };
  return [...collected, transfer];
}

export interface VoterArgument {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  /**
   * The id of the broker's data directory, or undefined to derive it from the cluster id and the
   * node id.
   */
  readonly directoryId: string | undefined;
}

/**
 * Parses `1@10.0.0.1:9081:DIRECTORY-ID,2@...`. Directory ids are optional, and IPv6 hosts go in
 * brackets.
 */
export function parseVoters(text: string): VoterArgument[] {
  const voters = text.split(',').map(parseVoter);
  if (new Set(voters.map((voter) => voter.nodeId)).size < voters.length) {
    throw new InvalidArgumentError('Two voters have the same node id.');
  }
  const directoryIds = voters.flatMap((voter) => voter.directoryId ?? []);
  if (new Set(directoryIds).size < directoryIds.length) {
    throw new InvalidArgumentError('Two voters have the same directory id.');
  }
  return voters;
}

/** Parses broker addresses without directory ids: `1@10.0.0.1:9081,2@...`. */
export function parseAddresses(text: string): VoterArgument[] {
  const places = parseVoters(text);
  if (places.every(({ directoryId }) => directoryId === undefined)) return places;
  throw new InvalidArgumentError('A directory id cannot be changed; use NODE@HOST:PORT.');
}

function parseVoter(text: string): VoterArgument {
  const match = /^(\d{1,10})@(\[[^\]]+\]|[^:@[\]]+):(\d{1,5})(?::([A-Za-z0-9_-]+))?$/.exec(
    text.trim(),
  );
  if (match === null) {
    throw new InvalidArgumentError(
      `"${text}" does not look like NODE@HOST:PORT or NODE@HOST:PORT:DIRECTORY-ID.`,
    );
  }
  return {
    nodeId: parseInteger(0, NODE_ID_MAX)(match[1]!),
    host: match[2]!.replaceAll(/[[\]]/g, ''),
    port: parsePort(match[3]!),
    directoryId: match[4] === undefined ? undefined : parseId(match[4]),
  };
}

export function parseId(text: string): string {
  if (isUuidText(text)) return text;
  throw new InvalidArgumentError('It must be an id; create one with "npx flotilla broker new-id".');
}
