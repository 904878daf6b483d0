/**
 * Generates a Grafana dashboard for cluster health, throughput, latency breakdown and consumer lag.
 */
interface Query {
  readonly expr: string;
  /** The series label, such as `{{instance}}`. */
  readonly legend: string;
}

interface PanelOptions {
  readonly unit?: string;
  readonly description?: string;
  readonly isStacked?: boolean;
}

const COLUMNS = 24;
const SCHEMA_VERSION = 41;
const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };
const OWN = 'job=~"$job"';

export function grafanaDashboard(): object {
  return {
    id: null,
    uid: 'flotilla',
    title: 'Flotilla',
    description: 'Made by: npx flotilla generate grafana-dashboard',
    tags: ['flotilla'],
    schemaVersion: SCHEMA_VERSION,
    version: 1,
    editable: true,
    graphTooltip: 1,
    timezone: 'browser',
    refresh: '30s',
    time: { from: 'now-3h', to: 'now' },
    timepicker: {},
    annotations: { list: [] },
    links: [],
    templating: {
      list: [
        { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
        {
          name: 'job',
          label: 'Job',
          type: 'query',
          datasource: DATASOURCE,
          query: { query: 'label_values(flotilla_leaders, job)', refId: 'job' },
          definition: 'label_values(flotilla_leaders, job)',
          refresh: 2,
          includeAll: true,
          multi: true,
          allValue: '.*',
        },
      ],
    },
    panels: placed([
      [
        number('Brokers that answer', `count(flotilla_leaders{${OWN}})`),
        trouble('Partitions without a leader', 'flotilla_leaderless_partitions'),
        trouble('Failed replicas', 'flotilla_failed_partitions'),
        trouble('Partitions with too few replicas', 'flotilla_under_replicated_partitions'),
      ],
      [
        lines('Records written and read', [
          { expr: total('flotilla_log_appended_records_total'), legend: 'written' },
          { expr: total('flotilla_log_fetched_records_total'), legend: 'read' },
        ]),
        lines(
          'Bytes written and read',
          [
            { expr: total('flotilla_log_appended_bytes_total'), legend: 'written' },
            { expr: total('flotilla_log_fetched_bytes_total'), legend: 'read' },
          ],
          { unit: 'Bps' },
        ),
      ],
      [
        lines('How long a write takes', quantiles('flotilla_commit_duration_seconds'), {
          unit: 's',
          description: 'From the append on the leader until a majority has synced the batch.',
        }),
        lines('Where the time of a write goes', phases(), {
          unit: 's',
          isStacked: true,
          description: 'The mean of each phase. Together they are the mean time of a write.',
        }),
        lines('Sync of the disk, 99th percentile', perBroker('flotilla_fsync_duration_seconds'), {
          unit: 's',
        }),
      ],
      [
        lines('Groups furthest behind, in seconds', [behind('flotilla_group_lag_seconds', 'max')], {
          unit: 's',
        }),
        lines('Groups furthest behind, in records', [behind('flotilla_group_lag', 'sum')]),
      ],
      [
        lines('Partitions led', [{ expr: `flotilla_leaders{${OWN}}`, legend: '{{instance}}' }]),
        lines('Elections', [
          {
            expr: `sum by (instance) (rate(flotilla_raft_elections_total{${OWN}}[$__rate_interval]))`,
            legend: '{{instance}}',
          },
        ]),
      ],
      [
        lines(
          'Disk in use',
          [
            {
              expr: `1 - flotilla_disk_available_bytes{${OWN}} / flotilla_disk_size_bytes{${OWN}}`,
              legend: '{{instance}}',
            },
          ],
          { unit: 'percentunit' },
        ),
        lines(
          'Processor',
          [
            {
              expr: `rate(process_cpu_seconds_total{${OWN}}[$__rate_interval])`,
              legend: '{{instance}}',
            },
          ],
          { unit: 'percentunit' },
        ),
        lines(
          'Memory',
          [{ expr: `process_resident_memory_bytes{${OWN}}`, legend: '{{instance}}' }],
          { unit: 'bytes' },
        ),
        lines(
          'Delay of the event loop',
          [{ expr: `nodejs_eventloop_lag_p99_seconds{${OWN}}`, legend: '{{instance}}' }],
          { unit: 's' },
        ),
      ],
    ]),
  };
}

interface Panel {
  readonly height: number;
  readonly content: object;
}

/** Each list is a row whose panels share the width. */
function placed(rows: readonly (readonly Panel[])[]): object[] {
  let id = 0;
  let y = 0;
  return rows.flatMap((row) => {
    const w = COLUMNS / row.length;
    const h = Math.max(...row.map(({ height }) => height));
    const panels = row.map(({ content }, at) => {
      id += 1;
      return { id, ...content, gridPos: { x: at * w, y, w, h } };
    });
    y += h;
    return panels;
  });
}

function lines(title: string, queries: readonly Query[], options: PanelOptions = {}): Panel {
  const { unit = 'short', description, isStacked = false } = options;
  const custom = isStacked
    ? { fillOpacity: 40, stacking: { mode: 'normal', group: 'A' } }
    : { fillOpacity: 5 };
  return {
    height: 8,
    content: {
      type: 'timeseries',
      title,
      ...(description === undefined ? {} : { description }),
      datasource: DATASOURCE,
      targets: targetsOf(queries),
      fieldConfig: { defaults: { unit, min: 0, custom }, overrides: [] },
      options: { legend: { displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi' } },
    },
  };
}

function number(title: string, expr: string, steps: readonly object[] = []): Panel {
  const thresholds = { mode: 'absolute', steps: [{ color: 'green', value: null }, ...steps] };
  return {
    height: 4,
    content: {
      type: 'stat',
      title,
      datasource: DATASOURCE,
      targets: targetsOf([{ expr, legend: '' }]),
      fieldConfig: { defaults: { unit: 'short', thresholds }, overrides: [] },
      options: { reduceOptions: { calcs: ['lastNotNull'] }, colorMode: 'value' },
    },
  };
}

function trouble(title: string, metric: string): Panel {
  return number(title, `sum(${metric}{${OWN}})`, [{ color: 'red', value: 1 }]);
}

function targetsOf(queries: readonly Query[]): object[] {
  return queries.map(({ expr, legend }, at) => ({
    refId: String.fromCharCode(65 + at),
    datasource: DATASOURCE,
    expr,
    legendFormat: legend,
  }));
}

function total(metric: string): string {
  return `sum(rate(${metric}{${OWN}}[$__rate_interval]))`;
}

function quantiles(metric: string): Query[] {
  return [0.5, 0.99, 0.999].map((quantile) => ({
    expr: `histogram_quantile(${quantile}, sum by (le) (rate(${metric}_bucket{${OWN}}[$__rate_interval])))`,
    legend: `${quantile * 100} %`,
  }));
}

function perBroker(metric: string): Query[] {
  const expr = `histogram_quantile(0.99, sum by (le, instance) (rate(${metric}_bucket{${OWN}}[$__rate_interval])))`;
  return [{ expr, legend: '{{instance}}' }];
}

function phases(): Query[] {
  return ['queue', 'sync', 'replicate'].map((phase) => {
    const metric = `flotilla_produce_${phase}_duration_seconds`;
    return { expr: `${total(`${metric}_sum`)} / ${total(`${metric}_count`)}`, legend: phase };
  });
}

function behind(metric: string, by: 'max' | 'sum'): Query {
  return {
    expr: `topk(10, ${by} by (group, topic) (${metric}{${OWN}}))`,
    legend: '{{group}}: {{topic}}',
  };
}
