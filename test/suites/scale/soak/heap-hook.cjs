// Preloaded into the soak test's processes. On SIGUSR2, it collects garbage and writes the live
// memory to a file named after the process id.
const { renameSync, writeFileSync } = require('node:fs');

process.on('SIGUSR2', () => {
  // Buffers are freed only by the collection after the one that finds them unused.
  globalThis.gc();
  globalThis.gc();
  const path = `${process.env.SOAK_HEAP_DIRECTORY}/${process.pid}.heap`;
  writeFileSync(`${path}.tmp`, JSON.stringify(process.memoryUsage()));
  renameSync(`${path}.tmp`, path);
});
