/** What a run of property tests found, read from vitest's JSON report. */

interface AssertionResult {
  readonly status: string;
  readonly fullName: string;
  readonly failureMessages?: readonly string[];
}

export interface JsonReport {
  readonly numPassedTests: number;
  readonly testResults: readonly {
    /** The path of the test file. */
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly AssertionResult[];
  }[];
}

export interface Failure {
  readonly file: string;
  /** Undefined if the file itself could not be run. */
  readonly test: string | undefined;
  readonly message: string;
  /**
   * The fast-check path that replays the smallest failing input. Undefined for other kinds of
   * failure, such as a timeout.
   */
  readonly path: string | undefined;
}

const MESSAGE_LINES_MAX = 12;

export function failuresIn({ testResults }: JsonReport): readonly Failure[] {
  return testResults.flatMap((result): readonly Failure[] => {
    const { name: file, status, message, assertionResults } = result;
    const failed = assertionResults.filter((one) => one.status === 'failed');
    if (failed.length === 0 && status === 'failed') {
      return [{ file, test: undefined, message, path: undefined }];
    }
    return failed.map(({ fullName, failureMessages }) => {
      const text = failureMessages?.join('\n') ?? '';
      return { file, test: fullName, message: text, path: /\bpath: "([\d:]+)"/.exec(text)?.[1] };
    });
  });
}

/** Describes a failure, with the commands that reproduce it. */
export function describeFailure(failure: Failure, seed: number): string {
  const { file, test, message, path } = failure;
  const lines = message.split('\n').slice(0, MESSAGE_LINES_MAX);
  const again = `npm test -- ${file}${test === undefined ? '' : titleOption(test)}`;
  return [
    `FAILED ${file}${test === undefined ? '' : ` > ${test}`}`,
    `  seed ${seed}${path === undefined ? '' : `, path ${path}`}`,
    ...lines.map((line) => `  | ${line}`),
    `  replay:             PROPERTY_SEED=${seed} ${again}`,
    ...(path === undefined
      ? []
      : [`  the smallest input: PROPERTY_SEED=${seed} PROPERTY_PATH=${path} ${again}`]),
  ].join('\n');
}

/** The command-line option that selects a single test. */
export function titleOption(title: string): string {
  return ` -t ${quoted(escaped(title))}`;
}

/** Escapes the title, because vitest treats the value of `-t` as a regular expression. */
function escaped(title: string): string {
  return title.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
