/**
 * Checks the keys of the options that applications pass to public calls. An unknown key is rejected
 * if ignoring it would change which records are handled, or when. Any other unknown key gets one
 * warning, because working programs pass them.
 */
import { editDistance, nearestName } from '../base/nearest-name.ts';

/** Patterns match a key in lower case, without dots, dashes and underscores. */
export interface Rule {
  /** Set if the option decides which records are handled, or when. Matches other names for it. */
  readonly aliases?: RegExp;
  /** Matches the values that mean the default, and can therefore be ignored. */
  readonly usual?: RegExp;
  readonly isFlag?: boolean;
  /** The options of a nested object, or of each element of an array. */
  readonly fields?: KnownOptions;
  /** A valid value, for the warning about one that is not an object. */
  readonly example?: string;
}

interface Extras {
  /** Keys that callers pass along from other objects, and that get no warning. */
  readonly ignored?: readonly string[];
  /** Options that the call cannot honor. They are rejected unless their value is `usual` or false. */
  readonly unsupported?: readonly (readonly [names: RegExp, instead: string, usual?: RegExp])[];
  /** Mistakes with these keys only warn, because kafkajs runs with them and loses no record. */
  readonly tolerated?: RegExp;
  /** Rejects every unknown key that has a value. */
  readonly isStrict?: boolean;
}

export interface KnownOptions extends Extras {
  /** The call or object, as messages name it. */
  readonly call: string;
  readonly rules: ReadonlyMap<string, Rule>;
}

type KeyOf<Options> = Options extends unknown ? keyof Options : never;

/** `rules` must name every key of `Options`, so a new option does not compile without its rule. */
export function knownOptions<Options>(
  call: string,
  rules: Record<KeyOf<Options>, Rule>,
  extras: Extras = {},
): KnownOptions {
  return { call, rules: new Map(Object.entries<Rule>(rules)), ...extras };
}

const NOTHING = /(?!)/;
const OFF = /^(?:false|0|no|off|latest|largest|end)$/i;
const ON = /^(?:true|1|yes|on|earliest|smallest|beginning)$/i;

/** An option that is harmless to misspell, or that the call requires anyway. */
export const PLAIN: Rule = {};

/** An option that decides which records are handled, or when. */
export function decisive(aliases = NOTHING, usual = OFF): Rule {
  return { aliases, usual };
}

/** A decisive boolean. */
export function flag(isOnByDefault: boolean, aliases = NOTHING): Rule {
  return { aliases, usual: isOnByDefault ? ON : OFF, isFlag: true };
}

/** The limit on the warnings about one call, and on the keys that are remembered for it. */
const WARNINGS_MAX = 100;
const KEY_LENGTH_MAX = 100;

type Given = Readonly<Record<string, unknown>>;

export class OptionChecker {
  private readonly Invalid: new (message: string) => Error;
  private readonly warn: (message: string) => void;
  /** The keys that have had their warning. True for a key that no value can make an error. */
  private readonly warned = new Map<KnownOptions, Map<string, boolean>>();

  constructor(Invalid: new (message: string) => Error, warn: (message: string) => void = () => {}) {
    this.Invalid = Invalid;
    this.warn = warn;
  }

  /** Runs for every message that is sent, so a plain option costs only one lookup. */
  check(known: KnownOptions, options: unknown): void {
    if (typeof options !== 'object' && !known.isStrict) return;
    // The call rejects bytes in place of options. Here, each byte would be an unknown key.
    if (options === undefined || options === null || ArrayBuffer.isView(options)) return;
    const given = options as Given;
    for (const key in given) this.checkKey(known, given, key);
    const prototype = Object.getPrototypeOf(given) as object | null;
    if (prototype === Object.prototype) return;
    for (const key of gettersOf(prototype)) this.checkKey(known, given, key);
  }

  /** Rejects an option of `known` that was passed to another call instead, such as `run`. */
  checkMisplaced(known: KnownOptions, options: object, other: KnownOptions, passed: object): void {
    for (const [key, value] of Object.entries(passed)) {
      const name = other.rules.has(key) ? undefined : meantBy(known, key);
      if (name !== undefined && isLost(known, options as Given, name, value)) {
        throw this.noOption(other, key, `set "${name}" in ${known.call}.`);
      }
    }
  }

  /** `key` identifies the warning within its call. */
  warnOnce(known: KnownOptions, key: string, message: () => string, isHarmless = false): void {
    const warned = this.warned.get(known) ?? new Map<string, boolean>();
    if (warned.has(key) || warned.size >= WARNINGS_MAX || key.length > KEY_LENGTH_MAX) return;
    this.warned.set(known, warned.set(key, isHarmless));
    this.warn(message());
  }

