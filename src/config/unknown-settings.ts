/**
 * Gives advice on unknown setting names. Many are not typos, but come from a Kafka broker's
 * configuration.
 */
import { isKafkaOnly, type Replacement, REPLACEMENTS } from './unsupported-kafka-settings.ts';
import { nearestName } from '../base/nearest-name.ts';
import { SETTING_NAMES } from './settings.ts';

export interface UnknownSetting {
  /** The setting's name in dotted form, such as `broker.rack`. */
  readonly name: string;
  /**
   * The text that identifies the setting in the error message, such as `broker.rack
   * (broker.properties:12)` or the name of an environment variable.
   */
  readonly label: string;
  readonly value: unknown;
}

/**
 * How a configuration source, such as a YAML file, writes settings. Suggestions use the same
 * syntax.
 */
export interface Notation {
  readonly nameOf: (setting: string) => string;
  readonly separator: string;
}

const YAML: Notation = { nameOf: (setting) => setting, separator: ': ' };
const LISTED_MAX = 50;

/**
 * Returns a single-line message that explains how to fix each unknown setting. The message does not
 * quote the settings' values, because they might be passwords.
 */
export function adviceOn(
  unknown: readonly UnknownSetting[],
  notation = YAML,
  listedMax = LISTED_MAX,
): string {
  const listed = unknown.slice(0, listedMax);
  const kafkaOnly = listed.filter(({ name }) => isKafkaOnly(name) && !REPLACEMENTS.has(name));
  const sentences = listed
    .filter((one) => !kafkaOnly.includes(one))
    .map((one) => adviceOnOne(one, notation));
  const labels = kafkaOnly.map(({ label }) => label).join(', ');
  if (kafkaOnly.length === 1)
    sentences.push(`${labels} is a Kafka setting that Flotilla does not have; remove it.`);
  if (kafkaOnly.length > 1)
    sentences.push(`${labels} are Kafka settings that Flotilla does not have; remove them.`);
  if (unknown.length > listedMax)
    sentences.push(`Only the first ${listedMax} unknown names are listed.`);
  return sentences.join(' ');
}

function adviceOnOne({ name, label, value }: UnknownSetting, notation: Notation): string {
  const replacement = REPLACEMENTS.get(name);
  if (replacement !== undefined)
    return `${label} is Kafka's name; use ${replacementText(replacement, value, notation)}.`;
  const nearest = nearestName(name, SETTING_NAMES);
  const hint =
    nearest === undefined
      ? 'docs/reference/settings.md lists them all'
      : `the nearest name is ${notation.nameOf(nearest)}`;
  return `${label} is not a setting; ${hint}.`;
}

function replacementText(
  { name, note, unitMs }: Replacement,
  value: unknown,
  { nameOf, separator }: Notation,
): string {
  if (unitMs === undefined) return note === undefined ? nameOf(name) : `${nameOf(name)}, ${note}`;
  const count =
    typeof value === 'string' && /^\s*-?\d{1,10}\s*$/.test(value) ? Number(value) : value;
  if (typeof count !== 'number' || !Number.isInteger(count))
    return `${nameOf(name)}, in milliseconds`;
  // Convert the value to milliseconds. A negative value means "no limit", so suggest -1 instead of
  // converting it.
  return `${nameOf(name)}${separator}${count < 0 ? -1 : count * unitMs}`;
}
