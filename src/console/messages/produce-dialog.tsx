import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { toBatch } from '../../client/core.ts';
import type { ProduceReceipt } from '../../api/broker-api.ts';
import { Button } from '../components/button.tsx';
import { Dialog } from '../components/dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { textsIn } from '../form-field-reader.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { setParameter } from '../router.ts';
import { bytes, count } from '../format-values.ts';
import { draftOf, recordToResend, type Draft } from './prefill-produce-form.ts';
import {
  FieldError,
  partitionFor,
  recordFrom,
  type MessageFields,
  type ValueFormat,
} from './new-message.ts';
import type { ReadRecord } from './reader/read-record.ts';

export interface ProduceTarget {
  readonly topic: string;
  readonly partitionCount: number;
  readonly leaderless: readonly number[];
  /** What the user may do with the topic. */
  readonly allowed: readonly string[];
}

interface ProduceDialogProps {
  readonly target: ProduceTarget;
  readonly record: ReadRecord | undefined;
  readonly onClose: () => void;
}

type State =
  | { readonly kind: 'editing' }
  | { readonly kind: 'sending' }
  | { readonly kind: 'written'; readonly partition: number; readonly receipt: ProduceReceipt }
  | { readonly kind: 'failed'; readonly error: Error };

const TIMEOUT_MS = 10_000;
const FORMATS: Readonly<Record<Exclude<ValueFormat, 'same'>, string>> = {
  text: 'Text',
  json: 'JSON',
  base64: 'Bytes, as Base64',
  null: 'null (a tombstone)',
};

export function ProduceDialog({ target, record, onClose }: ProduceDialogProps) {
  const { topic, partitionCount } = target;
  const draft = useMemo(
    () => (record === undefined ? undefined : draftOf({ ...record, ...record.sent })),
    [record],
  );
  const first = draft?.fields;
  const state = useSignal<State>({ kind: 'editing' });
  const format = useSignal<ValueFormat>(first?.format ?? 'text');
  const send = async (form: HTMLFormElement): Promise<void> => {
    if (state.value.kind === 'sending') return;
    const text = textsIn(form);
    const fields: MessageFields = {
      key: text('key'),
      value: text('value'),
      headers: text('headers'),
      ...(first?.keyFormat === undefined ? {} : { keyFormat: first.keyFormat }),
      format: format.value,
    };
    const chosen = text('partition');
    state.value = { kind: 'sending' };
    try {
      const made = draft === undefined ? recordFrom(fields) : recordToResend(fields, draft);
      const partition =
        chosen === '' ? partitionFor(made.key, partitionCount, target.leaderless) : Number(chosen);
      const request = { topic, partition, acks: -1, timeoutMs: TIMEOUT_MS } as const;
      const receipt = await write((broker) =>
        broker.produce({ ...request, records: toBatch([made]) }),
      );
      state.value = { kind: 'written', partition, receipt };
    } catch (error) {
      state.value = { kind: 'failed', error: error as Error };
    }
  };
  const position = useMemo(() => partitionOf(record, partitionCount), [record, partitionCount]);
  const { value } = state;
  const fault =
    value.kind === 'failed' && value.error instanceof FieldError ? value.error : undefined;
  const title = record === undefined ? `Produce a record to ${topic}` : `Send again to ${topic}`;
  return (
    <Dialog title={title} onClose={onClose}>
      <h2>{title}</h2>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          void send(event.currentTarget);
        }}
      >
        <div class="side-by-side">
          <label>
            {first?.keyFormat === 'base64' ? 'Key, as Base64' : 'Key'}
            <input name="key" autocomplete="off" placeholder="none" defaultValue={first?.key} />
          </label>
          <label>
            Partition
            <select name="partition">
              <option value="">Choose by key</option>
              {Array.from({ length: partitionCount }, (_, partition) => (
                <option key={partition} selected={partition === position}>
                  {partition}
                </option>
              ))}
            </select>
          </label>
        </div>
        <Fault error={fault} field="key" />
        <label>
          Value format
          <select
            value={format.value}
            onChange={({ currentTarget }) => (format.value = currentTarget.value as ValueFormat)}
          >
            {draft?.record.value != null && (
              <option value="same">unchanged ({bytes(draft.record.value.length)})</option>
            )}
            {Object.entries(FORMATS).map(([name, words]) => (
              <option key={name} value={name}>
                {words}
              </option>
            ))}
          </select>
        </label>
        {format.value !== 'null' && format.value !== 'same' && (
          <label>
            Value
            <textarea name="value" rows={8} spellcheck={false} defaultValue={first?.value} />
          </label>
        )}
        <Fault error={fault} field="value" />
        <label>
          Headers
          <textarea
            name="headers"
            rows={2}
            spellcheck={false}
            placeholder="trace: abc"
            defaultValue={first?.headers}
          />
        </label>
        <Fault error={fault} field="headers" />
        {draft !== undefined && <Kept headers={draft.kept} />}
        <div class="form-end">
          <Button type="submit" kind="main" isDisabled={value.kind === 'sending'}>
            {value.kind === 'sending' ? 'Writing…' : 'Produce'}
          </Button>
          <Button onClick={onClose}>Close</Button>
        </div>
      </form>
      {value.kind === 'written' && <Receipt {...value} onClose={onClose} />}
      {value.kind === 'failed' && fault === undefined && (
        <p class="failure" role="alert">
          {value.error.message}
        </p>
      )}
    </Dialog>
  );
}

/**
 * Returns the partition to preselect in the dialog, which is the record's own partition. Returns
 * undefined if the record's key maps to that partition anyway, so that the partition follows the
 * key when the user edits it.
 */
function partitionOf(record: ReadRecord | undefined, partitionCount: number): number | undefined {
  if (record === undefined) return undefined;
  const { partition, sent: { key } = record } = record;
  const isByKey = key !== null && partitionFor(key, partitionCount) === partition;
  return isByKey ? undefined : partition;
}

function Kept({ headers }: Pick<Draft['record'], 'headers'>) {
  if (headers.length === 0) return null;
  return (
    <p class="quiet">
      These headers are not single-line text, and are sent unchanged:{' '}
      <UserText text={headers.map(({ key }) => key).join(', ')} />
    </p>
  );
}

function Fault({
  error,
  field,
}: {
  readonly error: FieldError | undefined;
  readonly field: keyof MessageFields;
}) {
  if (error?.field !== field) return null;
  return (
    <p class="field-error" role="alert">
      {error.message}
    </p>
  );
}

function Receipt({
  partition,
  receipt,
  onClose,
}: {
  readonly onClose: () => void;
  readonly partition: number;
  readonly receipt: ProduceReceipt;
}) {
  const { baseOffset } = receipt;
  return (
    <p class="receipt" role="status">
      Written to partition {partition} at offset{' '}
      <Button
        kind="link"
        onClick={() => {
          setParameter('message', `${partition}:${baseOffset}`);
          onClose();
        }}
      >
        {count(baseOffset)}
      </Button>
      , and synced to disk on a majority of replicas.
    </p>
  );
}
