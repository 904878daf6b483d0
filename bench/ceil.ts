/**
 * Benchmarks replication without any broker logic, which is an upper bound for Flotilla:
 * `npx tsx bench/ceil.ts --batch-bytes 1MiB --in-flight 8`. The code is in
 * src/cli/bench/minimal-replicated-log/, so that an installed `flotilla bench` can run it too.
 */
import { ceilCommand } from '../src/cli/bench/register-bench-command.ts';

await ceilCommand().parseAsync();
process.exit();
