import type { JSX } from 'preact';
import type { Playback } from './playback.ts';

/**
 * Lists recent events, newest first. Screen readers announce each new event, so the run can be
 * followed without the diagram.
 */
export function EventList({ playback }: { readonly playback: Playback }): JSX.Element {
  const { timeline, moment } = playback;
  const { recentEvents } = moment.value;
  return (
    <section class="learn-events">
      <h2>Events</h2>
      <ol aria-live="polite" tabIndex={0}>
        {recentEvents.length === 0 && <li class="quiet">Nothing yet.</li>}
        {recentEvents.toReversed().map(({ at, sentence }) => (
          <li key={`${at} ${sentence}`}>
            <span class="learn-when">{timeline.clock(at)}</span>
            <span>{sentence}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}
