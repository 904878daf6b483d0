/** What a topic's configs require of its records. Everything that checks a record asks here. */

/** `cleanupPolicy` is the list of policies, or the config's text. */
export function needsKeys(config: { readonly cleanupPolicy: string | readonly string[] }): boolean {
  return config.cleanupPolicy.includes('compact');
}

export interface WriteRules {
  /** Undefined if the configs are missing. */
  readonly bytesMax: number | undefined;
  readonly needsKeys: boolean;
  /** How far a record's timestamp may be before and after the current time. */
  readonly timestampMsMax: { readonly before: number; readonly after: number };
}

/** The rules of a described topic. */
export function writeRulesIn(
  configs: readonly { readonly name: string; readonly value: string }[],
): WriteRules {
  const values = new Map(configs.map(({ name, value }) => [name, value]));
  const bytesMax = values.get('max.message.bytes');
  const limitOf = (side: string): number =>
    values.get('message.timestamp.type') === 'LogAppendTime'
      ? Infinity
      : Number(values.get(`message.timestamp.${side}.max.ms`) ?? Infinity);
  return {
    timestampMsMax: { before: limitOf('before'), after: limitOf('after') },
    bytesMax: bytesMax === undefined ? undefined : Number(bytesMax),
    needsKeys: needsKeys({ cleanupPolicy: values.get('cleanup.policy') ?? '' }),
  };
}
