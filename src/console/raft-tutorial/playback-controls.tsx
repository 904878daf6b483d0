/** The playback controls: play, step, speed and a draggable timeline. */
import type { JSX } from 'preact';
import { Button } from '../components/button.tsx';
import { SPEEDS, type Playback } from './playback.ts';

/**
 * The minimum number of seconds that the slider spans for a timeline that grows during playback.
 * The slider rescales whenever its span grows, even during a drag, so this minimum keeps it steady
 * at the start.
 */
const SECONDS_MIN = 20;

export function Controls({ playback }: { readonly playback: Playback }): JSX.Element {
  const { timeline, isPlaying, speed } = playback;
  const hasChapters = timeline.chapterStarts.length > 1;
  return (
    <div class="learn-controls" role="group" aria-label="Playback">
      <div class="learn-buttons">
        {hasChapters && (
          <Button onClick={() => playback.leap(-1)} title="Previous chapter (Shift ←)">
            <Icon path="M3 3v10M13 3 6 8l7 5z" label="Previous chapter" />
          </Button>
        )}
        <Button onClick={() => playback.step(-1)} title="Step back (←)">
          <Icon path="M11 3 5 8l6 5z" label="Step back" />
        </Button>
        <Button onClick={() => playback.toggle()} kind="main" title="Space">
          <span class="learn-play">{isPlaying.value ? 'Pause' : 'Play'}</span>
        </Button>
        <Button onClick={() => playback.step(1)} title="Step forward (→)">
          <Icon path="M5 3l6 5-6 5z" label="Step forward" />
        </Button>
        {hasChapters && (
          <Button onClick={() => playback.leap(1)} title="Next chapter (Shift →)">
            <Icon path="M13 3v10M3 3l7 5-7 5z" label="Next chapter" />
          </Button>
        )}
        <select
          aria-label="Speed"
          value={speed.value}
          onChange={(event) => (speed.value = Number(event.currentTarget.value))}
        >
          {SPEEDS.map((one) => (
            <option key={one} value={one}>
              {one} ×
            </option>
          ))}
        </select>
        <Clock playback={playback} />
      </div>
      <Timeline playback={playback} />
    </div>
  );
}

function Clock({ playback: { time, timeline } }: { readonly playback: Playback }): JSX.Element {
  return <span class="learn-clock">{timeline.clock(time.value)}</span>;
}

function Timeline({ playback }: { readonly playback: Playback }): JSX.Element {
  const { timeline, time, end } = playback;
  const room = timeline.isOpen ? SECONDS_MIN * timeline.ticksPerSecond : 0;
  const length = Math.max(end.value, room);
  return (
    <div class="learn-timeline">
      <input
        type="range"
        aria-label="Time"
        aria-valuetext={timeline.clock(time.value)}
        min="0"
        max={length}
        step="1"
        value={time.value}
        onInput={(event) => playback.goTo(Number(event.currentTarget.value))}
      />
      <svg viewBox={`0 0 ${length} 1`} preserveAspectRatio="none" aria-hidden="true">
        {timeline.chapterStarts.slice(1).map((start) => (
          <path key={start} d={`M ${start} 0 v 1`} />
        ))}
      </svg>
    </div>
  );
}

function Icon({ path, label }: { readonly path: string; readonly label: string }): JSX.Element {
  return (
    <svg class="learn-icon" viewBox="0 0 16 16" role="img" aria-label={label}>
      <path d={path} />
    </svg>
  );
}
