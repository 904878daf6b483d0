/** Placeholders for data that is loading, empty or unavailable. */
import type { ReadonlySignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import type { View, ViewError } from '../broker-client/use-api-subscription.ts';
import { Age } from './time.tsx';

export function Empty({ children }: { readonly children: ComponentChildren }) {
  return <div class="state">{children}</div>;
}

/**
 * A loading indicator. A CSS animation delays its appearance, so that it does not flicker when the
 * data arrives quickly.
 */
export function Loading() {
  return (
    <div class="state loading" role="status">
      Loading…
    </div>
  );
}

/** Says what the page could not read. Renders nothing without a notice. */
export function Incomplete({ notice }: { readonly notice: string | undefined }) {
  if (notice === undefined) return null;
  return (
    <p class="stale" role="status">
      {notice}
    </p>
  );
}

export function missingHistory(
  notAsked: readonly { readonly nodeId: number }[],
): string | undefined {
  const brokers = notAsked
    .toSorted((a, b) => a.nodeId - b.nodeId)
    .map(({ nodeId }) => `broker ${nodeId}`)
    .join(' and ');
  return brokers ? `The history of ${brokers} could not be read.` : undefined;
}

export function Failure({ error }: { readonly error: ViewError }) {
  const isForbidden = error.name.endsWith('AUTHORIZATION_FAILED');
  return (
    <div class="state failure" role="alert">
      <strong>
        {isForbidden ? 'You do not have permission to see this.' : 'This is currently unavailable.'}
      </strong>
      <p>{error.message}</p>
      {isForbidden && (
        <p>
          A cluster administrator can grant access with <code>npx flotilla acl add</code>.
        </p>
      )}
    </div>
  );
}

/**
 * Renders live data from the broker (`view`), with a notice if the data is stale. Until the first
 * value arrives, it shows a loading indicator or the error.
 */
export function Show<Shape>({
  view,
  children,
}: {
  readonly view: ReadonlySignal<View<Shape>>;
  readonly children: (value: Shape) => ComponentChildren;
}) {
  const { value, error, staleSinceMs } = view.value;
  if (value === undefined) return error === undefined ? <Loading /> : <Failure error={error} />;
  const { staleMetadata } = Object(value) as { staleMetadata?: string };
  return (
    <>
      {staleMetadata && (
        <p class="stale" role="status">
          {staleMetadata}
        </p>
      )}
      {error !== undefined && staleSinceMs !== undefined && (
        <p class="stale" role="status">
          Last updated <Age ms={staleSinceMs} />: {error.message}
        </p>
      )}
      {children(value)}
    </>
  );
}
