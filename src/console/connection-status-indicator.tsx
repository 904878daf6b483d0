/** Shows whether the page is connected to the broker, and so whether its data is live. */
import { signal } from '@preact/signals';
import { Button } from './components/button.tsx';
import { Age } from './components/time.tsx';
import { link, logOut, openNow, user } from './broker-client/broker-connection.ts';
import { useView } from './broker-client/use-api-subscription.ts';
import type { ClusterView } from './response-types.ts';

const LABELS = {
  connecting: 'Connecting',
  open: 'Live',
  login: 'Not logged in',
  lost: 'Disconnected',
};

const hasLogoutFailed = signal(false);

export function ConnectionState() {
  const { state } = link.value;
  const leave = async (): Promise<void> => void (hasLogoutFailed.value = !(await logOut()));
  return (
    <>
      <span class={`connection ${state}`} role="status">
        <span aria-hidden="true" class="dot" />
        {LABELS[state]}
        {user.value !== undefined && <span class="user">{user.value}</span>}
      </span>
      {user.value !== undefined && <Button onClick={() => void leave()}>Log out</Button>}
    </>
  );
}

/**
 * Shows a banner when the broker is down or stopping, with links to the consoles of the other
 * brokers.
 */
export function Interruption() {
  const now = link.value;
  const cluster = useView<ClusterView>('/v1/cluster').value.value;
  const others = (cluster?.brokers ?? []).filter(
    ({ nodeId, httpPort }) => nodeId !== cluster?.nodeId && httpPort > 0,
  );
  const isDraining = now.state === 'open' && now.isDraining;
  if (now.state !== 'lost' && !isDraining && !hasLogoutFailed.value) return null;
  return (
    <div class="interruption" role="alert">
      {hasLogoutFailed.value && (
        <b>
          You are still logged in, because the broker did not answer. Try again, or clear this
          site's cookies.
        </b>
      )}
      {now.state === 'lost' ? (
        <span>
          The connection was lost <Age ms={now.sinceMs} /> ({now.reason.replace(/\.$/, '')}). This
          page shows the last known state and is trying to reconnect.
        </span>
      ) : (
        isDraining && (
          <span>This broker is shutting down. This page will reconnect when it is back.</span>
        )
      )}
      {cluster !== undefined && others.length > 0 && (
        <span>
          Other brokers:{' '}
          {others.map(({ nodeId, host, httpPort }) => (
            <a key={nodeId} href={urlOf(host, httpPort, cluster)}>
              broker {nodeId}
            </a>
          ))}
        </span>
      )}
      {now.state === 'lost' && <Button onClick={openNow}>Retry now</Button>}
    </div>
  );
}

function urlOf(host: string, port: number, { pathPrefix }: ClusterView): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return `${location.protocol}//${name}:${port}${pathPrefix ?? ''}/${location.hash}`;
}
