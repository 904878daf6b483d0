/**
 * Runs librdkafka's own tests for consumers (with the KIP-848 protocol) and for share consumers.
 * The librdkafka source code is taken from an npm package.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { INSTALLED } from '../interop/install.ts';
import type { Suite } from './suite.ts';

const PACKAGE = '@confluentinc/kafka-javascript@1.11.1';
const ARCHIVE = 'confluentinc-kafka-javascript-1.11.1.tgz';
const SOURCE = join(INSTALLED, 'package/deps/librdkafka');
const TESTS = join(SOURCE, 'tests');
const WITHOUT = ['optimization', 'debug-symbols', 'ssl', 'gssapi', 'curl'];

/**
 * The numbers of the librdkafka tests to run. Tests are left out if they use mock brokers, apply
 * only to the classic protocol, need Kafka's scripts, or change broker settings.
 */
const OF_CONSUMERS =
  '0018 0019 0026 0029 0030 0033 0050 0056 0069 0083 0089 0091 0093 0099 0102 0103 0113 0118 0122 0130 0137 0140';
const OF_SHARE_GROUPS = '0170 0171 0172 0173 0174 0175 0176 0177 0178 0179 0180 0181 0184 0185';

export const librdkafka: Suite = {
  program: join(TESTS, 'test-runner'),
  steps: [
    {
      what: "librdkafka's source",
      command: 'npm',
      args: ['pack', '--silent', PACKAGE],
      cwd: INSTALLED,
    },
    { what: 'its files', command: 'tar', args: ['xzf', ARCHIVE, 'package/deps'], cwd: INSTALLED },
    {
      what: 'its configuration',
      command: 'bash',
      args: [
        './configure',
        '--enable-zlib',
        '--enable-zstd',
        ...WITHOUT.map((part) => `--disable-${part}`),
      ],
      cwd: SOURCE,
    },
    { what: 'the library', command: 'make', args: ['-s', 'libs'], cwd: SOURCE },
    { what: 'its tests', command: 'make', args: ['-s', 'build'], cwd: TESTS },
  ],
  settings: {
    'auto.create.topics.enable': true,
    'num.partitions': 4,
    'broker.partitions.max': 20_000,
  },
  // Run several tests in parallel, because they spend most of their time waiting.
  atOnce: 6,
  tests({ kafkaAddresses, directory }) {
    const config = join(directory, 'test.conf');
    writeFileSync(
      config,
      `bootstrap.servers=${kafkaAddresses.join(',')}\ntest.timeout.multiplier=3\n`,
    );
    const common = {
      RDKAFKA_TEST_CONF: config,
      TEST_KAFKA_VERSION: '4.2.0',
      TEST_CONSUMER_GROUP_PROTOCOL: 'consumer',
      LD_LIBRARY_PATH: `${SOURCE}/src:${SOURCE}/src-cpp`,
    };
    return `${OF_SHARE_GROUPS} ${OF_CONSUMERS}`.split(' ').map((name) => ({
      name,
      // It can take more than an hour.
      isOnRequest: name === '0174',
      cwd: TESTS,
      env: { ...common, TESTS: name },
      // Only the tests that need brokers.
      command: [join(TESTS, 'test-runner'), '-L'],
    }));
  },
  judge(output) {
    const passed = new Set(output.match(/\d{4}_\w+(?= +\| +PASSED)/g));
    if (passed.size === 0) throw new Error('it has skipped all its tests');
    return [...passed].join(', ');
  },
  failure: /^### Test "\d.* failed|^Test assertion failed|timed out/,
};
