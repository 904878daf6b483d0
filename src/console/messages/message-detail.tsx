/**
 * Shows one full record. The record is fetched again when the user opens it, so that long lists use
 * little memory.
 */
import { useSignal, useSignalEffect } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { Button } from '../components/button.tsx';
import { Failure, Loading } from '../components/states.tsx';
import { Time } from '../components/time.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { href } from '../router.ts';
import { bytes as sizeOf } from '../format-values.ts';
import { Parked, parkedFacts } from './dead-letter-details.tsx';
import { ProduceButton } from './produce-button.tsx';
import type { ProduceTarget } from './produce-dialog.tsx';
import { readMessage } from './reader/fetch-single-record.ts';
import type { ReadRecord } from './reader/read-record.ts';
import { retryingSource } from './reader/retry-broker-reads.ts';
import { saveFile } from './save-file.ts';
import { contentOf, previewOf, type Content, type View } from './value/detect-content-type.ts';
import { ValueLines } from './virtualized-text-viewer.tsx';
import { whenConnected } from './when-connected.ts';
import { viewErrorOf } from './view-error.ts';

export interface MessagePosition {
  readonly target: ProduceTarget;
  readonly partition: number;
  readonly offset: number;
}

export function MessageDetail({ target, partition, offset }: MessagePosition) {
  const { topic } = target;
  const record = useSignal<ReadRecord | undefined>(undefined);
  const error = useSignal<Error | undefined>(undefined);
  useSignalEffect(() => {
    const lifetime = new AbortController();
    const source = { topic, use: retryingSource(whenConnected, lifetime.signal) };
    readMessage(source, partition, offset).then(
      (read) => (record.value = read),
      (failure: Error) => {
        if (!lifetime.signal.aborted) error.value = failure;
      },
    );
    return () => lifetime.abort();
  });
  if (error.value !== undefined) return <Failure error={viewErrorOf(error.value)} />;
  return record.value === undefined ? (
    <Loading />
  ) : (
    <WholeMessage target={target} record={record.value} />
  );
}

function WholeMessage({
  target,
  record,
}: {
  readonly target: ProduceTarget;
  readonly record: ReadRecord;
}) {
  const { topic } = target;
  const { partition, offset, timestampMs, key, value, headers, fault, sent } = record;
  if (fault !== undefined) {
    return <Failure error={{ name: 'CORRUPT_MESSAGE', message: fault }} />;
  }
  const parked = parkedFacts(record);
  return (
    <div class="message-detail">
      {parked !== undefined && <Parked target={target} record={record} facts={parked} />}
      <dl class="message-facts">
        <dt>Position</dt>
        <dd>
          <a href={`${href`/topics/${topic}`}?message=${partition}:${offset}`}>
            partition {partition}, offset {offset}
          </a>
        </dd>
        <dt>Time</dt>
        <dd>
          <Time ms={timestampMs} />
        </dd>
        <dt>Key</dt>
        <dd>
          <ShortBytes bytes={key} nothing="no key" />
        </dd>
        {headers.map((header, at) => (
          <div key={at} class="message-header">
            <dt>
              <UserText text={header.key} />
            </dt>
            <dd>
              <ShortBytes bytes={header.value} nothing="null" />
            </dd>
          </div>
        ))}
      </dl>
      {value === null ? (
        <p class="quiet">The value is null: a tombstone.</p>
      ) : value.length === 0 ? (
        <p class="quiet">The value is empty: it has no bytes.</p>
      ) : (
        <Value
          {...{ value, sent: sent?.value ?? value }}
          name={`${topic}-${partition}-${offset}`}
        />
      )}
      <div class="form-end">
        <ProduceButton target={target} record={record} />
      </div>
    </div>
  );
}

const NAMES: Readonly<Record<View, string>> = { json: 'JSON', text: 'Text', hex: 'Hex' };

function Value({
  value,
  sent,
  name,
}: {
  readonly value: Uint8Array;
  /** The original bytes. They differ from `value` if the value was decoded with a schema. */
  readonly sent: Uint8Array;
  readonly name: string;
}) {
  const content = useMemo(() => contentWithSent(value, sent), [value, sent]);
  const view = useSignal<View>(content.views[0]!);
  const save = (): void => {
    // If the value was decoded with a schema, save what the current view shows: the decoded JSON in
    // the JSON view, and the original bytes in the text and hex views.
    const isJson = sent === value ? content.views[0] === 'json' : view.value === 'json';
    saveFile(isJson ? `${name}.json` : name, [new Uint8Array(isJson ? value : sent)]);
  };
  return (
    <>
      <div class="value-tools">
        <span class="choice" role="group" aria-label="Show the value as">
          {content.views.map((one) => (
            <button
              key={one}
              type="button"
              aria-pressed={view.value === one}
              onClick={() => (view.value = one)}
            >
              {NAMES[one]}
            </button>
          ))}
        </span>
        <span class="quiet">
          {sizeOf(sent.length)}
          {sent !== value && ', decoded with its schema'}
        </span>
        <Button onClick={save}>Save</Button>
      </div>
      <ValueLines content={content} view={view.value} label="Value" />
    </>
  );
}

/** The JSON view shows the decoded value, and the text and hex views show the original bytes. */
function contentWithSent(value: Uint8Array, sent: Uint8Array): Content {
  const content = contentOf(value);
  if (sent === value) return content;
  const own = contentOf(sent);
  return {
    views: ['json', 'hex', 'text'],
    lines: (view, columns) => (view === 'json' ? content : own).lines(view, columns),
  };
}

const SHORT_BYTES_MAX = 4096;

function ShortBytes({
  bytes,
  nothing,
}: {
  readonly bytes: Uint8Array | null;
  readonly nothing: string;
}) {
  if (bytes === null) return <span class="quiet">{nothing}</span>;
  if (bytes.length === 0) return <span class="quiet">empty</span>;
  const isCut = bytes.length > SHORT_BYTES_MAX;
  return (
    <>
      <UserText text={previewOf(bytes.subarray(0, SHORT_BYTES_MAX), bytes.length)} />
      {isCut && <span class="quiet"> … {sizeOf(bytes.length)} in total</span>}
    </>
  );
}
