/** Helpers for tests of durable streams on simulated brokers. */
import type {
  AppendRequest,
  StreamFailure,
  StreamService,
} from '../../src/features/streams/durable-streams-interface.ts';
import { StreamError } from '../../src/features/streams/durable-streams-interface.ts';
import { inWorld, pause, type World } from './sim-broker.ts';

export interface StreamWorld extends World {
  /** The streams API of a running broker. */
  readonly on: (id: number) => StreamService;
  readonly sleep: (ms: number) => Promise<void>;
  readonly logLines: readonly string[];
}

type Options = Partial<Parameters<typeof inWorld>[0]>;

export const TEXT = 'text/plain';
export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** By default, the cluster has one broker and the streams topic has one partition. */
export function withStreams<T>(
  options: Options,
  script: (world: StreamWorld) => Promise<T>,
): Promise<T> {
  const { brokers = 1 } = options;
  const logLines: string[] = [];
  const settings = {
    'streams.num.partitions': 1,
    'default.replication.factor': brokers,
    ...options.settings,
  };
  const onLogLine = (line: string): void => void logLines.push(line);
  return inWorld({ ...options, brokers, settings, onLogLine }, (world) =>
    script({
      ...world,
      logLines,
      on: (id) => world.cluster.node(id).streams,
      sleep: (ms) => pause(world.simulation, ms),
    }),
  );
}

export function appendText(
  streams: StreamService,
  name: string,
  text: string,
  options: Partial<AppendRequest> = {},
): ReturnType<StreamService['append']> {
  return streams.append({ name, body: bytesOf(text), contentType: TEXT, ...options });
}

/** Reads page by page to the end of the stream. */
export async function readText(
  streams: StreamService,
  name: string,
  from = '-1',
  bytesMax?: number,
): Promise<string> {
  const page = await streams.read({ name, from, bytesMax });
  const rest = page.isUpToDate ? '' : await readText(streams, name, page.next, bytesMax);
  return textOf(page.body) + rest;
}

/** Resolves with undefined if the call succeeds. */
export function failureOf(call: Promise<unknown>): Promise<StreamFailure | undefined> {
  return call.then(
    () => undefined,
    (error: unknown) => (error instanceof StreamError ? error.failure : Promise.reject(error)),
  );
}

export async function reasonOf(call: Promise<unknown>): Promise<string> {
  return (await failureOf(call))?.reason ?? 'succeeded';
}
