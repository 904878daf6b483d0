/** Units in the values of topic and group configs. Brokers take only plain numbers, as in Kafka. */
import { durationMsOf } from './duration.ts';

/**
 * Converts a duration such as `7d` or a size such as `10GiB` to a number, and leaves other values as
 * they are. Returns undefined if the unit does not fit the config.
 */
export function withoutUnit(name: string, text: string): string | undefined {
  const [, count, unit] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/i.exec(text.trim()) ?? [];
  const isDuration = name.endsWith('.ms');
  if (unit === undefined || !(isDuration || name.endsWith('.bytes'))) return text;
  const value = isDuration ? durationMsOf(`${count}${unit}`) : bytesOf(Number(count), unit);
  return value === undefined ? undefined : String(Math.round(value));
}

/** `G` and `GiB` are binary, as in the other commands, and `GB` is decimal. */
function bytesOf(count: number, unit: string): number | undefined {
  const [, prefix, suffix] = /^(b$|[kmgt])(ib|b|)$/.exec(unit.toLowerCase()) ?? [];
  return prefix === undefined
    ? undefined
    : count * (suffix === 'b' ? 1000 : 1024) ** 'bkmgt'.indexOf(prefix);
}
