/**
 * A probe is a process that runs clients of one library. They have their default settings, except
 * that consumers start at the earliest offset, and where a probe says why not. It starts a client for
 * each line of its input:
 *
 *   produce|consume|transact CLIENT_ID TOPIC ADDRESS,ADDRESS,... USER PASSWORD
 *
 * A producer writes to each of the three partitions once a second. A transaction writes its number
 * to each of them. The client id is also the group id or transactional id. A probe never replaces a
 * client object. It prints `ready` once, and then a line for each event:
 *
 *   CLIENT_ID acked|read PARTITION RECORD
 *   CLIENT_ID committed NUMBER              the outcome that the application was told
 *   CLIENT_ID aborted NUMBER [ERROR]
 *   CLIENT_ID failed TEXT                   a send failed although the client had retries left
 *   CLIENT_ID stopped TEXT                  the client object cannot be used any more
 *   CLIENT_ID socket opened|lost|closed ADDRESS     only kafkajs, which also closes a lost one
 *   CLIENT_ID log TEXT
 */
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { ROOT } from '../../support/built-command.ts';
import { ClientHistory } from './client-history.ts';
import type { Command } from './commands.ts';

export class Probe implements Disposable {
  /** Resolves once the library is loaded, so that no client's gap includes that time. */
  readonly ready: Promise<void>;
  private readonly child: ChildProcessByStdio<Writable, Readable, null>;
  private readonly histories = new Map<string, ClientHistory>();

  constructor([program, ...args]: readonly string[]) {
    this.child = spawn(program!, args, { cwd: ROOT, stdio: ['pipe', 'pipe', 'inherit'] });
    this.child.stdin.on('error', () => undefined);
    this.ready = new Promise((resolve, reject) => {
      this.child.once('exit', () => reject(new Error(`${args.at(-1) ?? program} has exited.`)));
      createInterface({ input: this.child.stdout }).on('line', (line) => {
        const [clientId, event, ...words] = line.split(' ');
        if (line === 'ready') resolve();
        else this.histories.get(clientId!)?.add(event!, words);
      });
    });
  }

  start({ role, clientId, topic, brokers, username, password }: Command): ClientHistory {
    const history = new ClientHistory();
    this.histories.set(clientId, history);
    const words = [role, clientId, topic, brokers.join(','), username, password];
    this.child.stdin.write(`${words.join(' ')}\n`);
    return history;
  }

  /** A probe exits at the end of its input. */
  [Symbol.dispose](): void {
    this.child.stdin.end();
  }
}
