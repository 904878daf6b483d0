/** A group's event history, newest first. */
import { describeGroupEvent } from '../../api/views/format-group-event.ts';
import { Button } from '../components/button.tsx';
import { Incomplete, missingHistory, Show } from '../components/states.tsx';
import { Time } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { dateTime } from '../format-values.ts';
import type { HistoryView } from './response-types.ts';
import { useSignal } from '@preact/signals';

const SHOWN_FIRST = 20;
const BAD: ReadonlySet<string> = new Set(['session', 'rejoin', 'sync']);

export function Timeline({ groupId }: { readonly groupId: string }) {
  const history = useView<HistoryView>(`/v1/groups/${encodeURIComponent(groupId)}/history`, 3000);
  const shown = useSignal(SHOWN_FIRST);
  return (
    <Show view={history}>
      {({ events, notAsked }) => {
        const latest = events.toReversed();
        const missing = missingHistory(notAsked);
        if (latest.length === 0 && missing === undefined)
          return <p class="quiet">There is no history for this group.</p>;
        return (
          <>
            <Incomplete notice={missing} />
            <ol class="group-history">
              {latest.slice(0, shown.value).map((event, at) => (
                <li key={`${event.atMs} ${latest.length - at}`} class={markOf(event)}>
                  <Time ms={event.atMs} />
                  <span>
                    <UserText text={capital(describeGroupEvent(event, dateTime))} />
                  </span>
                </li>
              ))}
            </ol>
            {latest.length > shown.value && (
              <Button onClick={() => (shown.value += 100)}>Show earlier events</Button>
            )}
          </>
        );
      }}
    </Show>
  );
}

function markOf({ kind, loss }: HistoryView['events'][number]): string {
  if (kind === 'member-joined' || kind === 'member-returned') return 'good';
  return BAD.has(loss ?? '') || kind === 'offsets-expired' ? 'bad' : '';
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
