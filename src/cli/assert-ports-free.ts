import { connect, createServer } from 'node:net';
import { CliError } from './cli-error.ts';
import { shellOf } from './output/platform-shell-commands.ts';

/** Windows takes seconds to report a refused connection. */
const CONNECT_MS_MAX = 300;

export interface WantedPort {
  readonly port: number;
  /** What the port is for, as shown in the error message: `broker 1's clients`. */
  readonly use: string;
  /** Advice on how to choose another port. It is used as the end of the error message. */
  readonly remedy: string;
}

/**
 * Checks the ports before anything starts, so that a port in use causes one clear error instead of
 * a half-started cluster.
 */
export async function assertPortsFree(host: string, wanted: readonly WantedPort[]): Promise<void> {
  const answers = await Promise.all(wanted.map(({ port }) => answersOnLocalhost(host, port)));
  for (const [at, one] of wanted.entries()) {
    const fault = answers[at] ? 'EADDRINUSE' : await tryPort(host, one.port);
    if (fault === undefined) continue;
    const why =
      fault === 'EADDRINUSE'
        ? 'is in use by another program'
        : fault === 'EACCES'
          ? 'needs more permissions than this user has'
          : `cannot be used (${fault})`;
    throw new CliError(
      `Port ${one.port} on ${host}, for ${one.use}, ${why}.`,
      `stop the program that uses it (find it with ${shellOf().findListener(one.port)}), or ${one.remedy}`,
    );
  }
}

/**
 * A successful bind does not prove that a loopback port is free. Another program may listen on
 * `::1`, or on macOS and Windows on the wildcard address, and `localhost` would then reach it.
 */
async function answersOnLocalhost(host: string, port: number): Promise<boolean> {
  if (host !== '127.0.0.1' && host !== 'localhost') return false;
  const answers = ['127.0.0.1', '::1'].map(
    (address) =>
      new Promise<boolean>((resolve) => {
        const socket = connect({ host: address, port, timeout: CONNECT_MS_MAX });
        // A socket can connect to itself if it is given the port that it dials.
        socket.once('connect', () => (resolve(socket.localPort !== port), socket.destroy()));
        socket.once('timeout', () => socket.destroy());
        socket.on('error', () => undefined).once('close', () => resolve(false));
      }),
  );
  return (await Promise.all(answers)).includes(true);
}

async function tryPort(host: string, port: number): Promise<string | undefined> {
  return await new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}
