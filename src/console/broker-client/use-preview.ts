import { useSignal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import type { BrokerError } from '../../model/errors.ts';
import { connection } from './broker-connection.ts';

/** Neither field is set while the preview is loading. */
interface Preview<Value> {
  readonly value?: Value;
  readonly error?: Error & Partial<Pick<BrokerError, 'errorName'>>;
}

/** Lets the user finish typing. */
const DELAY_MS = 150;
const REPEAT_MS = 5000;

/**
 * Asks the broker what a change would do. The result is returned only for the `inputs` and the
 * connection that it was loaded with, so a form cannot submit an earlier preview. Nothing is loaded
 * without `load`. A failed preview is repeated, and so is one that `ages` without any new input.
 */
export function usePreview<Value>(
  load: ((broker: FlotillaConnection) => Promise<Value>) | undefined,
  inputs: unknown,
  ages = false,
): Preview<Value> {
  const broker = connection.value;
  const request = useMemo(() => ({}), [broker, load === undefined, JSON.stringify(inputs)]);
  const loaded = useSignal<Preview<Value> & { readonly request?: object }>({});
  useEffect(() => {
    if (broker === undefined || load === undefined) return undefined;
    let isWanted = true;
    const run = async (): Promise<void> => {
      const preview: Preview<Value> = await load(broker).then(
        (value) => ({ value }),
        (error: Error) => ({ error }),
      );
      if (!isWanted) return;
      loaded.value = { ...preview, request };
      if (ages || preview.error) timer = setTimeout(() => void run(), REPEAT_MS);
    };
    let timer = setTimeout(() => void run(), DELAY_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [request]);
  return loaded.value.request === request ? loaded.value : {};
}
