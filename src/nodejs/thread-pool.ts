/**
 * Sizes libuv's thread pool, which runs every file operation. A sync occupies a thread until the disk responds, so the default
 * of four threads limits a broker to about 1,300 syncs per second on a disk that needs 3 ms for each.
 */
type Environment = Readonly<Record<string, string | undefined>>;

const BROKER_POOL_SIZE = 32;
const LIBUV_POOL_SIZE = 4;
/**
 * The number of threads left free for the journal, reads and password checks, so that these never
 * queue behind partition syncs.
 */
const RESERVED_THREADS = 4;
const FLUSH_CONCURRENCY_MAX = 128;
/**
 * These options make Node load ES modules before the entry point runs. Loading them starts the
 * thread pool, after which its size cannot be changed.
 */
const PRELOADS_MODULES = /(^|\s)--(import|loader|experimental-loader)\b/;

interface Process {
  readonly env: Environment;
  readonly execArgv: readonly string[];
  readonly platform: NodeJS.Platform;
}

/**
 * Returns the value that a starting broker should assign to UV_THREADPOOL_SIZE. Returns undefined
 * if the user has already set the variable, or if libuv would ignore the new value.
 *
 * An ignored value would do harm, because the default of `flush.concurrency` is computed from this
 * variable. That default would then be too high for the actual pool.
 */
export function poolSizeToSet({ env, execArgv, platform }: Process): number | undefined {
  if (env['UV_THREADPOOL_SIZE']) return undefined;
  // On Windows, libuv reads a copy of the environment that process.env does not update.
  if (platform === 'win32') return undefined;
  if (PRELOADS_MODULES.test([...execArgv, env['NODE_OPTIONS'] ?? ''].join(' '))) return undefined;
  return BROKER_POOL_SIZE;
}

/** The default of `flush.concurrency` for a broker that runs in its own process. */
export function defaultFlushConcurrency(env: Environment): number {
  const poolSize = Number.parseInt(env['UV_THREADPOOL_SIZE'] ?? '', 10) || LIBUV_POOL_SIZE;
  return Math.min(FLUSH_CONCURRENCY_MAX, Math.max(LIBUV_POOL_SIZE, poolSize - RESERVED_THREADS));
}
