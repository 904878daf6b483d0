/** A source of settings, and the one that reads them from the environment. */
import { SETTING_NAMES } from './settings.ts';
import { adviceOn, type UnknownSetting } from './unknown-settings.ts';
import { ProblemError } from '../model/problem.ts';

/** A one-line message for the author of the configuration. */
export class ConfigError extends ProblemError {
  override readonly name = 'ConfigError';
}

/**
 * The settings from one source, such as a config file or the environment. They are keyed by their
 * dotted names, and their values are unvalidated strings or YAML values.
 */
export interface ConfigLayer {
  /** Where a setting comes from: 'broker.yaml:12', '--data', ... */
  readonly origin: string | ((name: string) => string);
  readonly settings: Readonly<Record<string, unknown>>;
}

export const DEFAULT_ORIGIN = 'default';

const ENVIRONMENT_PREFIX = 'FLOTILLA_CONFIG_';
const DEFAULTS_PREFIX = 'FLOTILLA_DEFAULT_';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Reads the FLOTILLA_CONFIG_ variables, and rejects unknown ones. */
export function environmentLayer(environment: Environment): ConfigLayer {
  const origin = (name: string): string => ENVIRONMENT_PREFIX + suffixOf(name);
  return { origin, settings: settingsIn(environment, ENVIRONMENT_PREFIX) };
}

/**
 * Reads the FLOTILLA_DEFAULT_* environment variables, with which a container image can change the
 * default of a setting. A config file overrides these values, and they do not count as explicitly
 * set.
 */
export function defaultsLayer(environment: Environment): ConfigLayer {
  return { origin: DEFAULT_ORIGIN, settings: settingsIn(environment, DEFAULTS_PREFIX) };
}

function settingsIn(environment: Environment, prefix: string): Record<string, unknown> {
  const settings: Record<string, unknown> = {};
  const unknown: UnknownSetting[] = [];
  const nameOf = (setting: string): string => prefix + suffixOf(setting);
  for (const [variable, value] of Object.entries(environment)) {
    if (!variable.startsWith(prefix) || value === undefined) continue;
    const known = SETTING_NAMES.find((candidate) => nameOf(candidate) === variable);
    const name = variable.slice(prefix.length).toLowerCase().replaceAll('_', '.');
    if (known === undefined) unknown.push({ name, label: oneLine(variable), value });
    else settings[known] = value;
  }
  if (unknown.length > 0) throw new ConfigError(adviceOn(unknown, { nameOf, separator: '=' }));
  return settings;
}

/**
 * Converts a setting name to the suffix of its environment variable. For example, `http.port`
 * becomes `HTTP_PORT`.
 */
function suffixOf(name: string): string {
  return name.toUpperCase().replaceAll('.', '_');
}

/** Maximum length of external text quoted in an error message. */
const MESSAGE_CHARACTERS_MAX = 200;

export function oneLine(message: string): string {
  return message.replaceAll(/\s+/g, ' ').replace(/\.$/, '').slice(0, MESSAGE_CHARACTERS_MAX);
}
