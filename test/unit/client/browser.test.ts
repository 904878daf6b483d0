// Goal: the client works in a browser, and its browser modules import nothing from Node.
// Method: connect to the real gateway, with the `ws` package installed as the global `WebSocket`.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { connect, connectAny } from '../../../src/client/browser.ts';
import {
  openStandardWebSocket,
  type StandardWebSocketClass,
} from '../../../src/client/browser/browser-socket.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import {
  batchOf,
  brokerWith,
  CLUSTER_ID,
  fetchResult,
  RECEIPT,
  recordingLogger,
  silentMeter,
} from '../gateway/broker.ts';

let gateway: HttpGateway;
let produced: Uint8Array[];

beforeEach(async () => {
  vi.stubGlobal('WebSocket', WebSocket);
  produced = [];
  gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: brokerWith({
      produce: ({ records }) => {
        produced.push(records.slice());
        return Promise.resolve(RECEIPT);
      },
      fetch: () => Promise.resolve(fetchResult([batchOf(100_000, 1), batchOf(70, 2)])),
    }),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
  });
});

afterEach(async () => {
  vi.unstubAllGlobals();
  await gateway.close();
});

/**
 * Returns a WebSocket class that sends the given Origin header, as a browser does automatically.
 */
function socketsOfPage(origin: string): StandardWebSocketClass {
  return class extends WebSocket {
    constructor(url: string, protocol: string) {
      super(url, protocol, { origin });
    }
  };
}

describe('the client in a browser', () => {
  it('connects, produces, fetches and closes', async () => {
    const client = await connect(`http://127.0.0.1:${gateway.address.port}`);
    expect(client.hello.clusterId).toBe(CLUSTER_ID);
    for (const size of [100, 50_000, 2_000_000]) {
      const records = batchOf(size, 7);
      const request = { topic: 'demo', partition: 0, acks: -1 as const, timeoutMs: 1000, records };
      expect(await client.produce(request)).toEqual(RECEIPT);
      expect(Buffer.compare(produced.at(-1)!, records)).toBe(0);
    }
    const wanted = {
      topic: 'demo',
      partition: 0,
      offset: 0,
      bytesMin: 1,
      bytesMax: 1e6,
      waitMsMax: 1,
    };
    const { batches } = await client.fetch(wanted);
    expect(batches.map(({ length }) => length)).toEqual([100_000, 70]);
    await client.close();
    expect(await client.closed).toContain('closed by the client');
  });

  it('considers a connection active when buffered bytes leave the WebSocket, but not when send() is merely called', async () => {
    let buffered = 0;
    class Socket extends EventTarget {
      binaryType = '';
      constructor() {
        super();
        queueMicrotask(() => this.dispatchEvent(new Event('open')));
      }
      get bufferedAmount(): number {
        return buffered;
      }
      send(): void {}
    }
    const socketClass = Socket as unknown as StandardWebSocketClass;
    const connection = await openStandardWebSocket(socketClass, 'ws://b:1');
    const hasMoved = (sent: number, left: number): boolean => {
      if (sent > 0) connection.send([new Uint8Array(sent)]);
      buffered = left;
      return connection.hasMoved!();
    };
    expect([hasMoved(100, 0), hasMoved(100, 0), hasMoved(1000, 900)]).toEqual([
      false,
      false,
      false,
    ]);
    expect([hasMoved(0, 800), hasMoved(100, 850), hasMoved(100, 950)]).toEqual([true, true, false]);
  });

  it("leaves no timer running if a connection closes while the WebSocket's bufferedAmount is above zero", async () => {
    class Socket extends EventTarget {
      binaryType = '';
      readonly bufferedAmount = 1e9;
      constructor() {
        super();
        queueMicrotask(() => this.dispatchEvent(new Event('open')));
      }
      send(): void {}
      close(): void {}
    }
    const socketClass = Socket as unknown as StandardWebSocketClass;
    const connection = await openStandardWebSocket(socketClass, 'ws://b:1');
    connection.handle({ frame: () => undefined, closed: () => undefined });
    vi.useFakeTimers();
    try {
      connection.send([new Uint8Array(1)]);
      connection.close('lost');
      vi.advanceTimersByTime(1000);
      expect(vi.getTimerCount()).toBe(0);
    } finally {
      vi.useRealTimers();
    }
  });

  it('reports which broker did not respond', async () => {
    const [port] = await freePorts(1);
    const silent = `ws://${HOST}:${port}`;
    await expect(connect(silent)).rejects.toMatchObject({
      errorName: 'NETWORK_EXCEPTION',
      message: expect.stringContaining(silent),
    });
    const client = await connectAny([silent, `127.0.0.1:${gateway.address.port}`]);
    await client.close();
  });

  it.each([
    ['a page with a different origin', { host: 'localhost:5173', origin: 'http://localhost:5173' }],
    ['a page that was loaded from a local file', { host: '', origin: 'null' }],
  ])(
    'suggests checking allowed.origins when a running broker rejects the connection from %s',
    async (_, location) => {
      vi.stubGlobal('location', location);
      vi.stubGlobal('WebSocket', socketsOfPage(location.origin));
      await expect(connect(`ws://${HOST}:${gateway.address.port}`)).rejects.toThrow(
        `allowed.origins probably lacks ${location.origin}`,
      );
      const [port] = await freePorts(1);
      await expect(connect(`ws://${HOST}:${port}`)).rejects.toThrow('no web server responds there');
    },
  );

  it('imports nothing from Node', () => {
    const source = path.resolve(import.meta.dirname, '../../../src');
    const seen = new Set<string>();
    const visit = (file: string): void => {
      if (seen.has(file)) return;
      seen.add(file);
      const text = readFileSync(file, 'utf8');
      for (const [, clause, target] of text.matchAll(
        /^(?:im|ex)port (type )?[^;]*?from '([^']+)';/gm,
      )) {
        if (clause !== undefined) continue;
        if (target!.startsWith('.')) visit(path.resolve(path.dirname(file), target!));
        else expect(target, file).toBe('protobufjs/minimal.js');
      }
    };
    visit(path.join(source, 'client/browser.ts'));
    expect(seen.size).toBeGreaterThan(15);
    expect([...seen].filter((file) => /\/(node|gateway|transport)\//.test(file))).toEqual([]);
  });
});
