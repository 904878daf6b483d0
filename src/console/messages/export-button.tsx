import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { countOf } from '../../base/format-units.ts';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { Dialog } from '../components/dialog.tsx';
import { Failure, Incomplete } from '../components/states.tsx';
import { bytes as sizeOf } from '../format-values.ts';
import { exportLines, type Exported } from './reader/export-json-lines.ts';
import type { Search } from './reader/record-query.ts';
import { retryingSource } from './reader/retry-broker-reads.ts';
import { saveFile } from './save-file.ts';
import { doubtsAbout, isExact, isFiltered } from './search-summary.ts';
import { viewErrorOf } from './view-error.ts';
import { whenConnected } from './when-connected.ts';

/**
 * The size limit of an export. A limit is needed because the browser holds the whole file in memory
 * until it is saved.
 */
const CHARACTERS_MAX = 200_000_000;
const LINES_MAX = 500_000;

/** `search` is undefined while the search is invalid. */
export function ExportButton({
  topic,
  search,
}: {
  readonly topic: string;
  readonly search: Search | undefined;
}) {
  // An export keeps its search, even if the page starts another one because a leader is back.
  const started = useSignal<Search | undefined>(undefined);
  return (
    <>
      <Button isDisabled={search === undefined} onClick={() => (started.value = search)}>
        Export
      </Button>
      {started.value !== undefined && (
        <ExportDialog
          topic={topic}
          search={started.value}
          onClose={() => (started.value = undefined)}
        />
      )}
    </>
  );
}

interface Saved extends Omit<Exported, 'lines'> {
  readonly records: number;
  readonly bytes: number;
}

type State =
  | { readonly kind: 'running'; readonly scanned: number; readonly left: number }
  | { readonly kind: 'ended'; readonly saved: Saved }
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
      const { lines, ...end } = await exportLines({
        source,
        search,
        linesMax: LINES_MAX,
        charactersMax: CHARACTERS_MAX,
        signal: stop.current.signal,
        onProgress: ({ scanned, left }) => {
          if (state.peek().kind === 'running') state.value = { kind: 'running', scanned, left };
        },
      });
      if (lifetime.signal.aborted) return;
      const file = new Blob(lines);
      if (lines.length > 0) saveFile(`${topic}.jsonl`, [file], 'application/jsonl');
      state.value = { kind: 'ended', saved: { ...end, records: lines.length, bytes: file.size } };
    };
    run().catch((error: Error) => {
      stop.current.abort();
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
            Scanned {countOf(value.scanned, 'record')}
            {value.left > 0 && `; up to ${countOf(value.left, 'record')} to go`}.
          </p>
          <progress
            aria-label="Export"
            max={Math.max(1, value.scanned + value.left)}
            value={value.scanned}
          />
          <Button onClick={() => stop.current.abort()}>Stop and save</Button>
        </>
      )}
      {value.kind === 'ended' && <Ended topic={topic} search={search} saved={value.saved} />}
      {value.kind === 'failed' && <Failure error={viewErrorOf(value.error)} />}
      {value.kind !== 'running' && <Button onClick={onClose}>Close</Button>}
    </Dialog>
  );
}

function Ended({
  topic,
  search,
  saved: { why, records, bytes, tally },
}: {
  readonly topic: string;
  readonly search: Search;
  readonly saved: Saved;
}) {
  const isAll = why === 'complete' && isExact(search, tally);
  const none = isAll ? 'No records match' : 'No match was found';
  return (
    <>
      <p role="status">
        {records === 0
          ? `${none}, so no file was saved. `
          : `Saved ${topic}.jsonl with ${countOf(records, 'record')} (${sizeOf(bytes)}). `}
        {isAll && records > 0 && `These are all the ${isFiltered(search) ? 'matches' : 'records'}.`}
        {why === 'stopped' && 'The export was stopped; there may be more. '}
        {why === 'limit' && 'The export reached its size limit; there are more. '}
        {doubtsAbout(tally).join(' ')}
      </p>
      {why === 'limit' && (
        <>
          <p>Narrow the search, or export the whole topic with the command line:</p>
          <Command line={`npx flotilla consume ${topic} --json --exit-at-end > ${topic}.jsonl`} />
        </>
      )}
    </>
  );
}
