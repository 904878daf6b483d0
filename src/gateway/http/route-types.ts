/** The types of HTTP routes. */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { Schema, SchemaQuery } from '../../schema/registry-schema-types.ts';
import type { ClientRoute } from '../advertised-broker-addresses.ts';
import type { HttpResponse } from './response-builders.ts';

export interface RouteModules {
  readonly broker: BrokerApi;
  /** The client's permissions, for routes that check or report permissions themselves. */
  readonly access: Access;
  /**
   * Returns the reasons why the broker is not ready, each as one sentence. The list is empty if the
   * broker is ready.
   */
  readonly readiness: () => readonly string[];
  /**
   * Like `readiness`, but reports only problems with this broker's own state. It serves
   * `/readyz/broker`, which falls back to `readiness` if this field is not set.
   */
  readonly brokerReadiness?: () => Promise<readonly string[]>;
  readonly metricsText: () => Promise<string>;
  /** Queries the schema registry. Undefined if none is configured. */
  readonly schemas?: ((query: SchemaQuery) => Promise<Schema>) | undefined;
  /**
   * The listener on which the request arrived, and the path prefix that a proxy added to its URL,
   * if any.
   */
  readonly clientRoute: ClientRoute;
  /** The query string, without the question mark. */
  readonly query?: string;
  readonly acceptsGzip?: boolean;
}

/**
 * Declare routes with `satisfies`, so that they keep the types of their bodies. The OpenAPI file is
 * generated from those.
 */
export type Route<Json = unknown> = (
  modules: RouteModules,
) => Promise<HttpResponse<Json>> | HttpResponse<Json>;

export interface NamedRoute {
  /** The path as in the OpenAPI file, such as `/v1/topics/{topic}`. See path-template.ts. */
  readonly template: string;
  /** Returns the route for the given path parameters, or undefined if they are invalid. */
  readonly routeTo: (name: string, partition: string) => Route | undefined;
}
