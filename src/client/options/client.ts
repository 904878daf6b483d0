/** The options of the `Kafka` constructor, and those that all clients share. */
import { knownOptions, PLAIN } from '../../model/option-checker.ts';
import type { SASLOptions } from '../types/authentication-options.ts';
import type { Abortable, CloseOptions, KafkaConfig, RetryOptions } from '../types/config.ts';

export const RETRY = {
  example: '{ retries: 3 }',
  fields: knownOptions<RetryOptions>('retry', {
    maxRetryTime: PLAIN,
    initialRetryTime: PLAIN,
    factor: PLAIN,
    multiplier: PLAIN,
    retries: PLAIN,
    restartOnFailure: PLAIN,
  }),
};

export const LOGIN = {
  sasl: {
    fields: knownOptions<SASLOptions>('sasl', {
      mechanism: PLAIN,
      username: PLAIN,
      password: PLAIN,
      oauthBearerProvider: PLAIN,
    }),
  },
  getToken: PLAIN,
  authenticationTimeout: PLAIN,
  reauthenticationThreshold: PLAIN,
};

export const KAFKA = knownOptions<KafkaConfig>('new Kafka()', {
  brokers: PLAIN,
  clientId: PLAIN,
  connectionTimeout: PLAIN,
  requestTimeout: PLAIN,
  retry: RETRY,
  logLevel: PLAIN,
  logCreator: PLAIN,
  ssl: PLAIN,
  enforceRequestTimeout: PLAIN,
  probeIntervalMs: PLAIN,
  connectToLeaders: PLAIN,
  createSocket: PLAIN,
  tracing: PLAIN,
  clock: PLAIN,
  random: PLAIN,
  ...LOGIN,
});

export const CLOSE = knownOptions<CloseOptions>('close()', { graceMs: PLAIN }, { isStrict: true });

export const CONNECT = knownOptions<Abortable>('connect()', { signal: PLAIN });
