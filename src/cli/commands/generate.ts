import { InvalidArgumentError, type Command } from 'commander';
import { writeOutput } from '../output/stdout.ts';
import { renderJson } from '../output/table.ts';
import { addFormatOption, ALWAYS_JSON, type FormatOption } from '../output-options.ts';

export function registerGenerate(program: Command): void {
  const generate = program
    .command('generate')
    .description('print a dashboard or alert rules for the broker metrics');
  addFormatOption(generate.command('grafana-dashboard'), ALWAYS_JSON)
    .description('print a dashboard to import into Grafana, for a Prometheus data source')
    .action(async () => {
      const { grafanaDashboard } = await import('../generate/grafana-dashboard.ts');
      await writeOutput(renderJson(grafanaDashboard()));
    });
  addFormatOption(generate.command('prometheus-rules'), 'print JSON instead of YAML')
    .description('print alert rules to list under rule_files in prometheus.yml')
    .option('--job <name>', 'job_name of the brokers in prometheus.yml', parseJob, 'flotilla')
    .action(async ({ job, format }: FormatOption & { readonly job: string }) => {
      const { prometheusRules } = await import('../generate/prometheus-rules.ts');
      await writeOutput(prometheusRules(job, format));
    });
}

function parseJob(text: string): string {
  if (/^[\w.:/ -]+$/.test(text)) return text;
  throw new InvalidArgumentError(
    'It must consist of letters, digits, spaces and these characters: _ . : / -',
  );
}
