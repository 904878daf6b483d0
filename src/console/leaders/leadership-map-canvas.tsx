/**
 * Draws all partitions of the leadership map on one canvas. It is hidden from screen readers and
 * the keyboard, because the table below has the same information.
 */
import { useSignal } from '@preact/signals';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { countOf } from '../../base/format-units.ts';
import { go, href } from '../router.ts';
import { useWidth } from '../raft-diagram/use-element-width.ts';
import { layOutMap, rowAt } from './leadership-map-layout.ts';
import { paintChanges, paintMap, type MapPicture } from './draw-leadership-map.ts';
import { hasChanged, type MapRow } from './partition-leadership-rows.ts';

const FLASH_MS = 2500;

export function MapCanvas({
  rows,
  brokers,
}: {
  readonly rows: readonly MapRow[];
  readonly brokers: readonly number[];
}) {
  const [frame, width] = useWidth<HTMLDivElement>(1200);
  const canvas = useRef<HTMLCanvasElement>(null);
  const painter = useRef<Painter | undefined>(undefined);
  const pointed = useSignal<MapRow | undefined>(undefined);
  const layout = useMemo(() => layOutMap(rows, brokers, width), [rows, brokers, width]);

  useLayoutEffect(() => {
    painter.current = new Painter(canvas.current!);
    return () => painter.current!.stop();
  }, []);
  useLayoutEffect(() => painter.current!.show({ rows, layout }), [rows, layout]);

  const rowUnder = ({ offsetX: x, offsetY: y }: MouseEvent): MapRow | undefined => {
    const index = rowAt(layout, { x, y });
    return index === undefined ? undefined : rows[index];
  };
  return (
    <div ref={frame} aria-hidden="true">
      <canvas
        ref={canvas}
        class={pointed.value === undefined ? '' : 'pointing'}
        style={{ height: `${layout.height}px` }}
        onMouseMove={(event) => (pointed.value = rowUnder(event))}
        onMouseLeave={() => (pointed.value = undefined)}
        onClick={(event) => {
          const row = rowUnder(event);
          if (row !== undefined) go(href`/topics/${row.topic}/${row.partition}`);
        }}
      />
      <p class="map-caption">
        {pointed.value === undefined ? <Legend /> : describeRow(pointed.value)}
      </p>
    </div>
  );
}

function Legend() {
  return (
    <>
      <i class="leads" /> leader <i class="follows" /> follower <i class="behind" /> out of sync{' '}
      <i class="changed" /> just changed
    </>
  );
}

function describeRow({ topic, partition, leader, term, inSync, replicas, lag }: MapRow): string {
  const led = leader === null ? 'no leader' : `led by broker ${leader} in epoch ${term}`;
  const synced = `${inSync.length} of ${replicas.length} in sync`;
  return `${topic}/${partition}: ${led}, ${synced}${lag === 0 ? '' : `, ${countOf(lag, 'record')} behind`}`;
}

/** A fading layer that highlights the changes from one update. */
interface Change {
  readonly layer: HTMLCanvasElement;
  readonly atMs: number;
}

/**
 * Paints the map, and highlights the partitions that have changed. The map and the highlights are
 * drawn once per update, on separate layers. To fade out the highlights, each animation frame only
 * has to combine those layers.
 */
class Painter {
  private readonly canvas: HTMLCanvasElement;
  private readonly scheme = matchMedia('(prefers-color-scheme: dark)');
  private readonly reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');
  private picture: MapPicture | undefined;
  private still: HTMLCanvasElement | undefined;
  private changes: readonly Change[] = [];
  private readonly seen = new WeakSet<MapRow>();
  private readonly latest = new Map<string, MapRow>();
  private frame = 0;

  constructor(canvas: HTMLCanvasElement) {
    this.canvas = canvas;
    this.scheme.addEventListener('change', this.repaint);
  }

  stop(): void {
    cancelAnimationFrame(this.frame);
    this.scheme.removeEventListener('change', this.repaint);
  }

  show(picture: MapPicture): void {
    const { width, height } = this.picture?.layout ?? {};
    const isSameSize = width === picture.layout.width && height === picture.layout.height;
    this.picture = picture;
    // Filtering or resizing moves the cells, so the old highlights no longer apply.
    if (!isSameSize) this.changes = [];
    const changed = this.changedRows(picture.rows);
    if (changed.length > 0) {
      const layer = paintChanges(picture.layout, changed, getComputedStyle(this.canvas));
      this.changes = [...this.changes, { layer, atMs: performance.now() }];
    }
    this.repaint();
  }

  /**
   * Returns the indexes of the rows that changed since the last update. An unchanged row is the
   * same object in every update, so rows that were seen before are skipped without comparing them.
   */
  private changedRows(rows: readonly MapRow[]): number[] {
    const changed: number[] = [];
    for (const [index, row] of rows.entries()) {
      if (this.seen.has(row)) continue;
      this.seen.add(row);
      const key = `${row.topic}/${row.partition}`;
      const before = this.latest.get(key);
      if (before !== undefined && hasChanged(before, row)) changed.push(index);
      this.latest.set(key, row);
    }
    return changed;
  }

  private readonly repaint = (): void => {
    if (this.picture === undefined) return;
    this.still = paintMap(this.picture, getComputedStyle(this.canvas));
    this.canvas.width = this.still.width;
    this.canvas.height = this.still.height;
    this.flash();
  };

  private readonly flash = (): void => {
    cancelAnimationFrame(this.frame);
    const { canvas, still, reducedMotion } = this;
    const nowMs = performance.now();
    this.changes = this.changes.filter(({ atMs }) => nowMs < atMs + FLASH_MS);
    const context = canvas.getContext('2d')!;
    context.globalAlpha = 1;
    context.clearRect(0, 0, canvas.width, canvas.height);
    context.drawImage(still!, 0, 0);
    for (const { layer, atMs } of this.changes) {
      context.globalAlpha = reducedMotion.matches ? 1 : 1 - (nowMs - atMs) / FLASH_MS;
      context.drawImage(layer, 0, 0);
    }
    if (this.changes.length > 0) this.frame = requestAnimationFrame(this.flash);
  };
}
