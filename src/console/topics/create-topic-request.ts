/** Builds a create-topic request from the form. */
import { withoutUnits } from '../../model/config-units.ts';
import type { CreateTopicRequest } from '../../model/topic-admin-types.ts';

const SELECTED = ['retention.ms', 'cleanup.policy'];

/** Empty fields use the brokers' defaults. Throws an Error with a message for the user. */
export function topicFrom(text: (field: string) => string): CreateTopicRequest {
  const number = (field: string): Record<string, number> =>
    text(field) === '' ? {} : { [field]: Number(text(field)) };
  const selected = SELECTED.flatMap((name) => (text(name) === '' ? [] : [[name, text(name)]]));
  const configs = { ...Object.fromEntries(selected), ...plainConfigs(settingsIn(text('configs'))) };
  return {
    name: text('name').trim(),
    ...number('partitionCount'),
    ...number('replicationFactor'),
    ...(Object.keys(configs).length === 0 ? {} : { configs }),
  };
}

/** Converts values such as `14 days`. Throws an Error with a message for the user. */
export function plainConfigs(configs: Readonly<Record<string, string>>): Record<string, string> {
  return withoutUnits(configs, (problem, next) => {
    throw new Error(`${problem} Next: ${next}`);
  });
}

/** Parses one `name = value` per line. */
function settingsIn(lines: string): Record<string, string> {
  const settings = lines.split('\n').flatMap((line, index) => {
    if (line.trim() === '') return [];
    const [, name, value] = /^\s*([\w.]+)\s*[=:](.*)$/.exec(line) ?? [];
    if (name !== undefined) return [[name, value!.trim()]];
    throw new Error(
      `Line ${index + 1} is not a valid setting. Write it as retention.bytes = 1000000000`,
    );
  });
  return Object.fromEntries(settings) as Record<string, string>;
}
