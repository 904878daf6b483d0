/**
 * Draws a Raft group: its servers and messages in a ring, and its logs. Screen readers get a text
 * version.
 */
import type { JSX } from 'preact';
import './raft-picture.css';
import { Legend } from './legend.tsx';
import { LogView } from './replica-logs-diagram.tsx';
import { RingView, type RingProps } from './ring-view.tsx';
import { describeServer } from './accessible-descriptions.ts';

export function RaftPictureView(props: RingProps): JSX.Element {
  const { picture } = props;
  return (
    <div class="raft-picture">
      <RingView {...props} />
      <div>
        <LogView picture={picture} />
        <Legend picture={picture} />
      </div>
      <ul class="raft-caption">
        {picture.servers.map((server) => (
          <li key={server.id}>{describeServer(server, picture)}</li>
        ))}
      </ul>
    </div>
  );
}
