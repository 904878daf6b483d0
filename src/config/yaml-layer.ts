/** Reads settings from a YAML file. Their names are validated elsewhere. */
import {
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { kindOf, type SettingKind } from './setting-definition.ts';
import { SETTING_NAMES, SETTINGS } from './settings.ts';
import { adviceOn } from './unknown-settings.ts';
import { ConfigError, type ConfigLayer, oneLine } from './layers.ts';

/**
 * The size limit for a config file, which is far more than all settings need. The parser would take
 * minutes on a file of several megabytes.
 */
const FILE_CHARACTERS_MAX = 100_000;

/** Parses a flat mapping of names to values. A name without a value is treated as unset. */
export function yamlLayer(yamlText: string, file: string): ConfigLayer {
  if (yamlText.length > FILE_CHARACTERS_MAX) {
    throw new ConfigError(`${file} has more than ${FILE_CHARACTERS_MAX} characters.`);
  }
  // Normalize line endings. The YAML specification treats a lone carriage return as a line break,
  // but the parser library does not.
  const text = yamlText.replaceAll(/\r\n?/g, '\n');
  rejectProperties(text, file);
  const lines = new LineCounter();
  try {
    const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
    const [error] = document.errors;
    if (error !== undefined) {
      const { line } = lines.linePos(error.pos[0]);
      throw new ConfigError(`${file}:${line} is not YAML: ${oneLine(error.message)}.`);
    }
    const { contents } = document;
    const isEmpty = contents === null || (isScalar(contents) && contents.value === null);
    if (isEmpty) return { origin: file, settings: {} };
    if (!isMap(contents)) throw new ConfigError(`${file} does not consist of "name: value" lines.`);
    const places = locationsOf(contents, lines, file);
    const values = Object.entries(document.toJS() as Record<string, unknown>);
    const settings = Object.fromEntries(values.filter(([, value]) => value !== null));
    return {
      origin: (name) => places.get(name) ?? file,
      settings: { ...settings, ...numbersAsText(contents) },
    };
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    // The YAML library does not list every problem in `document.errors`. For an alias without an
    // anchor, or for excessive nesting, it throws a plain Error, which is converted to a
    // ConfigError here.
    throw new ConfigError(`${file} cannot be read: ${oneLine((error as Error).message)}.`);
  }
}

/**
 * Keeps the source text of numbers in string settings, so that rack 1.10 does not become rack 1.1.
 */
function numbersAsText(contents: YAMLMap): Record<string, unknown> {
  const texts: Record<string, unknown> = {};
  for (const { key, value } of contents.items) {
    const name = SETTING_NAMES.find((known) => isScalar(key) && key.value === known);
    if (name === undefined || !TEXTS.has(kindOf(SETTINGS[name].schema))) continue;
    if (isNumber(value)) texts[name] = value.source;
    if (isSeq(value) && value.items.every(isScalar)) {
      texts[name] = value.items.map((item) => (isNumber(item) ? item.source : item.value));
    }
  }
  return texts;
}

const TEXTS: ReadonlySet<SettingKind> = new Set(['string', 'array']);

function isNumber(node: unknown): node is Scalar<number> {
  return isScalar(node) && typeof node.value === 'number';
}

function locationsOf(contents: YAMLMap, lines: LineCounter, file: string): Map<string, string> {
  const places = new Map<string, string>();
  for (const { key, value } of contents.items) {
    const start = isScalar(key) ? (key.range?.[0] ?? 0) : 0;
    const place = `${file}:${lines.linePos(start).line}`;
    if (!isScalar(key) || typeof key.value !== 'string') {
      throw new ConfigError(`${place} has a key that is not a name.`);
    }
    if (isMap(value)) {
      throw new ConfigError(
        `${place} has a nested mapping under ${oneLine(key.value)}; write names in full, as in "http.port: 8080".`,
      );
    }
    places.set(key.value, place);
  }
  return places;
}

const PROPERTY = /^\s*([\w.-]+)\s*=(.*)$/;
/**
 * Matches a line of a properties file that continues on the next line (it ends in a backslash).
 * Comment lines never continue.
 */
const CONTINUED = /^(?!\s*[#!]).*\\\s*$/;
/**
 * The maximum number of properties that the error message lists. This is more than the number of
 * broker settings that Kafka has.
 */
const PROPERTIES_LISTED_MAX = 500;

/**
 * Rejects a Kafka server.properties file with specific advice. The YAML parser would only report a
 * syntax error.
 */
function rejectProperties(text: string, file: string): void {
  const lines = text.split('\n');
  const first = lines.find((line) => !/^\s*(?:[#!]|$)/.test(line));
  if (first === undefined || !PROPERTY.test(first)) return;
  const properties = lines.flatMap((line, at) => {
    const [, name = '', value] = PROPERTY.exec(line) ?? [];
    const isKnown = Object.hasOwn(SETTINGS, name);
    // Skip the lines that might be part of a multi-line password or private key, so that the error
    // message does not print them as property names. These are continuation lines, and unknown
    // names without a dot. The dot check misses no real setting, because every unsupported Kafka
    // setting has a dot in its name.
    if (CONTINUED.test(lines[at - 1] ?? '') || !(isKnown || name.includes('.'))) return [];
    return [{ name, label: `${oneLine(name)} (${file}:${at + 1})`, value, isKnown }];
  });
  const known = new Set(properties.filter(({ isKnown }) => isKnown).map(({ name }) => name));
  const unknown = properties.filter(({ isKnown }) => !isKnown);
  const sentences = [
    `${file} is a Java properties file; write "name: value" instead of "name=value".`,
    known.size === 0 ? '' : `Flotilla has these under the same name: ${[...known].join(', ')}.`,
    adviceOn(unknown, undefined, PROPERTIES_LISTED_MAX),
  ];
  throw new ConfigError(sentences.filter((sentence) => sentence !== '').join(' '));
}
