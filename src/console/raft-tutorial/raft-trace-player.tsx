/**
 * Plays a recording of a Raft group with the playback controls of the Raft tutorial. The user
 * cannot alter the recorded events.
 */
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { GroupRecording } from '../../raft/recording.ts';
import { RaftPictureView } from '../raft-diagram/raft-diagram.tsx';
import { Controls } from './playback-controls.tsx';
import { EventList } from './event-list.tsx';
import { Playback } from './playback.ts';
import { RecordedTimeline } from './recorded-timeline.ts';
import { usePlaying, useShortcuts } from './playback-hooks.ts';

export function RecordingPlayer({ of }: { readonly of: GroupRecording }): JSX.Element {
  const playback = useMemo(() => new Playback(new RecordedTimeline(of)), [of]);
  usePlaying(playback);
  useShortcuts(playback);
  return (
    <div class="learn">
      <section class="learn-text">
        <h1>{of.name}</h1>
        <p>{of.about}</p>
        <p class="quiet">
          Busy periods play slowly and quiet ones quickly. Press Space to play, and use the arrow
          keys to step through the events.
        </p>
      </section>
      <div class="learn-stage">
        <Controls playback={playback} />
        <RaftPictureView picture={playback.moment.value.picture} />
      </div>
      <EventList playback={playback} />
    </div>
  );
}
