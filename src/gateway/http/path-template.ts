/** Matches the paths of a route's template, such as `/v1/topics/{topic}`. */
import { invariant } from '../../base/invariant.ts';

const NUMBER = /\d{1,10}/;

/** What each parameter accepts. None may have a capturing group. */
const PARAMETERS: Readonly<Record<string, RegExp>> = {
  broker: NUMBER,
  partition: NUMBER,
  topic: /[a-zA-Z0-9._-]{1,249}/,
  group: /[^/]+/,
  file: /[\w.-]{1,100}/,
  /** A schema's number or GUID. */
  id: /\d{1,10}|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/,
};

/** Captures the parameters in order. The rest of the template must have no special characters. */
export function patternOf(template: string): RegExp {
  const source = template.replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const parameter = PARAMETERS[name];
    invariant(parameter !== undefined, 'every path parameter has a pattern');
    return `(${parameter.source})`;
  });
  return new RegExp(`^${source}$`);
}
