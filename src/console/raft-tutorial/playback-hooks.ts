import { effect } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { Playback } from './playback.ts';

/**
 * If the user has set `prefers-reduced-motion`, playback jumps from one event to the next instead
 * of animating. This is the time between those jumps at normal speed.
 */
const STEP_MS = 700;
/**
 * The most that playback advances in one animation frame. Without this limit, playback would jump
 * ahead after the browser had suspended the page. The limit is high so that a low frame rate does
 * not slow playback down.
 */
const FRAME_MS_MAX = 1000;

/** Advances the playback while it is playing. */
export function usePlaying(playback: Playback): void {
  useEffect(
    () =>
      effect(() => {
        if (!playback.isPlaying.value) return undefined;
        return matchMedia('(prefers-reduced-motion: reduce)').matches
          ? stepping(playback)
          : sliding(playback);
      }),
    [playback],
  );
}

/**
 * How long the playback position must stay unchanged before the URL is updated. Without this delay,
 * dragging the timeline would update the URL too often for the browser.
 */
const REST_MS = 300;

/**
 * Calls `onRest` shortly after playback pauses, and shortly after the playback position changes
 * while it is paused.
 */
export function useRest(playback: Playback, onRest: (time: number) => void): void {
  useEffect(
    () =>
      effect(() => {
        void playback.moment.value;
        if (playback.isPlaying.value) return undefined;
        const time = Math.floor(playback.time.value);
        const timer = setTimeout(() => onRest(time), REST_MS);
        return () => clearTimeout(timer);
      }),
    [playback],
  );
}

function sliding(playback: Playback): () => void {
  let last = performance.now();
  let frame = requestAnimationFrame(function next(now) {
    playback.pass(Math.min(Math.max(0, now - last), FRAME_MS_MAX));
    last = now;
    // `pass` pauses playback when it reaches a new chapter, and pausing runs the cleanup function
    // below. A frame requested after that would never be canceled, so check first.
    if (playback.isPlaying.peek()) frame = requestAnimationFrame(next);
  });
  return () => cancelAnimationFrame(frame);
}

function stepping(playback: Playback): () => void {
  const timer = setInterval(() => {
    const before = playback.time.peek();
    playback.step(1);
    const isChapter = playback.timeline.chapterStarts.some(
      (start) => start > before && start <= playback.time.peek(),
    );
    playback.isPlaying.value = !isChapter && playback.time.peek() > before;
  }, STEP_MS / playback.speed.peek());
  return () => clearInterval(timer);
}

/**
 * Space toggles playback, the arrow keys step, and Shift+arrow moves by chapter. A key is ignored
 * if the focused field or button handles it.
 */
export function useShortcuts(playback: Playback): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const target = event.target as Element | null;
      if (target?.closest('input, select, textarea, dialog') != null) return;
      const isButton = target?.closest('button, a, [role="button"]') != null;
      const direction = { ArrowRight: 1, ArrowLeft: -1 }[event.key] as 1 | -1 | undefined;
      if (direction !== undefined) {
        if (event.shiftKey) playback.leap(direction);
        else playback.step(direction);
      } else if (event.key === ' ' && !isButton) playback.toggle();
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [playback]);
}
