/**
 * Draws the benchmark chart for the README. Each row has its own linear scale and one bar per
 * system. A bar shows the median of all rounds, and its whiskers show the range.
 */
import type { Results, Side } from './results.ts';
import { selectRows } from './rows.ts';
import { formatNumber, formatRange, UNITS } from './format.ts';
import { countRounds } from './table.ts';
import { isLatency, judge, type Verdict } from './verdict.ts';

const WIDTH = 860;
const MARGIN = 16;
const TITLE_HEIGHT = 28;
const HEADER_HEIGHT = 76;
const GROUP_HEIGHT = 34;
const ROW_HEIGHT = 42;
const BAR = { x: 270, widthMax: 140, height: 13, pitch: 16 };
const SIDES: readonly Side[] = ['ours', 'theirs'];

/**
 * The chart's colors follow the system's light or dark mode, but the web page around it might use
 * the opposite theme. So the chart draws its own background to stay readable.
 */
const STYLE = `
  text { font: 13px system-ui, sans-serif; fill: #1f2328 }
  .title { font-size: 16px; font-weight: 600 }
  .strong { font-weight: 600 } .note { fill: #59636e; font-size: 12px }
  .page { fill: #ffffff } .rule { stroke: #d1d9e0 } .range { stroke: #1f2328; fill: none }
  .ours { fill: #2f9bb0 } .theirs { fill: #e08a3c }
  @media (prefers-color-scheme: dark) {
    text { fill: #f0f6fc } .note { fill: #9ea7b3 }
    .page { fill: #0d1117 } .rule { stroke: #3d444d } .range { stroke: #f0f6fc }
    .ours { fill: #2a8fa3 } .theirs { fill: #c2702a }
  }`;

export function renderChart(results: Results): string {
  const verdicts = selectRows(results.settings.rows).flatMap((row) => judge(row, results) ?? []);
  const parts = renderHeader(results);
  let y = HEADER_HEIGHT;
  for (const [i, verdict] of verdicts.entries()) {
    if (verdict.row.group !== verdicts[i - 1]?.row.group) {
      parts.push(
        `<path class="rule" d="M${MARGIN} ${y + 4}H${WIDTH - MARGIN}"/>`,
        text(MARGIN, y + 23, verdict.row.group, 'strong'),
      );
      y += GROUP_HEIGHT;
    }
    parts.push(...renderRow(verdict, y, results));
    y += ROW_HEIGHT;
  }
  const footer = [
    `Bars are medians of ${countRounds(results.settings.rounds)}, and whiskers show the range. A winner is better in nine rounds of ten.`,
    'Each row has its own linear scale, which starts at zero. Higher throughput and lower latency are better.',
    `The machine has ${results.machine.cores} cores (${results.machine.cpu}).`,
  ];
  parts.push(...footer.map((line, i) => text(MARGIN, y + 12 + 17 * i, line, 'note')));
  const height = TITLE_HEIGHT + y + 8 + 17 * footer.length;
  const title = `Throughput and latency of ${results.names.ours} and ${results.names.theirs}`;
  const summary = verdicts.map((one) => `${one.row.title}: ${describe(one, results)}`).join('; ');
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img">
<title>${escape(summary)}</title>
<style>${STYLE}
</style>
<rect class="page" width="${WIDTH}" height="${height}" rx="6"/>
${text(MARGIN, 27, title, 'title')}
<g transform="translate(0 ${TITLE_HEIGHT})">
${parts.join('\n')}
</g>
</svg>
`;
}

function renderHeader({ names, machine, warmUps }: Results): string[] {
  const brokers = warmUps.every(({ isWarm }) => isWarm) ? 'warm brokers' : 'brokers';
  const syncMs = formatNumber(machine.fdatasync.p50Ms);
  const legend: Record<Side, string> = {
    ours: `${names.ours} syncs every record before it acknowledges it. A sync takes ${syncMs} ms on this disk.`,
    theirs: `${names.theirs} does not sync: it acknowledges from the page cache, which is its default.`,
  };
  const setup = `Three ${brokers} each, three replicas, acks=all, and the same Java client, all on one machine.`;
  return [
    ...SIDES.flatMap((side, i) => [
      `<rect class="${side}" x="${MARGIN}" y="${14 + 20 * i}" width="13" height="13" rx="2"/>`,
      text(MARGIN + 20, 25 + 20 * i, legend[side]),
    ]),
    text(MARGIN, 66, setup, 'note'),
  ];
}

function renderRow(verdict: Verdict, top: number, results: Results): string[] {
  const { row, winner } = verdict;
  const scale = BAR.widthMax / Math.max(verdict.ours.max, verdict.theirs.max);
  const xOf = (value: number): string => (BAR.x + value * scale).toFixed(1);
  const bars = SIDES.flatMap((side, i) => {
    const spread = verdict[side];
    const y = top + i * BAR.pitch;
    const [from, to] = [xOf(spread.min), xOf(spread.max)];
    const value = `${formatNumber(spread.median)} ${UNITS[row.figure]}`;
    return [
      `<rect class="${side}" x="${BAR.x}" y="${y}" width="${(spread.median * scale).toFixed(1)}" height="${BAR.height}"/>`,
      `<path class="range" d="M${from} ${y + 3}v7m0 -3.5H${to}m0 -3.5v7"/>`,
      `<text x="${BAR.x + BAR.widthMax + 10}" y="${y + 11}">${value} <tspan class="note">(${formatRange(spread)})</tspan></text>`,
    ];
  });
  const style = winner === 'unclear' ? 'note' : 'strong';
  return [
    text(MARGIN, top + 19, row.title),
    ...bars,
    `<text class="${style}" x="${WIDTH - MARGIN}" y="${top + 19}" text-anchor="end">${escape(describe(verdict, results))}</text>`,
  ];
}

function describe({ row, winner, ratio }: Verdict, { names }: Results): string {
  if (winner === 'unclear') return winner;
  const factor = Math.max(ratio.median, 1 / ratio.median);
  const name = names[winner].split(' ')[0];
  return `${name} ${factor.toFixed(factor < 1.1 ? 2 : 1)}× ${isLatency(row) ? 'lower' : 'higher'}`;
}

function text(x: number, y: number, content: string, style?: string): string {
  const attribute = style === undefined ? '' : ` class="${style}"`;
  return `<text${attribute} x="${x}" y="${y}">${escape(content)}</text>`;
}

function escape(content: string): string {
  return content.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