  private checkKey(known: KnownOptions, given: Given, key: string): void {
    const rule = known.rules.get(key);
    if (rule === undefined) this.checkUnknown(known, given, key);
    else if (rule !== PLAIN) this.checkValue(known, key, given[key], rule);
  }

  private checkValue(
    known: KnownOptions,
    key: string,
    value: unknown,
    { isFlag, fields, example }: Rule,
  ): void {
    // A string from an environment variable would count as true.
    if (isFlag && typeof value === 'string' && OFF.test(value)) {
      const problem = `Invalid ${key} '${value}': it must be true or false.`;
      if (!known.tolerated?.test(key)) throw new this.Invalid(problem);
      this.warnOnce(known, key, () => `${problem} A string counts as true.`);
    }
    if (fields === undefined || value === undefined) return;
    if (Array.isArray(value)) {
      for (const element of value) if (typeof element === 'object') this.check(fields, element);
    } else if (typeof value === 'object') this.check(fields, value);
    else if (example !== undefined) {
      this.warnOnce(
        fields,
        '',
        () => `${key} is ignored unless it is an object, such as ${key}: ${example}.`,
      );
    }
  }

  private checkUnknown(known: KnownOptions, given: Given, key: string): void {
    if (known.ignored?.includes(key) || this.warned.get(known)?.get(key)) return;
    const name = meantBy(known, key);
    const [, instead, usual = /^false$/] =
      known.unsupported?.find(([names]) => name === undefined && names.test(plain(key))) ?? [];
    const isHarmless = (name ?? instead) === undefined;
    // The other getters of a class are not meant as options, and may have side effects.
    if (isHarmless && !Object.hasOwn(given, key)) return;
    const value = given[key];
    if (value === undefined || value === null) return;
    const isTolerated = known.tolerated?.test(key);
    if (!isTolerated && instead !== undefined && !matches(usual, value)) {
      throw this.noOption(known, key, `${instead}.`);
    }
    if (
      known.isStrict ||
      (!isTolerated && name !== undefined && isLost(known, given, name, value))
    ) {
      throw this.noOption(known, key, adviceFor(known, key, name));
    }
    const advice = () => (isTolerated && instead ? `${instead}.` : adviceFor(known, key, name));
    const message = () => `${known.call} ignores the unknown option "${key}"; ${advice()}`;
    this.warnOnce(known, key, message, isHarmless);
  }

  private noOption({ call }: KnownOptions, key: string, advice: string): Error {
    return new this.Invalid(`${call} has no option "${key}"; ${advice}`);
  }
}

const GETTERS = new WeakMap<object, readonly string[]>();

/** The getters of a class and its base classes, which `for...in` does not list. */
function gettersOf(prototype: object | null): readonly string[] {
  const base = prototype && (Object.getPrototypeOf(prototype) as object | null);
  if (prototype === null || base === null) return [];
  let names = GETTERS.get(prototype);
  if (names === undefined) {
    const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
    names = [...members.flatMap(([key, member]) => (member.get ? key : [])), ...gettersOf(base)];
    GETTERS.set(prototype, names);
  }
  return names;
}

function plain(key: string): string {
  return key.slice(0, KEY_LENGTH_MAX).toLowerCase().replaceAll(/[._-]/g, '');
}

/** The decisive option of which `key` is an alias or a misspelling. */
function meantBy({ rules }: KnownOptions, key: string): string | undefined {
  const text = plain(key);
  for (const [name, { aliases }] of rules) {
    if (aliases === undefined) continue;
    const editsMax = Math.min(Math.floor(name.length / 5), 2);
    if (aliases.test(text) || editDistance(text, plain(name)) <= editsMax) return name;
  }
  return undefined;
}

/** True if `value`, which was meant for the option `name`, would have changed the outcome. */
function isLost({ rules }: KnownOptions, given: Given, name: string, value: unknown): boolean {
  if (value === undefined || value === null || given[name] !== undefined) return false;
  return !matches(rules.get(name)!.usual!, value);
}

function matches(pattern: RegExp, value: unknown): boolean {
  const isScalar = ['string', 'number', 'boolean'].includes(typeof value);
  return isScalar && pattern.test(String(value));
}

function adviceFor({ rules }: KnownOptions, key: string, meant: string | undefined): string {
  for (const [outer, { fields }] of rules) {
    const isNested = fields?.call === outer && fields.rules.has(key);
    if (isNested && meant === undefined) return `did you mean ${outer}: { ${key} }?`;
  }
  const name = meant ?? nearestName(key, rules.keys());
  if (name === undefined) return `it knows ${[...rules.keys()].join(', ')}.`;
  return `did you mean "${name}"?`;
}
