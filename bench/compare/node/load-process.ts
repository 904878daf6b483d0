/** Keeps loads.ts running between jobs, so that its library stays warm. A failure restarts it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { CliError } from '../../../src/cli/cli-error.ts';
import type { Job } from './driver.ts';
import type { NodeFigures } from './plan.ts';

const LOADS = fileURLToPath(new URL('loads.ts', import.meta.url));
const TIMEOUT_MS = 40_000;
const FILL_TIMEOUT_MS = 60_000;

type Response = { readonly figures: NodeFigures } | { readonly error: string };

export class LoadProcess implements Disposable {
  private readonly wrapper: readonly string[];
  private child: ChildProcess | undefined;
  private respond: (response: Response) => void = () => undefined;

  constructor(wrapper: readonly string[]) {
    this.wrapper = wrapper;
  }

  async run(job: Job): Promise<NodeFigures> {
    const timeoutMs = job.command === 'fill' ? FILL_TIMEOUT_MS : TIMEOUT_MS + 3 * job.measureMs;
    const timer = setTimeout(() => this.respond({ error: 'The load timed out.' }), timeoutMs);
    const response = await new Promise<Response>((resolve) => {
      this.respond = resolve;
      (this.child ??= this.start()).send(job);
    });
    clearTimeout(timer);
    if ('figures' in response) return response.figures;
    this[Symbol.dispose]();
    throw new CliError(response.error.split('\n')[0]!);
  }

  [Symbol.dispose](): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }

  private start(): ChildProcess {
    const [program, ...args] = [...this.wrapper, process.execPath, '--no-warnings', LOADS];
    const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const respond = (response: Response): void => {
      if (child === this.child) this.respond(response);
    };
    child.on('message', respond);
    child.on('error', ({ message }) => respond({ error: message }));
    child.on('exit', () => respond({ error: 'The client exited.' }));
    return child;
  }
}
