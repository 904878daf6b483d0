const WIDTH = 120;
const HEIGHT = 28;

/** A small chart of a value over time, with the newest on the right. The y-axis starts at 0. */
export function Sparkline({
  values,
  label,
  points = 60,
}: {
  readonly values: readonly number[];
  /** Describes the chart for screen readers. */
  readonly label: string;
  /** The number of points that fit. A shorter series is right-aligned instead of stretched. */
  readonly points?: number;
}) {
  const shown = values.slice(-points);
  const top = Math.max(...shown, Number.MIN_VALUE);
  const step = WIDTH / (points - 1);
  const line = shown.map((value, at) => {
    const x = WIDTH - (shown.length - 1 - at) * step;
    return `${x.toFixed(1)},${(HEIGHT - 1 - (value / top) * (HEIGHT - 3)).toFixed(1)}`;
  });
  const left = (WIDTH - (shown.length - 1) * step).toFixed(1);
  return (
    <svg
      class="sparkline"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      {shown.length > 1 && (
        <>
          <polygon points={`${left},${HEIGHT} ${line.join(' ')} ${WIDTH},${HEIGHT}`} />
          <polyline points={line.join(' ')} />
        </>
      )}
    </svg>
  );
}
