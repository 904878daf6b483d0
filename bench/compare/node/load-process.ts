/** Keeps a script running between jobs, so that its library stays warm. A failure restarts it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { CliError } from '../../../src/cli/cli-error.ts';
import type { Job } from './driver.ts';
import type { NodeFigures } from './plan.ts';

const LOADS = new URL('loads.ts', import.meta.url);
const TIMEOUT_MS = 40_000;
const FILL_TIMEOUT_MS = 60_000;

type Response<Figures> = { readonly figures: Figures } | { readonly error: string };

export class LoadProcess<
  Request extends { command: string; measureMs: number } = Job,
  Figures = NodeFigures,
> implements Disposable {
  private readonly wrapper: readonly string[];
  private readonly script: string;
  private child: ChildProcess | undefined;
  private respond: (response: Response<Figures>) => void = () => undefined;

  constructor(wrapper: readonly string[], script = LOADS) {
    this.wrapper = wrapper;
    this.script = fileURLToPath(script);
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  async run(job: Request): Promise<Figures> {
    const timeoutMs = job.command === 'fill' ? FILL_TIMEOUT_MS : TIMEOUT_MS + 3 * job.measureMs;
    const timer = setTimeout(() => this.respond({ error: 'The load timed out.' }), timeoutMs);
    const response = await new Promise<Response<Figures>>((resolve) => {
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
    const [program, ...args] = [...this.wrapper, process.execPath, '--no-warnings', this.script];
    const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const respond = (response: Response<Figures>): void => {
      if (child === this.child) this.respond(response);
    };
    child.on('message', respond);
    child.on('error', ({ message }) => respond({ error: message }));
    child.on('exit', () => respond({ error: 'The client exited.' }));
    return child;
  }
}
