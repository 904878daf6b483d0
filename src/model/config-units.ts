/** Units in the values of topic and group configs. Brokers take only plain numbers, as in Kafka. */
import { spelledMsOf } from './duration.ts';

/**
 * Converts a duration such as `7d` or a size such as `10GiB` to a number, and leaves other values as
 * they are. Returns undefined if the unit does not fit the config.
 */
export function withoutUnit(name: string, text: string): string | undefined {
  const [, count, unit] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/i.exec(text.trim()) ?? [];
  const isDuration = name.endsWith('.ms');
  if (unit === undefined || !(isDuration || name.endsWith('.bytes'))) return text;
  const value = isDuration ? spelledMsOf(`${count}${unit}`) : bytesOf(Number(count), unit);
  return value === undefined ? undefined : String(Math.round(value));
}

/** Like `withoutUnit` for several configs. `fail` gets the problem and the next step. */
export function withoutUnits(
  configs: Readonly<Record<string, string>>,
  fail: (problem: string, next: string) => never,
): Record<string, string> {
  const reject = (name: string, text: string): never => {
    const isDuration = name.endsWith('.ms');
    return fail(
      `${name} is "${text}", which is not a valid ${isDuration ? 'duration' : 'size'}.`,
      `use a number with ${isDuration ? 'ms, s, m, h or d' : 'KiB, MiB, GiB or TiB'}.`,
    );
  };
  return Object.fromEntries(
    Object.entries(configs).map(([name, text]) => [
      name,
      withoutUnit(name, text) ?? reject(name, text),
    ]),
  );
}

/** `G` and `GiB` are binary, as in the other commands, and `GB` is decimal. */
function bytesOf(count: number, unit: string): number | undefined {
  const [, prefix, suffix] = /^(b$|[kmgt])(ib|b|)$/.exec(unit.toLowerCase()) ?? [];
  return prefix === undefined
    ? undefined
    : count * (suffix === 'b' ? 1000 : 1024) ** 'bkmgt'.indexOf(prefix);
}
