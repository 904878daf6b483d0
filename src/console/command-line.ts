/** Adapts suggested CLI commands so that they connect to the cluster that served this page. */
import { withBroker } from '../model/suggested-command.ts';

const DEFAULT_ADDRESSES = ['127.0.0.1:8081', 'localhost:8081'];

/** The parts of a URL that are used here. */
type Page = Pick<URL, 'host' | 'pathname' | 'protocol'>;

/** Adds `--broker` with this page's address, unless that is the CLI's default. */
export function forThisCluster(line: string, page: Page): string {
  if (DEFAULT_ADDRESSES.includes(page.host)) return line;
  const path = page.pathname.replace(/\/$/, '');
  return withBroker(line, [`${page.protocol.replace('http', 'ws')}//${page.host}${path}`]);
}
