import type { LagTrend } from '../../api/group/lag-trend.ts';
import { count, UNKNOWN } from '../format-values.ts';

const SIGNS: Readonly<Record<LagTrend, readonly [sign: string, word: string, tone: string]>> = {
  growing: ['↗', 'growing', 'bad'],
  draining: ['↘', 'shrinking', 'good'],
  'keeping-up': ['✓', 'keeping up', 'good'],
  steady: ['→', 'steady', 'quiet'],
  unread: ['∅', 'no consumer', 'wait'],
};

/** Shows the trend of a lag, or "caught up" if there is no lag and no delayed record. */
export function Trend({
  trend,
  lag,
  delayed,
}: {
  readonly trend: LagTrend | null | undefined;
  readonly lag: number | null | undefined;
  readonly delayed?: number | undefined;
}) {
  if (delayed) {
    return (
      <>
        {lag !== 0 && trend && trend !== 'keeping-up' && <Trend trend={trend} lag={lag} />}{' '}
        <span class="lag-trend wait">{count(delayed)} delayed</span>
      </>
    );
  }
  if (trend === undefined || trend === null) return <span class="quiet">{UNKNOWN}</span>;
  if (lag === 0) return <span class="lag-trend good">✓ caught up</span>;
  const [sign, word, tone] = SIGNS[trend];
  return (
    <span class={`lag-trend ${tone}`}>
      <span aria-hidden="true">{sign}</span> {word}
    </span>
  );
}

/** Returns the trend's label, which a table uses for sorting and filtering. */
export function trendLabel(trend: LagTrend | null | undefined): string | undefined {
  return trend === undefined || trend === null ? undefined : SIGNS[trend][1];
}
