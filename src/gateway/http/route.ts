/** What a path of HTTP leads to. */
import type { BrokerApi } from '../../broker/api.ts';
import type { Access } from '../../broker/guard/access.ts';
import type { Schema, SchemaQuery } from '../../schema/schema.ts';
import type { Way } from '../addresses.ts';
import type { HttpAnswer } from './answers.ts';

export interface RouteModules {
  readonly broker: BrokerApi;
  /** The client's rights, for routes that do not ask the broker. */
  readonly access: Access;
  /** Says why the broker is not ready, one sentence each. Empty if it is ready. */
  readonly readiness: () => readonly string[];
  readonly metricsText: () => Promise<string>;
  /** Asks the schema registry. Undefined if there is none. */
  readonly schemas?: ((query: SchemaQuery) => Promise<Schema>) | undefined;
  /** How the request came in. */
  readonly way: Way;
  /** What stands behind the path and its question mark. */
  readonly query?: string;
  readonly acceptsGzip?: boolean;
}

export type Route = (modules: RouteModules) => Promise<HttpAnswer> | HttpAnswer;

export interface NamedRoute {
  /** The path with a word for each name. */
  readonly shown: string;
  readonly path: RegExp;
  /** Undefined if the names are none. */
  readonly routeTo: (name: string, partition: string) => Route | undefined;
}
