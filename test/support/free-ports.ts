/**
 * Reserves TCP ports for the servers that tests start.
 *
 * A port looks free before its server has started, and while a killed broker is down, so another
 * test could take it. To prevent this, the test process binds the UDP port with the same number
 * until it exits. Other tests skip a TCP port if the matching UDP port is bound.
 */
import { createSocket, type Socket } from 'node:dgram';
import { createServer } from 'node:net';

export const HOST = '127.0.0.1';
/**
 * This range is below the kernel's ephemeral port range, so outgoing connections do not take these
 * ports.
 */
const PORTS = { first: 21_000, last: 27_999 };
const ROOM_ABOVE = 4000;

/**
 * Returns `count` distinct free ports, and reserves them so that no other test process uses them.
 */
export async function freePorts(count: number): Promise<number[]> {
  const span = PORTS.last - PORTS.first + 1;
  const found: number[] = [];
  for (let tries = 0; found.length < count; tries += 1) {
    if (tries === span) throw new Error(`Only ${found.length} of ${count} ports are free.`);
    const port = PORTS.first + Math.floor(Math.random() * span);
    if (await claim(port)) found.push(port);
  }
  return found;
}

/**
 * Finds a value for `--port-step` that gives every broker free ports, and reserves those ports. The
 * first broker uses `ports`, and each further broker adds the step to the previous broker's ports.
 */
export async function freePortStep(ports: readonly number[], brokers: number): Promise<number> {
  const stepMax = Math.floor(ROOM_ABOVE / brokers);
  for (let step = 1; step <= stepMax; step += 1) {
    const further = ports.flatMap((port) =>
      Array.from({ length: brokers - 1 }, (_, at) => port + (at + 1) * step),
    );
    const claims = await Promise.all(further.map(tryClaim));
    if (!claims.includes(undefined)) return step;
    // One of the ports for this value of `step` is taken. Release the ports that were just
    // reserved, because the next value might need some of them.
    await Promise.all(claims.map(release));
  }
  throw new Error(`No step up to ${stepMax} leaves ports for ${brokers} brokers.`);
}

/**
 * Reserves the port for this process. Returns false if a test has already reserved it, or if a
 * program is listening on it.
 */
export async function claim(port: number): Promise<boolean> {
  return (await tryClaim(port)) !== undefined;
}

/**
 * Reserves the port by binding a UDP socket to the same port number, and returns that socket.
 * Returns undefined if the port is already reserved or in use.
 */
async function tryClaim(port: number): Promise<Socket | undefined> {
  // Claim the port before calling `canListen`, which briefly listens on it. If another test owns
  // the port, that brief listen could keep the other test's server from starting.
  const socket = await bindUdp(port);
  if (socket === undefined || (await canListen(port))) return socket;
  await release(socket);
  return undefined;
}

function release(socket: Socket | undefined): Promise<void> {
  return new Promise((resolve) => (socket === undefined ? resolve() : socket.close(resolve)));
}

function bindUdp(port: number): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', () => socket.close(() => resolve(undefined)));
    socket.bind({ port, address: HOST, exclusive: true }, () => resolve(socket));
  });
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: HOST, exclusive: true }, () => server.close(() => resolve(true)));
  });
}
