/** Groups ACLs for display: ACLs that differ only in their operation form one rule. */
import { WILDCARD, type Acl, type AclOperation } from '../../model/acl.ts';

export interface Rule extends Omit<Acl, 'operation'> {
  readonly operations: readonly AclOperation[];
}

export function rulesOf(acls: readonly Acl[]): readonly Rule[] {
  const rules = new Map<string, Omit<Rule, 'operations'> & { operations: AclOperation[] }>();
  for (const { operation, ...rest } of acls) {
    const key = keyOf(rest);
    const known = rules.get(key);
    if (known === undefined) rules.set(key, { ...rest, operations: [operation] });
    else known.operations.push(operation);
  }
  return [...rules.values()];
}

export function keyOf(rule: Omit<Acl, 'operation'>): string {
  const { permission, resource, pattern, name, host, principal } = rule;
  return JSON.stringify([permission, resource, pattern, name, host, principal]);
}

export function aclsOf({ operations, ...rest }: Rule): Acl[] {
  return operations.map((operation) => ({ ...rest, operation }));
}

/**
 * Formats a rule as text, such as `read, write topic orders`. A deny rule starts with "not", as in
 * `not delete topic orders`.
 */
export function ruleText(rule: Rule): string {
  const { permission, host } = rule;
  const from = host === WILDCARD ? '' : ` from ${host}`;
  return `${permission === 'deny' ? 'not ' : ''}${operationsText(rule)} ${targetText(rule)}${from}`;
}

export function operationsText({ operations }: Pick<Rule, 'operations'>): string {
  return operations.includes('all') ? 'do everything with' : operations.join(', ');
}

export function targetText({
  resource,
  name,
  pattern,
}: Pick<Acl, 'resource' | 'name' | 'pattern'>) {
  if (resource === 'cluster') return 'the cluster';
  if (pattern === 'prefixed') return `${resource}s ${name}…`;
  return name === WILDCARD ? `every ${resource}` : `${resource} ${name}`;
}
