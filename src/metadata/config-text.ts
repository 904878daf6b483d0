/**
 * Determines the text that is stored for a topic config value. Kafka accepts more number formats
 * and wider ranges than older versions of Flotilla can read, and a broker falls back to its default
 * if it cannot read a value. During a rolling upgrade, that fallback could delete records. So a
 * value that older versions cannot read is stored as the nearest value that every version can read.
 * All other values are stored as the user wrote them.
 */
import { javaDouble, javaLong } from '../config/parse-java-numbers.ts';
import { boundsOf, kindOf, type Setting } from '../config/setting-definition.ts';
import { batchFrameSetting, type BrokerConfig, configValue } from '../config/resolved-config.ts';

const INT32_MAX = 2n ** 31n - 1n;
const PLAIN_INTEGER = /^[+-]?\d{1,19}$/;
const PLAIN_DECIMAL = /^[+-]?\d+(\.\d+)?$/;

/**
 * The configs for which Kafka 3 or 4 accepts values outside Flotilla's range, each with the range
 * that Kafka accepts.
 */
const KAFKA_RANGES: ReadonlyMap<string, readonly [min: bigint, max: bigint]> = new Map([
  ['max.message.bytes', [0n, INT32_MAX]],
  ['min.insync.replicas', [1n, INT32_MAX]],
  // Kafka accepts any negative `retention.bytes`, and treats it as no limit.
  ['retention.bytes', [-(2n ** 63n), -1n]],
  ['segment.bytes', [14n, INT32_MAX]],
]);

/**
 * Returns the text to store for a config value. An invalid value is returned unchanged, so that the
 * validation error can quote it.
 */
export function storedText(
  name: string,
  text: string,
  context: { readonly setting: Setting; readonly broker: BrokerConfig },
): string {
  const kind = kindOf(context.setting.schema);
  const trimmed = text.trim();
  if (kind === 'number') {
    const value = PLAIN_DECIMAL.test(trimmed) ? undefined : javaDouble(trimmed);
    const { minimum, maximum } = boundsOf(context.setting.schema);
    return value !== undefined && value >= minimum && value <= maximum
      ? withoutExponent(value)
      : text;
  }
  const value = kind === 'integer' ? javaLong(trimmed) : undefined;
  if (value === undefined) return text;
  const nearest = nearestSupported(name, value, context);
  return nearest === value && PLAIN_INTEGER.test(trimmed) ? text : String(nearest);
}

function nearestSupported(
  name: string,
  value: bigint,
  { setting, broker }: Parameters<typeof storedText>[2],
): bigint {
  const range = KAFKA_RANGES.get(name);
  if (range === undefined || value < range[0] || value > range[1]) return value;
  const { minimum, maximum } = boundsOf(setting.schema);
  // Cap `max.message.bytes` below the frame size limit, because a batch is sent in one frame. An
  // oversized frame would close the connection without an explanatory error.
  const frameLimit =
    name === 'max.message.bytes'
      ? (configValue(broker, batchFrameSetting(broker)) as number) - 1
      : Infinity;
  return BigInt(Math.min(Math.max(Number(value), minimum), maximum, frameLimit));
}

/**
 * Formats a number in plain decimal notation. `String` would use an exponent for numbers below
 * 0.000001.
 */
function withoutExponent(value: number): string {
  const [digits = '', exponent] = String(value).split('e-');
  return exponent === undefined
    ? digits
    : `0.${'0'.repeat(Number(exponent) - 1)}${digits.replace('.', '')}`;
}
