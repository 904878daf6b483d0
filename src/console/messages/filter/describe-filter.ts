/** Says in words how a search was read. */
import { dateTime } from '../../format-values.ts';
import { NUMBER } from './match-filter.ts';
import type { Field, Operator, Term } from './parsed-filter-types.ts';

type Words = readonly [plain: string, negated: string];

const VERBS: Readonly<Record<Operator, Words>> = {
  ':': ['contains', 'does not contain'],
  '=': ['is', 'is not'],
  '!=': ['is not', 'is'],
  '<': ['is below', 'is not below'],
  '<=': ['is at most', 'is not at most'],
  '>': ['is above', 'is not above'],
  '>=': ['is at least', 'is not at least'],
};
const TIME_ORDERS: Readonly<Partial<Record<Operator, string>>> = {
  '<': 'before',
  '<=': 'at or before',
  '>': 'after',
  '>=': 'at or after',
};

export function describeTerm({ field, operator, wanted, isNot, endMs }: Term): string {
  const verbOf = (one: Operator): string => VERBS[one][isNot ? 1 : 0];
  const isCount = ['partition', 'offset', 'size', 'time'].includes(field.kind);
  const verb = verbOf(isCount && operator === ':' ? '=' : operator);
  if (field.kind === 'time') {
    const first = dateTime(Number(wanted));
    return endMs === undefined
      ? `time ${verbOf('=')} ${TIME_ORDERS[operator]} ${first}`
      : `time ${verb} from ${first} to ${dateTime(endMs - 1)}`;
  }
  if (isCount) return `${field.kind} ${verb} ${wanted}`;
  if (operator !== ':' && NUMBER.test(wanted)) return `${nameOf(field)} ${verb} ${wanted}`;
  return `${nameOf(field)} ${verb} “${wanted}”${/^[<>]/.test(operator) ? ' as text' : ''}`;
}

function nameOf(field: Field): string {
  if (field.kind === 'value') return ['value', ...field.path].join('.');
  if (field.kind === 'header') return field.name ? `header.${field.name}` : 'a header';
  return field.kind === 'any' ? 'the record' : field.kind;
}
