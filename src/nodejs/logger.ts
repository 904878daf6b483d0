import { createRequire } from 'node:module';
import { pino, stdSerializers, type Logger as Pino } from 'pino';
import type { Logger } from '../platform/logger.ts';
import { LogOutput } from './log-output.ts';

export interface LoggerOptions {
  readonly level: 'debug' | 'info' | 'warn' | 'error' | 'silent';
  /** If true, the logger writes human-readable lines instead of JSON. */
  readonly pretty: boolean;
  /** A file descriptor or a path. Default: standard output. */
  readonly to?: number | string;
}

/** Writes one JSON object per line, with level, time, event and the fields. */
export function createLogger(options: LoggerOptions): Logger {
  const settings = {
    level: options.level,
    base: null,
    messageKey: 'event',
    timestamp: () => `,"time":"${new Date().toISOString()}"`,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { error: stdSerializers.err },
  };
  return new PinoLogger(
    pino(settings, options.pretty ? prettyStream(options) : new LogOutput(options.to ?? 1)),
  );
}

/** Loads pino-pretty lazily, because it adds 20 ms to startup. */
function prettyStream({ to = 1 }: LoggerOptions): NodeJS.WritableStream {
  const load = createRequire(import.meta.url);
  const { build } = load('pino-pretty') as typeof import('pino-pretty');
  return build({ destination: to, messageKey: 'event', translateTime: 'HH:MM:ss.l', sync: true });
}

class PinoLogger implements Logger {
  private readonly pino: Pino;

  constructor(instance: Pino) {
    this.pino = instance;
  }

  debug(event: string, fields: Record<string, unknown> = {}): void {
    this.pino.debug(fields, event);
  }

  info(event: string, fields: Record<string, unknown> = {}): void {
    this.pino.info(fields, event);
  }

  warn(event: string, fields: Record<string, unknown> = {}): void {
    this.pino.warn(fields, event);
  }

  error(event: string, fields: Record<string, unknown> = {}): void {
    this.pino.error(fields, event);
  }

  child(fields: Record<string, unknown>): Logger {
    return new PinoLogger(this.pino.child(fields));
  }
}
