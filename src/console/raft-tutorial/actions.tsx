/**
 * Keyboard-accessible buttons for the actions on each server. The most common actions are also
 * available by clicking the diagram.
 */
import type { JSX } from 'preact';
import { Button } from '../components/button.tsx';
import type { ServerPicture } from '../raft-diagram/diagram-model.ts';
import { SIGNS } from '../raft-diagram/accessible-descriptions.ts';
import { between, type Decision } from './simulation-action-types.ts';

export type MessageAction = 'drop' | 'delay' | 'deliver';

const MESSAGE_ACTIONS: Readonly<Record<MessageAction, string>> = {
  drop: 'drops it',
  delay: 'delays it',
  deliver: 'delivers it',
};

export function Actions({
  servers,
  cuts,
  messageAction,
  onMessageAction,
  decide,
}: {
  readonly servers: readonly ServerPicture[];
  readonly cuts: readonly (readonly [number, number])[];
  readonly messageAction: MessageAction;
  readonly onMessageAction: (action: MessageAction) => void;
  readonly decide: (...decisions: readonly Decision[]) => void;
}): JSX.Element {
  const ids = servers.map(({ id }) => id);
  return (
    <section class="learn-actions">
      <h2>Actions</h2>
      <ul>
        {servers.map((server) => (
          <ServerActions
            key={server.id}
            server={server}
            others={ids.filter((id) => id !== server.id)}
            isCutOff={cuts.filter((cut) => cut.includes(server.id)).length === ids.length - 1}
            decide={decide}
          />
        ))}
      </ul>
      <div class="learn-clicks">
        <label class="learn-choice">
          Clicking a message
          <select
            value={messageAction}
            onChange={(event) => onMessageAction(event.currentTarget.value as MessageAction)}
          >
            {Object.entries(MESSAGE_ACTIONS).map(([action, words]) => (
              <option key={action} value={action}>
                {words}
              </option>
            ))}
          </select>
        </label>
        <p class="quiet">Click a server to stop or start it. Click a link to cut or restore it.</p>
      </div>
    </section>
  );
}

function ServerActions({
  server,
  others,
  isCutOff,
  decide,
}: {
  readonly server: ServerPicture;
  readonly others: readonly number[];
  readonly isCutOff: boolean;
  readonly decide: (...decisions: readonly Decision[]) => void;
}): JSX.Element {
  const { id, role } = server;
  const isStopped = role === 'stopped';
  return (
    <li aria-label={`Server ${server.name}`}>
      <strong>{`${server.name} ${SIGNS[role]}`}</strong>
      <Button onClick={() => decide(toggled(server))}>{isStopped ? 'Start' : 'Stop'}</Button>
      <Button onClick={() => decide(...between(isCutOff ? 'join' : 'cut', [id], others))}>
        {isCutOff ? 'Reconnect' : 'Disconnect'}
      </Button>
      {role === 'leader' ? (
        <Button onClick={() => decide({ kind: 'append', server: id })}>Append</Button>
      ) : (
        <Button isDisabled={isStopped} onClick={() => decide({ kind: 'time-out', server: id })}>
          Time out
        </Button>
      )}
    </li>
  );
}

export function toggled({ id, role }: ServerPicture): Decision {
  return { kind: role === 'stopped' ? 'start' : 'stop', server: id };
}
