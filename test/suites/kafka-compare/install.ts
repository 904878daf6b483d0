/**
 * Downloads the Apache Kafka broker from Maven Central. Run it with `npm run suite -- kafka-compare
 * --install`.
 */
import { fileURLToPath } from 'node:url';
import { classPathOf, fromMaven, runSteps } from '../interop/install.ts';

export const KAFKA_CLASS_PATH = classPathOf('kafka');

const POM = fileURLToPath(new URL('pom.xml', import.meta.url));

export function installKafka(tell: (line: string) => void): Promise<number> {
  return runSteps([fromMaven('Apache Kafka', POM, KAFKA_CLASS_PATH)], tell);
}
