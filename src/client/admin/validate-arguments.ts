/**
 * Validates the application's arguments before a request is sent. Each mistake produces a
 * one-sentence error.
 */
import { withoutUnit } from '../../model/config-units.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { wholeNumber } from '../parse-numbers.ts';

export function checkName(what: string, name: unknown): asserts name is string {
  if (typeof name === 'string' && name !== '') return;
  throw new KafkaJSNonRetriableError(`${String(name)} is not a valid ${what}.`);
}

/** Checks that `names` is an array of valid names, and returns each of them once. */
export function distinctNames(what: string, names: unknown): string[] {
  if (!Array.isArray(names)) throw new KafkaJSNonRetriableError(`The ${what}s must be an array.`);
  for (const name of names) checkName(what, name);
  return [...new Set<string>(names)];
}

/** Checks that `names` is an array of valid names without duplicates. */
export function checkNames(what: string, names: unknown): asserts names is string[] {
  if (distinctNames(what, names).length === (names as string[]).length) return;
  throw new KafkaJSNonRetriableError(`A ${what} is listed twice.`);
}

/** Converts config entries to a record keyed by name. A null value asks for the default. */
export function configsOf(topic: string, entries: unknown): Record<string, string | null> {
  if (!Array.isArray(entries)) {
    throw new KafkaJSNonRetriableError(`The configEntries of ${topic} must be an array.`);
  }
  const configs: Record<string, string | null> = {};
  for (const entry of entries as { name?: unknown; value?: unknown }[]) {
    const { name, value } = entry;
    checkName('name of a configuration', name);
    if (value !== null && typeof value !== 'string') {
      throw new KafkaJSNonRetriableError(
        `The value of ${name} is of type ${typeof value}; it must be a string.`,
      );
    }
    // The broker rejects a value with an unknown unit.
    configs[name] = value && (withoutUnit(name, value) ?? value);
  }
  return configs;
}

/** Parses the id of a broker or partition. The encoding would turn a larger one into another id. */
export function idOf(what: string, value: unknown): number {
  const id = wholeNumber(what, value, 0);
  if (id < 2 ** 31) return id;
  throw new KafkaJSNonRetriableError(`${id} is not a valid ${what}.`);
}
