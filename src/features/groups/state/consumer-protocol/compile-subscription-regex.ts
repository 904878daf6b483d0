/**
 * Compiles the regex of a subscription, which uses RE2 syntax as in Kafka. JavaScript's `RegExp` is
 * not used, because catastrophic backtracking could block the whole broker. With re2js, the
 * matching time is at most proportional to the pattern size times the topic name length.
 */
import { RE2JS, RE2JSException } from 're2js';
import { BrokerError } from '../../../../model/errors.ts';

export interface Pattern {
  /**
   * The cost of the compiled pattern: roughly the maximum number of matching steps per character of
   * a topic name.
   */
  readonly size: number;
  /** True if the pattern matches the whole topic name. */
  matches(name: string): boolean;
}

const LENGTH_MAX = 4096;
/**
 * The limit on a pattern's estimated size. Repetitions count in full, so `x{1000}` is about as
 * large as 1,000 characters.
 */
const SIZE_MAX = 5000;
/**
 * In the estimate of a pattern's size, a Unicode class counts as 100 and a non-ASCII character as
 * 1,000. Unicode classes are slow to compile, and case-insensitive ranges of non-ASCII characters
 * are even slower. The high costs do no harm, because topic names are ASCII.
 */
const UNICODE_CLASS_SIZE = 100;
const WIDE_CHARACTER_SIZE = 1000;
/**
 * Matches one token of an RE2 pattern: quoted text, an escape sequence, a character class, a
 * repetition count, a flag group, or any single character. This regex never backtracks.
 */
const TOKEN =
  /\\Q[^]*?(?:\\E|$)|\\[^]?|\[\^?\]?(?:\[:\^?\w+:\]|\\[^]?|[^\]\\])*\]?|\{\d{1,9}(?:,\d{0,9})?\}|\(\?[imsU-]*\)|[^]/g;
/**
 * Matches the tokens that are not operands: `*`, `+`, `?`, a flag group such as `(?i)`, and the
 * empty quote `\Q\E`. A repetition count after such a token applies to the operand before the
 * token. For example, `a(?i){3}` repeats `a` three times.
 */
const NO_OPERAND = /^(?:[*+?]|\(\?[imsU-]*\)|\\Q\\E)$/;

/** Throws INVALID_REGULAR_EXPRESSION if the regex is malformed or too large. */
export function compilePattern(regex: string): Pattern {
  if (regex.length > LENGTH_MAX)
    throw invalid(`has ${regex.length} characters; the maximum is ${LENGTH_MAX}`);
  if (sizeOf(regex) > SIZE_MAX) throw invalid('is too large; use fewer repetitions and only ASCII');
  try {
    const compiled = RE2JS.compile(regex);
    return { size: compiled.programSize(), matches: (name) => compiled.matcher(name).matches() };
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw invalid(`is not valid in RE2's syntax: ${error.message.slice(0, 200)}`);
  }
}

/**
 * Estimates the size of a pattern without compiling it, because a pattern that contains `x{1000}` a
 * few hundred times would take seconds to compile.
 */
function sizeOf(regex: string): number {
  const opened: number[] = [];
  let [size, last] = [0, 0];
  for (const [token] of regex.matchAll(TOKEN)) {
    if (token === '(') {
      opened.push(size);
      size += 1;
    } else if (token === ')') last = size - (opened.pop() ?? 0);
    else if (NO_OPERAND.test(token)) {
      size += 1;
      last += 1;
    } else if (token.length > 1 && token.startsWith('{')) {
      const times = Math.max(1, ...token.slice(1, -1).split(',').map(Number));
      size += last * (times - 1);
      last *= times;
    } else {
      last = token.startsWith('\\Q') ? token.length : 1;
      size += last;
    }
  }
  const count = (what: RegExp): number => regex.match(what)?.length ?? 0;
  return (
    size +
    count(/\\p/gi) * UNICODE_CLASS_SIZE +
    count(/\\x\{|[\u0080-\uFFFF]/g) * WIDE_CHARACTER_SIZE
  );
}

function invalid(what: string): BrokerError {
  return new BrokerError('INVALID_REGULAR_EXPRESSION', `The regex of the subscription ${what}.`);
}
