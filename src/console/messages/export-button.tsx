import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { countOf } from '../../base/format-units.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Dialog } from '../components/dialog.tsx';
import { Failure, Incomplete } from '../components/states.tsx';
import { bytes as sizeOf } from '../format-values.ts';
import { matcherOf } from './filter/match-filter.ts';
import { exportLines, type ExportEnd } from './reader/export-json-lines.ts';
import { findExportPositions } from './reader/resolve-start-offsets.ts';
import { retryingSource } from './reader/retry-broker-reads.ts';
import { saveFile } from './save-file.ts';
import type { Search } from './record-search-query.ts';
import { viewErrorOf } from './view-error.ts';
import { whenConnected } from './when-connected.ts';

/**
 * The size limit of an export. A limit is needed because the browser holds the whole file in memory
 * until it is saved.
 */
const BYTES_MAX = 200_000_000;
const LINES_MAX = 500_000;

export function ExportButton(props: { readonly topic: string; readonly search: Search }) {
  const isOpen = useSignal(false);
  return (
    <>
      <Button onClick={() => (isOpen.value = true)}>Export</Button>
      {isOpen.value && <ExportDialog {...props} onClose={() => (isOpen.value = false)} />}
    </>
  );
}

type State =
  | { readonly kind: 'running'; readonly scanned: number; readonly left: number }
  | { readonly kind: 'ended'; readonly end: ExportEnd }
  | { readonly kind: 'failed'; readonly error: Error };

function ExportDialog({
  topic,
  search,
  onClose,
}: {
  readonly topic: string;
  readonly search: Search;
  readonly onClose: () => void;
}) {
  const state = useSignal<State>({ kind: 'running', scanned: 0, left: 0 });
  const stop = useRef(new AbortController());
  useEffect(() => {
    const lifetime = new AbortController();
    const run = async (): Promise<void> => {
      const source = { topic, use: retryingSource(whenConnected, lifetime.signal) };
      const { partitions, filter } = search;
      const position =
        search.position.kind === 'end' ? ({ kind: 'start' } as const) : search.position;
      const parts: string[] = [];
      const end = await exportLines({
        source,
        linesMax: LINES_MAX,
        bytesMax: BYTES_MAX,
        signal: stop.current.signal,
        positions: await findExportPositions(source, partitions, position),
        matches: matcherOf(filter),
        write: (text) => void parts.push(text),
        onProgress: ({ scanned, left }) => (state.value = { kind: 'running', scanned, left }),
      });
      if (lifetime.signal.aborted) return;
      if (end.lines > 0) saveFile(`${topic}.jsonl`, parts, 'application/jsonl');
      state.value = { kind: 'ended', end };
    };
    run().catch((error: Error) => {
      if (!lifetime.signal.aborted) state.value = { kind: 'failed', error };
    });
    return () => {
      stop.current.abort();
      lifetime.abort();
    };
  }, [topic, search, state]);
  const { value } = state;
  return (
    <Dialog title="Export" onClose={onClose}>
      <h2>Export as JSON Lines</h2>
      <Incomplete notice={search.missing} />
      {value.kind === 'running' && (
        <>
          <p role="status">
            Scanned {countOf(value.scanned, 'record')}; about {countOf(value.left, 'record')} to go.
          </p>
          <progress
            aria-label="Export"
            max={Math.max(1, value.scanned + value.left)}
            value={value.scanned}
          />
          <Button onClick={() => stop.current.abort()}>Stop and save</Button>
        </>
      )}
      {value.kind === 'ended' && (
        <Ended topic={topic} end={value.end} isPartial={search.missing !== undefined} />
      )}
      {value.kind === 'failed' && <Failure error={viewErrorOf(value.error)} />}
      {value.kind !== 'running' && <Button onClick={onClose}>Close</Button>}
    </Dialog>
  );
}

function Ended({
  topic,
  end,
  isPartial,
}: {
  readonly topic: string;
  readonly isPartial: boolean;
  readonly end: ExportEnd;
}) {
  const { why, lines, bytes, unreadable } = end;
  if (lines === 0) return <p role="status">No records match, so no file was saved.</p>;
  return (
    <>
      <p role="status">
        Saved {topic}.jsonl with {countOf(lines, 'record')} ({sizeOf(bytes)}).{' '}
        {why === 'complete' && !isPartial && 'These are all the matches.'}
        {why === 'stopped' && 'The export was stopped; there may be more.'}
        {(why === 'lines' || why === 'bytes') &&
          'The export reached its size limit; there are more.'}
      </p>
      {unreadable > 0 && <p>{countOf(unreadable, 'damaged batch', 'damaged batches')} skipped.</p>}
      {(why === 'lines' || why === 'bytes') && (
        <>
          <p>To export everything, use the command line:</p>
          <Command line={`npx flotilla consume ${topic} --json --exit-at-end > ${topic}.jsonl`} />
        </>
      )}
    </>
  );
}
