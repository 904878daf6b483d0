/** Makes the JSON views of the HTTP API available to clients that watch them over a WebSocket. */
import { BrokerError } from '../../model/errors.ts';
import type { ViewSource } from '../views/shared-views.ts';
import type { RouteModules } from './route-types.ts';
import { findRoute, queryThatCounts } from './monitoring-routes.ts';

type ViewModules = Pick<RouteModules, 'readiness' | 'metricsText' | 'schemas'>;

export function viewsOf(modules: ViewModules): ViewSource {
  return {
    nameOf: (url) => {
      const { path, query } = partsOf(url);
      const counting = queryThatCounts(path, query);
      return counting === '' ? path : `${path}?${counting}`;
    },
    show: async (name, { broker, access, clientRoute }) => {
      const { path, query } = partsOf(name);
      const route = path.startsWith('/v1/') ? findRoute(path) : undefined;
      if (route === undefined) {
        throw new BrokerError(
          'INVALID_REQUEST',
          'There is no view at this path; only HTTP paths that begin with /v1/ can be watched.',
        );
      }
      const { readiness, metricsText, schemas } = modules;
      const { body } = await route({
        readiness,
        metricsText,
        schemas,
        broker,
        access,
        clientRoute,
        query,
      });
      return String(body);
    },
  };
}

function partsOf(url: string): { readonly path: string; readonly query: string } {
  const [path = ''] = url.split('?');
  return { path, query: url.slice(path.length + 1) };
}
