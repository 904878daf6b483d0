/** A line chart of the last minute, with one value per second and the newest on the right. */

const SECONDS = 60;
const HEIGHT = 100;

export function Chart({
  values,
  label,
  format,
  topMin,
}: {
  /** The values to plot, one per second. The line has a gap where a value is undefined. */
  readonly values: readonly (number | undefined)[];
  /** Describes the chart for screen readers. */
  readonly label: string;
  /** Formats a label of the y-axis, with its unit. */
  readonly format: (value: number) => string;
  /** The y-axis goes at least this high, so that an idle cluster has sensible labels. */
  readonly topMin: number;
}) {
  const shown = values.slice(-SECONDS);
  const top = roundedUp(Math.max(topMin, ...shown.map((value) => value ?? 0)));
  const path = shown.map((value, at) => {
    if (value === undefined) return '';
    const point = `${SECONDS - shown.length + at},${(HEIGHT * (1 - value / top)).toFixed(1)}`;
    // Start each line with `h0`, which draws a line of length zero. A value that has a gap on both
    // sides then appears as a dot.
    return shown[at - 1] === undefined ? `M${point}h0` : `L${point}`;
  });
  return (
    <div class="chart" role="img" aria-label={label}>
      <div class="y-axis">
        <span>{format(top)}</span>
        <span>{format(top / 2)}</span>
        <span>0</span>
      </div>
      <svg viewBox={`0 0 ${SECONDS - 1} ${HEIGHT}`} preserveAspectRatio="none">
        <path class="grid" d={`M0,0H${SECONDS - 1}M0,${HEIGHT / 2}H${SECONDS - 1}`} />
        <path class="axes" d={`M0,0V${HEIGHT}H${SECONDS - 1}`} />
        <path class="series" d={path.join('')} />
      </svg>
      <div class="x-axis">
        <span>60 s ago</span>
        <span>30 s ago</span>
        <span>now</span>
      </div>
    </div>
  );
}

/**
 * Rounds up to 1, 2, 4, 6 or 8 times a power of ten, so that the label at the middle of the y-axis
 * is a round number too.
 */
function roundedUp(value: number): number {
  const magnitude = 10 ** Math.floor(Math.log10(value));
  return ([1, 2, 4, 6, 8].find((step) => step * magnitude >= value) ?? 10) * magnitude;
}
