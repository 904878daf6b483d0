// Preloaded into Flotilla's brokers by `npm run bench`. It records V8's compilations as trace
// events. SIGURG flushes them to the trace file, and the marker file confirms that.
const { writeFileSync } = require('node:fs');

function startTracing() {
  const { createTracing } = require('node:trace_events');
  createTracing({ categories: ['disabled-by-default-v8.compile'] }).enable();
  // Node has no call to flush the events, but does so whenever the set of categories changes.
  const unused = createTracing({ categories: ['flush'] });
  process.on('SIGURG', () => {
    unused.enable();
    unused.disable();
    writeFileSync(`${process.env.BENCH_TRACE_DIRECTORY}/${process.pid}.flushed`, '');
  });
}

// Writing a trace starts libuv's thread pool, so it has to wait until main.js has set the pool's size.
if (require('node:worker_threads').isMainThread) setImmediate(startTracing);
