/**
 * The Raft tutorial page at `#/learn`. It plays scenarios on the same Raft core that the brokers
 * run. The query string can select a scenario and a tick, as in `?story=figure-8&at=312`.
 */
import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import '../raft-tutorial/learn.css';
import { decisionsFromText, decisionsToText } from '../raft-tutorial/decision-text.ts';
import { SCENARIOS } from '../raft-tutorial/scenarios/scenarios.ts';
import { ScenarioPlayer } from '../raft-tutorial/scenario-player.tsx';
import type { DecisionAt } from '../raft-tutorial/simulation-action-types.ts';
import { parameter, setParameter } from '../router.ts';

export function Learn(): JSX.Element {
  // The player reads the address only when it starts. Its own updates fire no `hashchange`.
  const starts = useSignal(0);
  const startOver = (): void => void (starts.value += 1);
  useEffect(() => {
    addEventListener('hashchange', startOver);
    return () => removeEventListener('hashchange', startOver);
  }, []);
  const story = SCENARIOS.find(({ id }) => id === parameter('story'));
  if (story === undefined) return <Choice />;
  const at = Number(parameter('at') ?? 0);
  const next = SCENARIOS[SCENARIOS.indexOf(story) + 1];
  return (
    <>
      <nav class="learn-scenarios" aria-label="Scenarios">
        {SCENARIOS.map(({ id, title }) => (
          <a key={id} href={addressOf(id)} aria-current={id === story.id ? 'page' : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <ScenarioPlayer
        key={`${story.id} ${starts.value}`}
        scenario={story}
        start={Number.isFinite(at) ? at : 0}
        next={next && { title: next.title, href: addressOf(next.id) }}
        changes={decisionsFromText(parameter('changes') ?? '', story.setup.servers)}
        onRest={keepInAddress}
        onReset={(time) => {
          keepInAddress(time, []);
          startOver();
        }}
      />
    </>
  );
}

function keepInAddress(time: number, changes: readonly DecisionAt[]): void {
  setParameter('at', time === 0 ? undefined : String(time));
  setParameter('changes', decisionsToText(changes) || undefined);
}

function Choice(): JSX.Element {
  return (
    <section>
      <h1>Watch Raft at work</h1>
      <p>
        Each partition is a Raft group: a few servers that maintain one log. These scenarios run on
        the same code that your brokers run, only slower. You can step through them and intervene.
      </p>
      <ul class="learn-choices">
        {SCENARIOS.map(({ id, title, summary }) => (
          <li key={id}>
            <a href={addressOf(id)}>
              <strong>{title}</strong>
              <span>{summary}</span>
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}

function addressOf(id: string): string {
  return `#/learn?story=${id}`;
}
