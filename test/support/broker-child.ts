/**
 * A broker process that a test starts. The broker cannot outlive the test process, for two reasons.
 * The test process kills it on exit, and the broker also stops by itself when its standard input
 * closes.
 */
import { Program } from './program.ts';

export interface BrokerChildOptions {
  /** The path of the built CLI's entry point, main.js. */
  readonly command: string;
  readonly configPath: string;
  /** The file that the broker's output is appended to. */
  readonly logPath: string;
  /**
   * Extra environment variables for the broker, on top of those that it inherits from the test
   * process.
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /**
   * A command prefix for starting the broker. The command must replace itself with the broker
   * process (exec).
   */
  readonly wrapper?: readonly string[] | undefined;
  /** Replaces the default arguments, `broker start`. */
  readonly args?: readonly string[];
}

export class BrokerChild extends Program {
  constructor(options: BrokerChildOptions) {
    const { command, configPath, logPath, env, wrapper = [] } = options;
    const { args = ['broker', 'start', '--stop-with-stdin'] } = options;
    super([...wrapper, process.execPath, command, ...args, '--config', configPath], logPath, {
      env: { AWS_EC2_METADATA_DISABLED: 'true', ...env },
      logsStdout: true,
    });
  }
}
