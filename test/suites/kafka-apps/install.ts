/**
 * `npm run suite -- kafka-apps --install`: downloads and installs the Kafka applications that the
 * suite tests, from Maven Central and PyPI.
 */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { classPathOf, fromMaven, runSteps } from '../interop/install.ts';

export const APPS_CLASS_PATH = classPathOf('apps');
export const FLINK_CLASS_PATH = classPathOf('flink');

const POM = fileURLToPath(new URL('pom.xml', import.meta.url));
const FLINK_POM = fileURLToPath(new URL('flink/pom.xml', import.meta.url));

/**
 * The directory of the Python virtual environment. It is a fixed path, because a virtual
 * environment stops working if it is moved.
 */
const ENVIRONMENT = join(homedir(), '.cache/flotilla-kafka-apps');
export const APPS_PYTHON = join(ENVIRONMENT, 'bin/python');

/** aiokafka is pinned because Faust does not start with every version of it. */
const PIP = ['faust-streaming==0.15.6', 'aiokafka==0.15.0', 'quixstreams==3.28.2'];

export function installApps(tell: (line: string) => void): Promise<number> {
  const steps = [
    fromMaven('Kafka Connect, Kafka Streams, the tools and Debezium', POM, APPS_CLASS_PATH),
    fromMaven('Flink', FLINK_POM, FLINK_CLASS_PATH),
    { what: 'a virtual environment', command: 'python3', args: ['-m', 'venv', ENVIRONMENT] },
    {
      what: 'Faust and Quix Streams',
      command: APPS_PYTHON,
      args: ['-m', 'pip', 'install', '--quiet', ...PIP],
    },
  ];
  return runSteps(steps, tell);
}
