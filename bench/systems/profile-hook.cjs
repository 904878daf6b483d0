// Preloaded into Flotilla's brokers by `npm run bench -- --cpu-prof`. Node's own --cpu-prof would
// mix the warm-up and all loads into one profile. Here, SIGUSR2 starts the profiler, and the next
// SIGUSR2 writes the profile to the path prefix that the file BENCH_PROFILE_TARGET contains.
const { readFileSync, writeFileSync } = require('node:fs');
const { Session } = require('node:inspector');

const session = new Session();
session.connect();
let isProfiling = false;

process.on('SIGUSR2', () => {
  isProfiling = !isProfiling;
  if (isProfiling) {
    session.post('Profiler.enable');
    session.post('Profiler.start');
    return;
  }
  const prefix = readFileSync(process.env.BENCH_PROFILE_TARGET, 'utf8');
  session.post('Profiler.stop', (error, result) => {
    if (error) throw error;
    writeFileSync(`${prefix}-${process.pid}.cpuprofile`, JSON.stringify(result.profile));
  });
});
