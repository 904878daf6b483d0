// Goal: the references for commands and metrics match the code. Method: regenerates the pages and
// compares them with the committed ones.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { commandsDoc, GENERATE_COMMANDS_DOC } from '../../../config/tooling/docs/commands.ts';
import { GENERATE_METRICS_DOC, metricsDoc } from '../../../config/tooling/docs/metrics.ts';
import { ROOT, sourceFiles } from '../../tidy/sources.ts';

function page(name: string): string {
  return readFileSync(`${ROOT}docs/reference/${name}.md`, 'utf8');
}

describe('the command reference', () => {
  it('is up to date', async () => {
    expect(page('commands'), `run: ${GENERATE_COMMANDS_DOC}`).toBe(await commandsDoc());
  });

  it('includes subcommands, and omits hidden commands and options', () => {
    expect(page('commands')).toContain('| `flotilla group dead-letters retry` |');
    expect(page('commands')).not.toMatch(/`flotilla complete`|--local-broker\b/);
  });
});

describe('the metrics reference', () => {
  it('is up to date', async () => {
    expect(page('metrics'), `run: ${GENERATE_METRICS_DOC}`).toBe(await metricsDoc());
  });

  it('includes the metrics of optional features', () => {
    const names = sourceFiles('src')
      .flatMap(({ text }) => [...text.matchAll(/\.(?:counter|gauge|histogram)\(\s*'(\w+)'/g)])
      .map(([, name]) => name!);
    expect(names).toContain('flotilla_certificate_end_timestamp_seconds');
    const text = page('metrics');
    expect(
      names.filter((name) => !text.includes(`| \`${name}\` |`)),
      `enable the feature in config/tooling/docs/metrics.ts, then run: ${GENERATE_METRICS_DOC}`,
    ).toEqual([]);
  });
});
