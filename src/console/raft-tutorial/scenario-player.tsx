/** Plays one scenario, with its text, the diagram and the user's controls. */
import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { Button } from '../components/button.tsx';
import { RaftPictureView } from '../raft-diagram/raft-diagram.tsx';
import { Actions, toggled, type MessageAction } from './actions.tsx';
import { Controls } from './playback-controls.tsx';
import type { Decision, DecisionAt } from './simulation-action-types.ts';
import { EventList } from './event-list.tsx';
import { Playback } from './playback.ts';
import { ScenarioRun } from './scenario-run.ts';
import type { Scenario } from './scenario.ts';
import { usePlaying, useRest, useShortcuts } from './playback-hooks.ts';

export interface ScenarioPlayerProps {
  readonly scenario: Scenario;
  /** The initial playback position, in ticks. */
  readonly start: number;
  /** The actions that the user has already taken in this scenario, decoded from the page's URL. */
  readonly changes: readonly DecisionAt[];
  /** Called whenever playback pauses, so that the URL can be updated to that position. */
  readonly onRest: (time: number, changes: readonly DecisionAt[]) => void;
  /** Discards the user's actions. The player must then be mounted again, to start at `time`. */
  readonly onReset: (time: number) => void;
  /** The scenario that comes after this one. */
  readonly next: { readonly title: string; readonly href: string } | undefined;
}

export function ScenarioPlayer(props: ScenarioPlayerProps): JSX.Element {
  const { scenario, start, onRest, next } = props;
  const run = useMemo(() => {
    const begun = new ScenarioRun(scenario);
    begun.repeat(props.changes);
    return begun;
  }, []);
  const playback = useMemo(() => new Playback(run, start), []);
  const messageAction = useSignal<MessageAction>('drop');
  usePlaying(playback);
  useShortcuts(playback);
  useRest(playback, (time) => onRest(time, run.own));
  const { picture, chapter } = playback.moment.value;
  const decide = (...decisions: readonly Decision[]): void => {
    const at = playback.time.value;
    for (const decision of decisions) run.decide(at, decision);
    playback.changed();
  };
  const cut = (a: number, b: number): void => {
    const isCut = (picture.cuts ?? []).some((pair) => pair.includes(a) && pair.includes(b));
    decide({ kind: isCut ? 'join' : 'cut', between: [a, b] });
  };
  return (
    <div class="learn">
      <Story scenario={scenario} chapter={chapter} playback={playback} next={next}>
        {/* The scenario is as it was up to the first change. The playground starts over. */}
        <Button
          onClick={() => props.onReset(scenario.chapters.length === 0 ? 0 : (run.changedAt ?? 0))}
        >
          {scenario.chapters.length === 0 ? 'Restart' : 'Back to the scenario'}
        </Button>
      </Story>
      <div class="learn-stage">
        <Controls playback={playback} />
        <RaftPictureView
          picture={picture}
          onServer={(server) => decide(toggled(server))}
          serverAction={({ role }) => (role === 'stopped' ? 'start it' : 'stop it')}
          onMessage={({ id }) => decide({ kind: messageAction.value, message: id })}
          messageAction={`${messageAction.value} it`}
          onLink={cut}
        />
        <Actions
          servers={picture.servers}
          cuts={picture.cuts ?? []}
          messageAction={messageAction.value}
          onMessageAction={(action) => (messageAction.value = action)}
          decide={decide}
        />
      </div>
      <EventList playback={playback} />
    </div>
  );
}

function Story({
  scenario,
  chapter,
  playback,
  next,
  children,
}: {
  readonly scenario: Scenario;
  readonly next: ScenarioPlayerProps['next'];
  readonly chapter: number | undefined;
  readonly playback: Playback;
  readonly children: JSX.Element;
}): JSX.Element {
  const { title, chapters, summary } = scenario;
  const current = chapters[chapter ?? -1];
  if (current === undefined) {
    return (
      <section class="learn-text">
        <h1>{title}</h1>
        {chapters.length > 0 && <h2>Your own scenario</h2>}
        <p>
          {chapters.length === 0
            ? summary
            : 'You changed the scenario. From here on, the servers continue on their own, by the same rules.'}
        </p>
        {children}
      </section>
    );
  }
  return (
    <section class="learn-text">
      <h1>{title}</h1>
      <ol class="learn-chapters">
        {chapters.map((one, i) => (
          <li key={one.title}>
            <button
              type="button"
              aria-current={i === chapter ? 'step' : undefined}
              onClick={() => playback.goTo(playback.timeline.chapterStarts[i] ?? 0)}
            >
              {one.title}
            </button>
          </li>
        ))}
      </ol>
      <div aria-live="polite">
        <h2>{current.title}</h2>
        <p>{current.text}</p>
        <p class="quiet">{current.source}</p>
      </div>
      {chapter === chapters.length - 1 && next !== undefined && (
        <p>
          Next: <a href={next.href}>{next.title}</a>
        </p>
      )}
    </section>
  );
}
