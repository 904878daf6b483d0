/**
 * `process.exit` waits for the thread pool, and so hangs on a write that nobody reads. A signal
 * with its default action does not wait. The kernel ignores such signals for PID 1 in a container,
 * which therefore has to abort.
 */
export function endBySignal(signal: 'SIGINT' | 'SIGTERM' | 'SIGKILL' = 'SIGINT'): void {
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
  if (process.pid === 1) process.abort();
}
