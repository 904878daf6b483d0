/**
 * An HTTP server for viewing a recorded Raft trace in a browser. It serves the trace and the page
 * that plays it back, and listens only on loopback.
 */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { consoleFiles, type ConsoleFiles } from '../../gateway/http/console-files.ts';
import type { GroupRecording } from '../../raft/recording.ts';
import { CliError } from '../cli-error.ts';

export interface RecordingServer {
  readonly url: string;
  close(): Promise<void>;
}

const HOST = '127.0.0.1';
/** The page may load from and connect to this server only. */
const POLICY = [
  "default-src 'none'",
  ...["script-src 'self'", "style-src 'self'", "connect-src 'self'", "img-src 'self'"],
  ...["base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'"],
].join('; ');

export async function serveRecording(
  recording: GroupRecording,
  port = 0,
): Promise<RecordingServer> {
  const files = await consoleFiles();
  if (files === undefined) {
    throw new CliError('This copy of Flotilla has no console.', 'run npm run build first.');
  }
  const json = JSON.stringify(recording);
  const server = createServer(({ url = '/' }, response) => {
    if (url === '/') return answer(response, 'text/html; charset=utf-8', pageOf(files));
    if (url === '/recording.json') return answer(response, 'application/json', json);
    const file = files.byName.get(url.replace(/^\/console\//, ''));
    if (file !== undefined) return answer(response, file.type, file.plain);
    response.writeHead(404).end();
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', ({ code, message }: NodeJS.ErrnoException) =>
      reject(
        code === 'EADDRINUSE'
          ? new CliError(`Port ${port} is in use.`, 'omit --port to get a free one.')
          : new CliError(`Port ${port} cannot be opened: ${message}.`),
      ),
    );
    server.listen(port, HOST, resolve);
  });
  const { port: actual } = server.address() as AddressInfo;
  return {
    url: `http://${HOST}:${actual}/`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function answer(response: ServerResponse, type: string, body: string | Uint8Array): void {
  response
    .writeHead(200, {
      'Content-Type': type,
      'Content-Security-Policy': POLICY,
      'X-Content-Type-Options': 'nosniff',
      'Cache-Control': 'no-store',
    })
    .end(body);
}

function pageOf({ start }: ConsoleFiles): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Recording · Flotilla</title>
<link rel="icon" href="console/${start.icon}">
<link rel="stylesheet" href="console/${start.style}">
<script type="module" src="console/${start.recording}"></script>
<main id="console"></main>
</html>
`;
}
