// Goal: docs/reference/settings.md and config/broker.yaml match the settings tables. Method: regenerates
// and compares them, and parses the file with every default uncommented.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseBrokerConfig } from '../../../src/config/broker-config.ts';
import { configValue } from '../../../src/config/resolved-config.ts';
import { brokerYaml, configurationDoc } from '../../../src/config/generate-settings-reference.ts';
import { SETTING_NAMES, SETTINGS } from '../../../src/config/settings.ts';
import { GROUP_SETTINGS } from '../../../src/metadata/group-configs.ts';
import { TOPIC_SETTINGS } from '../../../src/metadata/topic-configs.ts';

const ROOT = new URL('../../../', import.meta.url);
const STALE = 'run: npm run docs';

function file(path: string): string {
  return readFileSync(new URL(path, ROOT), 'utf8');
}

describe('the generated documentation', () => {
  it('is up to date', () => {
    expect(file('docs/reference/settings.md'), STALE).toBe(
      configurationDoc(TOPIC_SETTINGS, GROUP_SETTINGS),
    );
    expect(file('config/broker.yaml'), STALE).toBe(brokerYaml());
  });

  it('names every setting', () => {
    const doc = configurationDoc(TOPIC_SETTINGS, GROUP_SETTINGS);
    for (const name of [...SETTING_NAMES, ...Object.keys(TOPIC_SETTINGS)]) {
      expect(doc).toContain(`\`${name}\``);
    }
  });

  it('includes a sample config file that is valid both unchanged and with every default uncommented', () => {
    parseBrokerConfig(brokerYaml(), 'broker.yaml');
    const uncommented = brokerYaml().replaceAll(
      /^# ([a-z.]+:( \S+)?|restart.command: .*)$/gm,
      '$1',
    );
    const config = parseBrokerConfig(uncommented, 'broker.yaml');
    for (const name of SETTING_NAMES) {
      expect(configValue(config, name)).toEqual(SETTINGS[name].default);
      const isSet = SETTINGS[name].default !== undefined;
      expect(config.origins[name].startsWith('broker.yaml:')).toBe(isSet);
    }
  });
});
