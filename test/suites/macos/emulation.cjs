// Makes Node on Linux behave like Node on a Mac, as far as Flotilla can tell. Preload it into all
// processes with NODE_OPTIONS='--require "/path/to/emulation.cjs"'.
//
// - `process.platform` is `darwin`, except for Node itself and for packages, which load binaries.
// - There is no /proc.
// - `localhost` is `::1` first.
// - Syncs take 20 ms, one at a time, because a Mac flushes the whole drive. Each appends a byte to
//   the file that FLOTILLA_SYNC_LOG names.
const dns = require('node:dns');
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');
const os = require('node:os');

const SYNC_MS = 20;
const FOREIGN = /\bnode:|\/node_modules\/(?!\.cache\/|flotilla\/)/;
const { platform } = process;
// Tests replace the global timers.
const { setTimeout } = globalThis;

function platformOfCaller() {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, {
    stackTraceLimit: 1,
    prepareStackTrace: (_, [frame]) => frame?.getFileName(),
  });
  const trace = {};
  Error.captureStackTrace(trace, platformOfCaller);
  const file = trace.stack;
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return file && !FOREIGN.test(file) ? 'darwin' : platform;
}
Object.defineProperty(process, 'platform', { get: platformOfCaller, configurable: true });
os.platform = platformOfCaller;

function wrap(object, name, around) {
  const original = object[name];
  if (typeof original !== 'function') return;
  const wrapped = function (...args) {
    return around((...given) => original.apply(this, given), args);
  };
  const { length: _length, name: _name, ...others } = Object.getOwnPropertyDescriptors(original);
  delete others.prototype;
  object[name] = Object.defineProperties(wrapped, others);
}

const hideProc = (call, [path, ...rest]) =>
  call(/^\/proc(?:\/|$)/.test(String(path)) ? `/dev/absent${path}` : path, ...rest);
for (const name of ['access', 'exists', 'open', 'readdir', 'readFile', 'readlink', 'stat']) {
  wrap(fs, name, hideProc);
  wrap(fs, `${name}Sync`, hideProc);
  wrap(fs.promises, name, hideProc);
}

wrap(dns, 'lookup', (call, args) => {
  const [host, options] = args;
  const done = args.at(-1);
  if (host !== 'localhost' || options === 4 || options?.family === 4) return call(...args);
  const all = [
    { address: '::1', family: 6 },
    { address: '127.0.0.1', family: 4 },
  ];
  return process.nextTick(() => (options?.all ? done(null, all) : done(null, '::1', 6)));
});

let lastSync = Promise.resolve();
function slowSync() {
  const log = process.env.FLOTILLA_SYNC_LOG;
  if (log) fs.appendFileSync(log, '.');
  return (lastSync = lastSync.then(() => new Promise((done) => setTimeout(done, SYNC_MS))));
}
for (const name of ['fsync', 'fdatasync']) {
  wrap(fs, name, (call, args) => void slowSync().then(() => call(...args)));
}
wrap(fs.promises, 'open', async (call, args) => {
  const handle = await call(...args);
  for (const name of ['sync', 'datasync']) wrap(handle, name, (sync) => slowSync().then(sync));
  return handle;
});

syncBuiltinESMExports();
