/**
 * Downloads the Apache Kafka broker from Maven Central. Run it with `npm run suite -- kafka-compare
 * --install`.
 */
import { classPathOf, fromMaven, runSteps } from '../interop/install.ts';

export const KAFKA_CLASS_PATH = classPathOf('kafka');

const POM = new URL('pom.xml', import.meta.url).pathname;

export async function installKafka(tell: (line: string) => void): Promise<void> {
  await runSteps([fromMaven('Apache Kafka', POM, KAFKA_CLASS_PATH)], tell);
}
