/** Parses an ACL from the command line: `User:alice read topic orders`, `alice alter cluster`. */
import { isIP } from 'node:net';
import { InvalidArgumentError } from 'commander';
import { nearestName } from '../../base/nearest-name.ts';
import { CLUSTER_NAME, OPERATIONS_ON, type Acl, type AclOperation } from '../../model/acl.ts';
import { PRINCIPAL_HINT, principalOf } from '../../model/acl-checks.ts';
import { CliError } from '../cli-error.ts';

type Resource = keyof typeof OPERATIONS_ON;

export type WantedTarget = Pick<Acl, 'operation' | 'resource' | 'name'>;

export function parsePrincipal(text: string): string {
  const principal = principalOf(text);
  if (principal === undefined) throw new InvalidArgumentError(PRINCIPAL_HINT);
  return principal;
}

/** Accepts only IP addresses: host names would require a DNS lookup for each client. */
export function parseHost(text: string): string {
  if (isIP(text) > 0) return text.toLowerCase();
  throw new InvalidArgumentError('It must be an IP address, such as 10.0.0.1.');
}

/** `read orders` is short for `read topic orders`. */
export function wantedTarget(
  operation: string,
  words: readonly [resource: string, name: string | undefined],
): WantedTarget {
  const [first, second] = words;
  const isShort = second === undefined && !isResource(first);
  const resource = isShort ? 'topic' : first;
  if (!isResource(resource)) {
    throw new CliError(
      `There are no permissions on "${resource}".`,
      'name one of these: topic NAME, group NAME, transactional-id NAME, or cluster.',
    );
  }
  const name = nameOf(resource, isShort ? first : second);
  return { operation: operationOn(resource, operation), resource, name };
}

function isResource(word: string): word is Resource {
  return Object.hasOwn(OPERATIONS_ON, word);
}

function nameOf(resource: Resource, name: string | undefined): string {
  if (resource === 'cluster') {
    if (name === undefined || name === CLUSTER_NAME) return CLUSTER_NAME;
    throw new CliError('There is only one cluster, and it needs no name.', `omit "${name}".`);
  }
  if (name) return name;
  throw new CliError(
    `The name of the ${resource} is missing.`,
    `add it, or '*' for every ${resource}.`,
  );
}

function operationOn(resource: Resource, text: string): AclOperation {
  const known: readonly AclOperation[] = [...OPERATIONS_ON[resource], 'all'];
  const operation = known.find((one) => one === text.toLowerCase());
  if (operation !== undefined) return operation;
  const nearest = nearestName(text, known);
  const meant = nearest === undefined ? '' : ` Did you mean ${nearest}?`;
  throw new CliError(
    `"${text}" is not an operation on a ${resource}.${meant}`,
    `choose one of: ${known.join(', ')}.`,
  );
}
