import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { parameter, setParameter } from '../router.ts';
import type { FilterError } from './filter/parsed-filter-types.ts';

const EXAMPLES: readonly (readonly [example: string, meaning: string])[] = [
  ['paid "two words"', 'both appear in the key, value or headers'],
  ['key:order-17', 'the key contains this, as order-170 does'],
  ['key = order-17', 'the key is exactly this'],
  ['value.customer.id = 42', 'a field of a JSON value'],
  ['header.trace:abc', 'a header contains this'],
  ['offset > 100', 'also partition, time and size, with = != < <= >='],
  ['time > 2 h ago', 'or 14:03, or 2026-01-31 08:00'],
  ['time:2026-01-31', 'that whole day'],
  ['-test', 'excludes matches'],
  ['paid OR refused', 'either one matches'],
];

/** A debounce delay long enough that a search does not start in the middle of a word. */
const PAUSE_MS = 400;

export function FilterField({ error }: { readonly error: FilterError | undefined }) {
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const given = parameter('search') ?? '';
  const input = useRef<HTMLInputElement>(null);
  const search = (): void => {
    clearTimeout(timer.current);
    timer.current = undefined;
    setParameter('search', input.current!.value.trim() || undefined);
  };
  // A link can change the search too, and the field must show the one that the list has.
  useLayoutEffect(() => {
    if (input.current!.value.trim() !== given) input.current!.value = given;
  }, [given]);
  useEffect(() => () => clearTimeout(timer.current), []);
  return (
    <form
      class="filter-field"
      onSubmit={(event) => {
        event.preventDefault();
        search();
      }}
    >
      <input
        name="search"
        type="search"
        aria-label="Search records"
        placeholder="Search: paid  key:order-17  value.customer.id = 42"
        autocomplete="off"
        spellcheck={false}
        ref={input}
        aria-invalid={error !== undefined}
        aria-describedby={error === undefined ? undefined : 'filter-error'}
        onInput={() => {
          clearTimeout(timer.current);
          timer.current = setTimeout(search, PAUSE_MS);
        }}
        // Export must not get the previous search.
        onBlur={() => timer.current !== undefined && search()}
      />
      <details class="filter-help">
        <summary aria-label="Search syntax">?</summary>
        <dl>
          {EXAMPLES.map(([example, meaning]) => (
            <div key={example}>
              <dt>
                <code>{example}</code>
              </dt>
              <dd>{meaning}</dd>
            </div>
          ))}
        </dl>
      </details>
      {error !== undefined && (
        <p id="filter-error" class="field-error" role="alert">
          <code>
            {given.slice(Math.max(0, error.from - 20), error.from)}
            <mark>{given.slice(error.from, error.to)}</mark>
          </code>{' '}
          {error.message}
        </p>
      )}
    </form>
  );
}
