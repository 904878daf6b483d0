/** Encodes the user's actions compactly for a link: `480.stop.1,505.cut.2.3,510.drop.77`. */
import type { Decision, DecisionAt } from './simulation-action-types.ts';

/**
 * The maximum number of user actions in a link, because browsers and chat apps truncate longer
 * links.
 */
const DECISIONS_MAX = 60;

/** Returns undefined if there are too many user actions to fit in a link. */
export function decisionsToText(decisions: readonly DecisionAt[]): string | undefined {
  if (decisions.length > DECISIONS_MAX) return undefined;
  return decisions.map(({ at, decision }) => [at, ...wordsOf(decision)].join('.')).join(',');
}

function wordsOf(decision: Decision): readonly (string | number)[] {
  const { kind } = decision;
  if ('server' in decision) return [kind, decision.server];
  if ('message' in decision) return [kind, decision.message];
  return 'between' in decision ? [kind, ...decision.between] : [kind];
}

/** Skips items that it cannot parse, because the link may come from another version. */
export function decisionsFromText(text: string, servers: number): readonly DecisionAt[] {
  return text
    .split(',')
    .slice(0, DECISIONS_MAX)
    .flatMap((item) => {
      const [, at, kind, first, second] =
        /^(\d{1,6})\.([a-z-]+)\.(\d{1,6})(?:\.(\d))?$/.exec(item) ?? [];
      const decision = decisionOf(kind, Number(first), Number(second), servers);
      return decision === undefined ? [] : [{ at: Number(at), decision }];
    });
}

function decisionOf(
  kind: string | undefined,
  first: number,
  second: number,
  servers: number,
): Decision | undefined {
  const isServer = (id: number): boolean => id >= 1 && id <= servers;
  switch (kind) {
    case 'stop':
    case 'start':
    case 'time-out':
    case 'append':
      return isServer(first) ? { kind, server: first } : undefined;
    case 'drop':
    case 'deliver':
    case 'delay':
      return { kind, message: first };
    case 'cut':
    case 'join':
      return isServer(first) && isServer(second) && first !== second
        ? { kind, between: [first, second] }
        : undefined;
    default:
      return undefined;
  }
}
