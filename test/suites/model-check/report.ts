/**
 * Formats one step of the model checker as text, in the same notation as the golden traces.
 * docs/internals/testing.md explains the notation.
 */
import { showEffect, showMessage, showState } from '../../support/raft-print.ts';
import type { ServerStates } from './server-states.ts';
import type { Action } from './server.ts';

export function describeStep(locals: ServerStates, local: number, id: number, key: number): string {
  const text = `${id} ${showAction(locals.actionOf(local, key))}`;
  const move = locals.move(local, key);
  if (typeof move === 'string') return `${text} -> ${move}`;
  const { server, sent, effects } = locals.outcomeOf(local, key);
  const shown = [
    ...effects.map((effect) => showEffect(effect)).filter((line) => line !== undefined),
    ...sent.map(({ to, message }) => `to ${to}: ${showMessage(message)}`),
  ];
  return [text, ...shown, `now ${showState(server.raft)}`].join('\n       ');
}

function showAction(action: Action): string {
  switch (action.kind) {
    case 'receive':
      return `<- ${action.from} ${showMessage(action.message)}`;
    case 'propose':
      return `propose ${action.offsets}`;
    case 'change': {
      const { voters, learners } = action.membership;
      const ids = [voters, learners].map((some) => some.map(({ nodeId }) => nodeId).join());
      return `change the members to ${ids.join('+')}`;
    }
    case 'transfer':
      return `transfer to ${action.to}`;
    default:
      return action.kind;
  }
}
