/**
 * Draws the map of partition leaders. A cell's state is shown by size and shape as well as color,
 * for color-blind users.
 */
import {
  LABEL_PX,
  type BrokerTrack,
  cellIn,
  cellsOf,
  type MapLayout,
} from './leadership-map-layout.ts';
import { packColor, Pixels } from './pixels.ts';
import type { MapRow } from './partition-leadership-rows.ts';

export interface MapPicture {
  readonly rows: readonly MapRow[];
  readonly layout: MapLayout;
}

/**
 * `style` is the computed style of a page element, so that the drawing follows the light or dark
 * theme.
 */
export function paintMap(
  { rows, layout }: MapPicture,
  style: CSSStyleDeclaration,
): HTMLCanvasElement {
  const pixels = new Pixels(layout, devicePixelRatio);
  const [leads, follows, behind] = ['accent', 'quiet', 'bad'].map((name) => colorOf(style, name));
  const size = layout.cellPx - 1;
  const dot = Math.max(1, Math.round(size * 0.4));
  const edge = (size - dot) / 2;
  for (const track of layout.tracks) {
    for (const [at, index] of track.rows.entries()) {
      const { leader, inSync } = rows[index]!;
      const { x, y } = cellIn(layout, track, at);
      if (track.broker === leader) pixels.fill(x, y, { size, color: leads! });
      else if (leader !== null && inSync.includes(track.broker)) {
        pixels.fill(x + edge, y + edge, { size: dot, color: follows! });
      } else pixels.frame(x, y, { size, color: behind!, line: 1 });
    }
  }
  const canvas = pixels.toCanvas();
  const context = canvas.getContext('2d')!;
  context.scale(devicePixelRatio, devicePixelRatio);
  context.font = `12px ${style.fontFamily}`;
  context.textBaseline = 'top';
  context.fillStyle = style.getPropertyValue('--quiet');
  for (const { broker, top } of layout.tracks) context.fillText(String(broker), 0, top);
  for (const track of layout.tracks) {
    if (track.rows.length <= layout.columns) paintTopicLabels(context, { rows, layout }, track);
  }
  return canvas;
}

/** Marks where each topic begins, and writes as much of its name as fits. */
function paintTopicLabels(
  context: CanvasRenderingContext2D,
  { rows, layout }: MapPicture,
  track: BrokerTrack,
): void {
  const topics = track.rows.map((index) => rows[index]!.topic);
  for (const [at, topic] of topics.entries()) {
    if (topic === topics[at - 1]) continue;
    const { x, y } = cellIn(layout, track, at);
    const next = topics.lastIndexOf(topic) + 1;
    const right = next === topics.length ? layout.width : cellIn(layout, track, next).x;
    context.fillRect(x, y - LABEL_PX + 2, 1, LABEL_PX - 4);
    context.fillText(shortened(context, topic, right - x - 6), x + 4, y - LABEL_PX + 2);
  }
}

function shortened(context: CanvasRenderingContext2D, name: string, widthPx: number): string {
  for (let length = name.length; length > 0; length -= 1) {
    const text = length === name.length ? name : `${name.slice(0, length)}…`;
    if (context.measureText(text).width <= widthPx) return text;
  }
  return '';
}

/** Draws a frame around the cells of each partition that has changed. */
export function paintChanges(
  layout: MapLayout,
  changed: readonly number[],
  style: CSSStyleDeclaration,
): HTMLCanvasElement {
  const pixels = new Pixels(layout, devicePixelRatio);
  const frame = { size: layout.cellPx + 3, color: colorOf(style, 'wait'), line: 2 };
  for (const { x, y } of changed.flatMap((row) => cellsOf(layout, row))) {
    pixels.frame(x - 2, y - 2, frame);
  }
  return pixels.toCanvas();
}

function colorOf(style: CSSStyleDeclaration, name: string): number {
  return packColor(style.getPropertyValue(`--${name}`).trim());
}
