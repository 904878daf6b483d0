/** The frame around every page: navigation, search and connection status. */
import { useComputed, useSignal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { Failure, Loading } from './components/states.tsx';
import { ConnectionState, Interruption } from './connection-status-indicator.tsx';
import { link } from './broker-client/broker-connection.ts';
import { useView } from './broker-client/use-api-subscription.ts';
import { LoginPage } from './login-page.tsx';
import { PAGES, type PageEntry } from './page-routes.ts';
import { decode, namesIn } from './path-parameters.ts';
import { path } from './router.ts';
import { SearchButton } from './search-button.tsx';

export function Shell() {
  const now = link.value;
  const isLogin = now.state === 'login';
  const version = now.state === 'open' ? now.connection.hello.serverVersion : '';
  return (
    <>
      <a class="skip" href="#content" onClick={skip}>
        Skip to content
      </a>
      <header class="top">
        <a class="brand" href="#/">
          <svg viewBox="0 0 32 32" aria-hidden="true">
            <path d="M15 3v18H5zM17.5 8v13H26zM3 24h26l-4 5H7z" />
          </svg>
          Flotilla
        </a>
        {!isLogin && <Navigation />}
        <div class="top-right">
          {!isLogin && <SearchButton />}
          <ConnectionState />
        </div>
      </header>
      <Interruption />
      <main id="content" tabIndex={-1}>
        {isLogin ? <LoginPage /> : <CurrentPage />}
      </main>
      {version !== '' && <footer class="version">Flotilla {version}</footer>}
    </>
  );
}

/**
 * Handles the "Skip to content" link by moving the focus directly. Following the link would change
 * the URL hash, which the console uses for routing.
 */
function skip(event: Event): void {
  event.preventDefault();
  document.getElementById('content')!.focus();
}

function Navigation() {
  const [, part] = path.value.split('/');
  return (
    <nav aria-label="Pages">
      {PAGES.flatMap(({ path: address, inNavigation }) =>
        inNavigation === undefined
          ? []
          : [
              <a
                key={address}
                href={`#${address}`}
                aria-current={address.split('/')[1] === part ? 'page' : undefined}
              >
                {inNavigation}
              </a>,
            ],
      )}
    </nav>
  );
}

const loaded = new Map<PageEntry, ComponentType<Readonly<Record<string, string>>>>();

function CurrentPage() {
  const view = useView('/v1/cluster');
  const isForbidden = useComputed(() => view.value.error?.name === 'CLUSTER_AUTHORIZATION_FAILED');
  // The front page of a user who may not describe the cluster is the list of their topics.
  if (path.value !== '/' || !isForbidden.value) {
    return <LazyPage address={path.value} />;
  }
  return (
    <>
      <p class="quiet">You do not have permission to see the cluster's overview.</p>
      <LazyPage address="/topics" />
    </>
  );
}

function LazyPage({ address }: { readonly address: string }) {
  const page = PAGES.find((one) => namesIn(one.path, address) !== undefined);
  const failure = useSignal<string | undefined>(undefined);
  const count = useSignal(loaded.size);
  useLayoutEffect(() => {
    document.title = `${page?.path === address ? page.inNavigation : decode(address.slice(1))} · Flotilla`;
    scrollTo(0, 0);
    failure.value = undefined;
    if (page === undefined || loaded.has(page)) return;
    page.load().then(
      (component) => {
        loaded.set(page, component as never);
        count.value = loaded.size;
      },
      (error: Error) => (failure.value = error.message),
    );
  }, [address]);
  if (page === undefined) {
    return (
      <div class="state">
        There is no page at this address. <a href="#/">Go to the overview</a>
      </div>
    );
  }
  if (failure.value !== undefined) {
    // A script can fail to load because a broker upgrade has renamed the script files. Reloading
    // the page fixes that.
    const message = `Part of the console failed to load (${failure.value}). Reload the page.`;
    return <Failure error={{ name: 'NETWORK_EXCEPTION', message }} />;
  }
  const Page = count.value >= 0 ? loaded.get(page) : undefined;
  return Page === undefined ? <Loading /> : <Page key={address} {...namesIn(page.path, address)} />;
}
